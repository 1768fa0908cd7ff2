package session_test

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/tests/simulation"
)

// openMembership admits everybody, and has an offer that must not reach another protocol.
type openMembership struct{ session.Membership }

func (openMembership) Identified(identity.ID, *session.VersionError) {}

func (openMembership) IsLockedOut() bool        { return false }
func (openMembership) Admits(identity.ID) bool  { return true }
func (openMembership) Offer(identity.ID) []byte { return []byte("the next token") }

func TestPeerWithAnotherProtocolGetsNothingAfterTheHandshake(t *testing.T) {
	folder, err := state.OpenFolder(t.TempDir(), "ben")
	must.NoError(t, err)
	defer folder.Close()
	token, _ := folder.Token()
	const here = ", and this node has " + caucus.Version + ". "
	earlier := []string{"caucus-2-deflate", "caucus-1-deflate", "caucus-2", "caucus-1", "caucus-hello"}
	for _, c := range []struct {
		name, program string
		protocols     []string
		token         identity.Token
		want          string
	}{
		{"newer", "9.1.0", []string{"caucus-9", "caucus-hello"}, token, "ana has Caucus 9.1.0" + here + "This node must be updated"},
		{"older", "0.2.10", earlier, token, "ana has Caucus 0.2.10" + here + "ana must update"},
		{"with another token", "0.2.10", earlier, identity.NewToken(), "ana has Caucus 0.2.10" + here + "ana must update"},
		{"without protocol names", "", nil, token, "ana has an older Caucus" + here + "ana must update"},
	} {
		certificate, err := identity.Generate().Certificate(c.token, 1, "ana", c.program, 1)
		must.NoError(t, err)
		config := &tls.Config{
			Certificates: []tls.Certificate{certificate}, ClientAuth: tls.RequireAnyClientCert, NextProtos: c.protocols,
			InsecureSkipVerify: true, SessionTicketsDisabled: true,
		}
		// meet checks that this node hangs up after the handshake.
		meet := func(t *testing.T, side func(net.Conn, *tls.Config) *tls.Conn, call func(*session.Manager, net.Conn)) {
			own, theirs := net.Pipe()
			dial := func(context.Context, string) (net.Conn, error) { return own, nil }
			m := session.New(session.Config{Folder: folder, Dial: dial, Membership: openMembership{}})
			defer m.Close()
			var calling sync.WaitGroup
			defer calling.Wait()
			calling.Go(func() { call(m, own) })
			ana := side(theirs, config)
			defer theirs.Close()
			must.NoError(t, ana.HandshakeContext(t.Context()))
			if n, err := ana.Read(make([]byte, 1)); n > 0 || err != io.EOF {
				t.Errorf("ana has read %d bytes, and %v", n, err)
			}
		}
		t.Run(c.name+"/calls", func(t *testing.T) { meet(t, tls.Client, (*session.Manager).Accept) })
		t.Run(c.name+"/is called", func(t *testing.T) {
			meet(t, tls.Server, func(m *session.Manager, _ net.Conn) {
				_, err := m.DialURL(t.Context(), "http://ana")
				if got, ok := errors.AsType[session.VersionError](err); !ok || got.Error() != c.want {
					t.Errorf("got %v, want %s", err, c.want)
				}
			})
		})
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
	must.NoError(t, err)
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
			must.NoError(t, err)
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

func TestMoveEndsASilentSessionThatWasCongested(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const timeout = 5 * time.Second
		ana, bo, token := t.NewHost("ana"), t.NewHost("bo"), identity.NewToken()
		startHub(t, ana.Start(), token)
		caller := startManager(t, bo.Start(), token)
		hubID, _, err := caller.Join(t.Context(), ana.Address().String()+":5001", session.Credential{Token: token})
		must.NoError(t, err)
		t.Delay(ana, bo, 2*time.Second)
		caller.CheckPeer(hubID, 0, 2*timeout)
		time.Sleep(timeout)
		t.Cut(ana, bo)
		time.Sleep(timeout)
		caller.Check(0, timeout)
		if time.Sleep(2 * timeout); !caller.IsCongested(hubID) {
			t.Fatal("congestion has not kept the session open")
		}
		caller.CheckAfterMove(timeout)
		if time.Sleep(2 * timeout); len(caller.Peers()) != 0 {
			t.Error("the session is still open")
		}
	})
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
