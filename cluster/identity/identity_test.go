package identity_test

import (
	"crypto/x509"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"caucus/cluster/identity"
	"caucus/internal/must"
)

func TestParseLink(t *testing.T) {
	token := identity.NewToken()
	join := "#join=" + token.String()
	for text, want := range map[string]string{
		"https://Ab12.ngrok-free.app/" + join:                   "https://ab12.ngrok-free.app/" + join,
		" 192.168.1.20:5001" + join + "\n":                      "http://192.168.1.20:5001/" + join,
		"“http://host:1/\u200b#join=\n" + token.String() + "”.": "http://host:1/" + join, // mangled by a chat program
		"localhost:5001":                           "http://localhost:5001",
		"http://[::1]:5001/consensus":              "http://[::1]:5001/consensus",
		"https://a$(id).test":                      "is not the address of a node",
		"https://a.test/$HOME":                     "is not the address of a node",
		"https://a%c2%9b.test":                     "is not the address of a node",
		"ab12.ngrok-free.app":                      "has no port: write ab12.ngrok-free.app:5001, or https://ab12",
		"":                                         "is not the address of a node",
		"ftp://host":                               "is not the address of a node",
		"http://localhost:5001/#password=x":        "this is not a join link",
		"http://host:1/" + join[:len(join)-3]:      "Copy the whole link again",
		"http://user:secret@host:5001/" + join:     "is not the address of a node",
		"http://host:1/" + join + "more of a text": "Copy the whole link again",
	} {
		link, err := identity.ParseLink(text)
		if isLink := strings.HasPrefix(want, "http"); isLink && (err != nil || link.String() != want) ||
			!isLink && !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %q and %v, want %q", text, link.String(), err, want)
		}
	}
}

func TestSecretsDoNotPrint(t *testing.T) {
	token, key := identity.NewToken(), identity.Generate()
	link := identity.Link{URL: "http://host:1", Token: &token}
	inJSON, _ := json.Marshal(link)
	printed := fmt.Sprintf("%v %+v %#v %s %x %v %+v %s %s", token, token, token, link, token, key, *key, key, inJSON)
	if strings.Contains(printed, token.String()) || strings.Contains(printed, fmt.Sprint([32]byte(token))) || strings.Count(printed, "key of") != 3 {
		t.Error(printed)
	}
}

func TestCertificate(t *testing.T) {
	key, token := identity.Generate(), identity.NewToken()
	certificate, err := key.Certificate(token, 0, "ana", "0.2.0", 42)
	must.NoError(t, err)
	shown, err := x509.ParseCertificate(certificate.Certificate[0])
	must.NoError(t, err)
	if shown.NotAfter.Year() > 1 {
		t.Error("the certificate has a date, so a wrong clock could refuse it")
	}
	id, serial, err := identity.VerifyCertificate(shown, token)
	if id != key.ID() || serial != 42 || err != nil {
		t.Error(id, serial, err)
	}
	if _, _, err := identity.VerifyCertificate(shown, identity.NewToken()); err != identity.ErrToken {
		t.Error(err)
	}
}
