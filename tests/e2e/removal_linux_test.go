//go:build full || bench

package e2e

import (
	"slices"
	"strings"
	"syscall"
	"testing"

	"caucus/node/api"
)

func (n *node) removeKeeping(t *testing.T, name string) {
	t.Helper()
	reply, err := n.RemoveWith(t.Context(), name, api.RemoveOptions{KeepOffline: true})
	if err != nil || len(reply.Unconfirmed) > 0 {
		t.Fatal(reply, err)
	}
}

// The sleeper and the newcomer have neither a token nor an address in common.
func TestMulticastFindsMembersAcrossARemoval(t *testing.T) {
	t.Parallel()
	home, cafe := newWifi(t), newWifi(t)
	first, sleeper, newcomer := newMachine(t), newMachine(t), newMachine(t)
	for _, m := range []*machine{first, sleeper, newcomer} {
		m.enter(home)
	}
	ana := first.serve("--name", "ana")
	bo := sleeper.serve("--name", "bo", "--join", ana.invite)
	cy := first.serve("--name", "cy", "--join", ana.invite)
	answer(t, "ok 3/3", ana, bo)
	bo.stop(syscall.SIGINT)
	ana.removeKeeping(t, "cy")
	cy.stop(syscall.SIGINT)
	team, _ := ana.Members(t.Context())
	di := newcomer.serve("--name", "di", "--join", team.JoinLink)
	answer(t, "ok 2/2", di)
	ana.stop(syscall.SIGINT)
	di.stop(syscall.SIGINT)

	newcomer.enter(cafe)
	sleeper.enter(cafe)
	di = newcomer.serve()
	awaitVotes(t, 2, di, sleeper.serve())
}

func awaitVotes(t *testing.T, votes int, nodes ...*node) {
	t.Helper()
	for _, n := range nodes {
		waitFor(t, "the expected members vote", func() bool {
			reply, _ := n.Consensus(t.Context(), flower, api.Options{Wait: "all"})
			return reply.Counted == votes
		})
	}
}

func TestOfflineMemberCatchesUpInMixedVersionTeam(t *testing.T) {
	t.Parallel()
	ana := newMachine(t).serve("--name", "ana", "--admin")
	old := newMachine(t).serveRelease("0.9.0", "--name", "old", "--join", ana.invite)
	late := newMachine(t).serveRelease("0.9.0", "--name", "late", "--join", ana.invite)
	bo := newMachine(t).serve("--name", "bo", "--join", ana.invite)
	newMachine(t).serve("--name", "cy", "--join", ana.invite)
	answer(t, "ok 5/5", ana, old, late, bo)
	bo.stop(syscall.SIGINT)
	late.stop(syscall.SIGINT)
	ana.removeKeeping(t, "cy")
	bo.restart("--name", "bo", "--join", ana.invite)
	awaitVotes(t, 3, ana, old, bo)

	late.restart("--name", "late")
	waitFor(t, "the earlier release asks for the new link", func() bool {
		team, _ := late.Members(t.Context())
		return team.LinkOutdated
	})
	awaitVotes(t, 1, late) // the removed node refuses it
	team, _ := ana.Members(t.Context())
	late.restart("--name", "late", "--join", team.JoinLink)
	answer(t, "ok 4/4", ana, old, late, bo)
}

func TestARemovalByAnEarlierReleaseStaysInForce(t *testing.T) {
	t.Parallel()
	cy := newMachine(t).serveRelease("0.9.0", "--name", "cy")
	old := newMachine(t).serveRelease("0.9.0", "--name", "old", "--join", cy.invite)
	ana := newMachine(t).serve("--name", "ana", "--join", cy.invite)
	answer(t, "ok 3/3", ana, old)
	old.removeKeeping(t, "cy") // it ignores the option
	ana.restart("--name", "ana", "--join", cy.invite)
	answer(t, "ok 2/2", ana, old)
}

// The earlier release cannot merge two removals, so the team splits.
func TestConcurrentRemovalByAnEarlierReleaseIsReportedAsASplit(t *testing.T) {
	t.Parallel()
	ana := newMachine(t).serve("--name", "ana")
	old := newMachine(t).serveRelease("0.9.0", "--name", "old", "--join", ana.invite)
	bo := newMachine(t).serve("--name", "bo", "--join", ana.invite)
	cy := newMachine(t).serve("--name", "cy", "--join", ana.invite)
	di := newMachine(t).serve("--name", "di", "--join", ana.invite)
	answer(t, "ok 5/5", ana, old, bo, cy, di)
	for _, n := range []*node{old, bo, cy, di} {
		n.stop(syscall.SIGINT)
	}
	ana.removeKeeping(t, "cy")
	ana.stop(syscall.SIGINT)
	old.restart("--name", "old")
	bo.restart("--name", "bo")
	awaitVotes(t, 2, old, bo)
	if _, err := old.Remove(t.Context(), "di"); err != nil {
		t.Fatal(err)
	}
	ana.restart("--name", "ana")
	for n, otherSide := range map[*node]string{ana: "bo, old", bo: "ana"} {
		waitFor(t, "doctor reports the split from "+otherSide, func() bool {
			findings, _ := n.Doctor(t.Context())
			return slices.ContainsFunc(findings, func(f api.Finding) bool {
				return !f.OK && strings.HasPrefix(f.What, "the team may have split: "+otherSide)
			})
		})
	}
	team, _ := old.Members(t.Context())
	ana.restart("--name", "ana", "--join", team.JoinLink)
	awaitVotes(t, 3, ana, old, bo)
	for _, n := range []*node{ana, bo} {
		if team, _ := n.Members(t.Context()); team.AdminNotes != nil {
			t.Errorf("after the reunion: %q", team.AdminNotes)
		}
	}
}
