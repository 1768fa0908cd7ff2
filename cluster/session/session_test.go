package session_test

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"testing"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// A node of a far later release has no protocol in common with this one. Each still hears the other's
// version, so this one can say who must update.
func TestNothingInCommon(t *testing.T) {
	folder, err := identity.OpenFolder(t.TempDir(), "ben")
	if err != nil {
		t.Fatal(err)
	}
	defer folder.Close()
	token, _ := folder.Token()
	for program, want := range map[string]string{
		"9.1.0":  "ana has Caucus 9.1.0, and this node has " + caucus.Version + ". This node must be updated",
		"0.1.10": "ana has Caucus 0.1.10, and this node has " + caucus.Version + ". ana must update",
	} {
		here, there := net.Pipe()
		m := session.New(session.Config{Folder: folder, Dial: func(context.Context, string) (net.Conn, error) { return here, nil }})
		defer m.Close()
		certificate, err := identity.Generate().Certificate(token, 0, "ana", program, 1)
		if err != nil {
			t.Fatal(err)
		}
		ana := tls.Server(there, &tls.Config{
			Certificates: []tls.Certificate{certificate}, ClientAuth: tls.RequireAnyClientCert, NextProtos: []string{"caucus-9", "caucus-hello"},
		})
		go ana.HandshakeContext(t.Context())
		_, _, err = m.Join(t.Context(), "http://ana", token)
		if _, ok := errors.AsType[session.VersionError](err); !ok || errors.Unwrap(err).Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
