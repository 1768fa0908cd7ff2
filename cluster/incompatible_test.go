package cluster_test

import (
	"crypto/tls"
	"testing"
	"testing/synctest"
	"time"

	"caucus"
	"caucus/cluster"
	"caucus/cluster/socket"
	"caucus/internal/must"
	"caucus/tests/simulation"
)

// certificateOf returns the certificate that a node would have with another version.
func certificateOf(n *node, version string) tls.Certificate {
	token, number := n.folder.Token()
	certificate, err := n.folder.Key().Certificate(token, number, n.folder.Name(), version, 1)
	must.NoError(n.t, err)
	return certificate
}

// callWithAnotherProtocol makes the handshake of a node that agrees only on caucus-hello.
func callWithAnotherProtocol(t *simulation.T, certificate tls.Certificate, to *node) {
	conn, err := socket.Dial(t.Context(), t.Local.Machine, to.Self().URL, false)
	must.NoError(t, err)
	defer conn.Close()
	secured := tls.Client(conn, &tls.Config{
		Certificates: []tls.Certificate{certificate}, NextProtos: []string{"caucus-99", "caucus-hello"}, InsecureSkipVerify: true,
	})
	if n, _ := secured.Read(make([]byte, 1)); n > 0 {
		t.Error("another protocol has got an answer")
	}
	synctest.Wait()
}

// incompatible returns why members are incompatible.
func (n *node) incompatible() (reasons string) {
	for _, m := range n.Incompatible() {
		reasons += m.Incompatible.Error()
	}
	return reasons
}

const (
	boIsOlder = "bo has Caucus 0.0.1, and this node has " + caucus.Version + ". bo must update"
	boIsNewer = "bo has Caucus 99.0.0, and this node has " + caucus.Version + ". This node must be updated"
)

func TestOnlyAMembersOwnKeyMakesItIncompatible(t *testing.T) {
	for name, c := range map[string]struct {
		certificate func(bo, namesake *node) tls.Certificate
		want        string
	}{
		"older":                    {func(bo, _ *node) tls.Certificate { return certificateOf(bo, "0.0.1") }, boIsOlder},
		"newer":                    {func(bo, _ *node) tls.Certificate { return certificateOf(bo, "99.0.0") }, boIsNewer},
		"a stranger with its name": {func(_, namesake *node) tls.Certificate { return certificateOf(namesake, "0.0.1") }, ""},
		"a copy of its certificate": {func(bo, namesake *node) tls.Certificate {
			copied := certificateOf(bo, "0.0.1")
			copied.PrivateKey = certificateOf(namesake, "0.0.1").PrivateKey
			return copied
		}, ""},
	} {
		for suffix, hasRotated := range map[string]bool{"": false, " after a removal": true} {
			simulation.RunCase(t, name+suffix, func(t *simulation.T) {
				root := t.TempDir()
				ana, bo, cy := start(t, root, "ana"), start(t, root, "bo"), start(t, root, "cy")
				ana.invite(bo, cy)
				ana.sees("bo cy")
				certificate := c.certificate(bo, start(t, t.TempDir(), "bo"))
				bo.stop(bo.Kill)
				if hasRotated {
					ana.remove("cy")
				}
				synctest.Wait()
				callWithAnotherProtocol(t, certificate, ana)
				if got := ana.incompatible(); got != c.want {
					t.Errorf("got %q, want %q", got, c.want)
				}
				if c.want != "" && ana.member("bo").Online {
					t.Error("bo counts as online")
				}
			})
		}
	}
}

func TestIncompatibleMemberReturnsUnlessItHasMissedAToken(t *testing.T) {
	for name, keep := range map[string]cluster.Keep{"kept": {Offline: true}, "not kept": {}} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			root := t.TempDir()
			ana, bo, cy := start(t, root, "ana"), start(t, root, "bo", dialOut), start(t, root, "cy")
			ana.invite(bo, cy)
			ana.sees("bo cy")
			certificate := certificateOf(bo, "0.0.1")
			bo.stop(bo.Close)
			synctest.Wait()
			callWithAnotherProtocol(t, certificate, ana)
			if _, _, err := ana.Remover.Remove(t.Context(), "cy", keep); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Hour)
			if got := ana.incompatible(); got != boIsOlder {
				t.Errorf("an hour after the removal: %q", got)
			}
			bo = start(t, root, "bo", dialOut)
			waitFor(t, "the reason has gone", func() bool { return ana.incompatible() == "" })
			if keep.Offline {
				ana.sees("bo")
				return
			}
			waitFor(t, "bo knows that it needs a link", func() bool { return bo.Membership().RemovalStatus().IsLockedOut })
		})
	}
}

// startBehindRelay starts a team in which only ana can be called, and stops bo. It returns bo's older certificate.
func startBehindRelay(t *simulation.T, root string) (ana, cy *node, older tls.Certificate) {
	ana, cy = start(t, root, "ana"), start(t, root, "cy", dialOut)
	bo := start(t, root, "bo", dialOut)
	ana.invite(bo, cy)
	cy.sees("ana bo")
	older = certificateOf(bo, "0.0.1")
	bo.stop(bo.Close)
	time.Sleep(time.Second) // a relay's news counts only if it is later than cy's own handshake with bo
	return ana, cy, older
}

func TestRelayTellsWhoIsIncompatible(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana, cy, older := startBehindRelay(t, root)
		callWithAnotherProtocol(t, older, ana)
		waitFor(t, "cy knows the reason", func() bool { return cy.incompatible() == boIsOlder })
		start(t, root, "bo", dialOut)
		cy.sees("ana bo")
		if got := ana.incompatible() + cy.incompatible(); got != "" {
			t.Errorf("after the update: %q", got)
		}
	})
}

func TestRelayCannotUndoALaterHandshake(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, cy, older := startBehindRelay(t, t.TempDir())
		callWithAnotherProtocol(t, older, ana)
		waitFor(t, "cy knows the reason", func() bool { return cy.incompatible() == boIsOlder })
		cy.Identify(ana.Incompatible()[0].ID)
		time.Sleep(time.Hour)
		if got := cy.incompatible(); got != "" {
			t.Errorf("cy believes the relay's older news: %q", got)
		}
	})
}
