package session_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"testing"
	"testing/synctest"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/sim"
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

func TestOneBeyondTheLimitIsToldWhy(t *testing.T) { sim.Run(t, testOneBeyondTheLimitIsToldWhy) }

func testOneBeyondTheLimitIsToldWhy(t *sim.T) {
	root, token := t.TempDir(), identity.NewToken()
	l, err := t.Local.Listen(":5001")
	if err != nil {
		t.Fatal(err)
	}
	start := func(name int) *session.Manager {
		folder, err := t.Local.Machine.Disk.OpenFolder(root, fmt.Sprint(name))
		if err != nil || folder.SetToken(token, 0) != nil || folder.Close() != nil {
			t.Fatal(err)
		}
		m := session.New(session.Config{
			Folder: folder, Met: func(identity.ID, string, string) {}, Lost: func(identity.ID) {},
			Dial: func(ctx context.Context, url string) (net.Conn, error) { return t.Local.Dial(ctx, &net.Dialer{}, url) },
		})
		t.Cleanup(m.Close)
		return m
	}
	hub := start(0)
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			hub.Accept(conn)
		}
	}()
	var last *session.Manager
	for i := range session.MaxSessions {
		last = start(1 + i)
		if _, _, err := last.Join(t.Context(), "localhost:5001", token); err != nil {
			t.Fatal(i, err)
		}
	}
	beyond := start(-1)
	if _, _, err := beyond.Join(t.Context(), "localhost:5001", token); !errors.Is(err, session.ErrFull) {
		t.Errorf("got %v", err)
	}
	last.Close()
	synctest.Wait()
	if _, _, err := beyond.Join(t.Context(), "localhost:5001", token); err != nil {
		t.Errorf("after one has stopped: %v", err)
	}
}
