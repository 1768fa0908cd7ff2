//go:build full || bench

package e2e

import (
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
