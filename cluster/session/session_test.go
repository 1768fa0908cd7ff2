package session_test

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/cluster/state"
	"caucus/tests/simulation"
)

// A node of a far later release has no protocol in common with this one. Each still hears the other's
// version, so this one can say who must update.
func TestProtocolMismatchSaysWhoMustUpdate(t *testing.T) {
	folder, err := state.OpenFolder(t.TempDir(), "ben")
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
		_, _, err = m.Join(t.Context(), "http://ana", session.Credential{Token: token})
		if _, ok := errors.AsType[session.VersionError](err); !ok || errors.Unwrap(err).Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// startManager starts the sessions of a node in a simulated process.
func startManager(t *simulation.T, p *simulation.Process, token identity.Token) *session.Manager {
	folder, err := p.Machine.Disk.OpenFolder(t.TempDir(), "node")
	if err != nil || folder.SetToken(token, 0) != nil || folder.Close() != nil {
		t.Fatal(err)
	}
	m := session.New(session.Config{
		Folder: folder, Met: func(identity.ID, string, string, identity.Token) {}, Lost: func(identity.ID) {},
		Dial: func(ctx context.Context, url string) (net.Conn, error) { return p.Dial(ctx, &net.Dialer{}, url) },
	})
	t.Cleanup(m.Close)
	return m
}

// startHub is startManager for a node that takes calls on port 5001.
func startHub(t *simulation.T, p *simulation.Process, token identity.Token) *session.Manager {
	l, err := p.Listen(":5001")
	if err != nil {
		t.Fatal(err)
	}
	hub := startManager(t, p, token)
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			hub.Accept(conn)
		}
	}()
	return hub
}

// yamux gives up a ping after 10 s. The timeouts lie on both sides of that.
func TestCheckEndsOnlyASilentSession(t *testing.T) {
	for _, timeout := range []time.Duration{2 * time.Second, 10 * time.Second, 20 * time.Second} {
		simulation.RunCase(t, timeout.String(), func(t *simulation.T) {
			ana, bo, token := t.NewHost("ana"), t.NewHost("bo"), identity.NewToken()
			hub := startHub(t, ana.Start(), token)
			caller := startManager(t, bo.Start(), token)
			hubID, _, err := caller.Join(t.Context(), ana.Address().String()+":5001", session.Credential{Token: token})
			if err != nil {
				t.Fatal(err)
			}
			sessionsAfterCheck := func() int {
				synctest.Wait()
				hub.Check(0, timeout)
				time.Sleep(timeout + time.Second)
				return len(hub.Peers())
			}
			t.Delay(ana, bo, timeout/4)
			if sessionsAfterCheck() != 1 {
				t.Error("a slow session has ended")
			}
			t.CutOneWay(ana, bo)
			time.AfterFunc(timeout/2, func() { caller.Tell(hubID, "news", nil) })
			if sessionsAfterCheck() != 1 {
				t.Error("a session has ended although only its ping was stuck")
			}
			t.Cut(ana, bo)
			if sessionsAfterCheck() != 0 {
				t.Error("a silent session is still open")
			}
		})
	}
}

func TestJoinBeyondSessionLimitReturnsErrFull(t *testing.T) {
	simulation.Run(t, testJoinBeyondSessionLimitReturnsErrFull)
}

func testJoinBeyondSessionLimitReturnsErrFull(t *simulation.T) {
	token := identity.NewToken()
	startHub(t, t.Local, token)
	var last *session.Manager
	for i := range session.MaxSessions {
		last = startManager(t, t.Local, token)
		if _, _, err := last.Join(t.Context(), "localhost:5001", session.Credential{Token: token}); err != nil {
			t.Fatal(i, err)
		}
	}
	beyond := startManager(t, t.Local, token)
	if _, _, err := beyond.Join(t.Context(), "localhost:5001", session.Credential{Token: token}); !errors.Is(err, session.ErrFull) {
		t.Errorf("got %v", err)
	}
	last.Close()
	synctest.Wait()
	if _, _, err := beyond.Join(t.Context(), "localhost:5001", session.Credential{Token: token}); err != nil {
		t.Errorf("after one has stopped: %v", err)
	}
}
