package wire

import (
	"cmp"
	"testing"

	"caucus/internal/must"
	"caucus/node/model/upstream/curl"
)

func TestAKeyIsFoundInEachSpelling(t *testing.T) {
	secrets := NewSecrets([]curl.Field{{Value: "open+se/samé=="}})
	for _, quoted := range []string{
		"open+se/samé==", "open%2Bse%2Fsam%C3%A9%3D%3D", "open+se%2Fsamé%3D%3D", "open se/samé==", `open+se\/samé==`,
		"open%252Bse%252Fsam%25C3%25A9%253D%253D", `open+se&#47;sam\u00e9==`,
	} {
		if got := secrets.Redact("key=" + quoted + "&a=1"); got != "key=[key]&a=1" {
			t.Errorf("%s became %s", quoted, got)
		}
	}
}

func TestPastedValuesAreHiddenAndNothingElse(t *testing.T) {
	for name, c := range map[string]struct{ url, message, want string }{
		"any name":           {"h?appid=a1b2c3d4", "bad a1b2c3d4", "bad [key]"},
		"no name":            {"h?a1b2c3d4", "bad a1b2c3d4", "bad [key]"},
		"a user":             {"a1b2c3d4@h", "bad a1b2c3d4", "bad [key]"},
		"a truncated key":    {"h?k=0123456789abcdef0123", `says "bad 0123456789a"`, `says "bad [key]"`},
		"a word in quotes":   {"h?pwd=server", `the server says "not server"`, `the server says "not [key]"`},
		"short, by its name": {"h?v=1", `v=1&a=1 {"v": "1"} ('v', '1')`, `v=[key]&a=1 {"v": "[key]"} ('v', '[key]')`},
		"short, elsewhere":   {"h?v=1", `127.0.0.1 has "1" of 10, v=1.5, dev=1`, ""},
		"part of a word":     {"h?code=predict", `cannot predict at "/predict": "$.prediction"`, ""},
		"a key of the reply": {"h?out=class_name", `"$.class_name" in {"class_name":1}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			u, _ := ParseURL(c.url)
			if got := NewSecrets(curl.SecretsIn(u)).RedactMessage(c.message); got != cmp.Or(c.want, c.message) {
				t.Error(got)
			}
		})
	}
}

func TestATokenAfterASchemeIsHiddenInAnyHeader(t *testing.T) {
	request, err := curl.Parse("curl h -H 'X-Auth: Token a1b2c3d4'")
	must.NoError(t, err)
	if got := NewSecrets(request.Secrets()).Redact("bad a1b2c3d4"); got != "bad [key]" {
		t.Error(got)
	}
}
