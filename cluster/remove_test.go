package cluster_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/tests/simulation"
)

func TestRemoveOneOfTwoWithTheSameName(t *testing.T) {
	simulation.Run(t, testRemoveOneOfTwoWithTheSameName)
}

func testRemoveOneOfTwoWithTheSameName(t *simulation.T) {
	ana, ben, other := start(t, t.TempDir(), "ana"), start(t, t.TempDir(), "ben"), start(t, t.TempDir(), "ana")
	ana.invite(ben, other)
	ana.sees("ana ben")
	ben.sees("ana ana")
	for _, n := range []*node{ana, ben} {
		_, _, err := n.Remover.Remove(t.Context(), "ana", cluster.Keep{})
		if err == nil || !strings.HasPrefix(err.Error(), `2 members are named "ana". Use the id of one: `) {
			t.Fatal(err)
		}
		for _, m := range []*node{ana, other} {
			state := "online"
			if m == n {
				state = "this node"
			}
			if want := m.Self().ID.Short() + " (" + state + ")"; !strings.Contains(err.Error(), want) {
				t.Errorf("%v: want %s", err, want)
			}
		}
	}
	_, _, err := ben.Remover.Remove(t.Context(), "ben", cluster.Keep{})
	if err == nil || !strings.Contains(err.Error(), "caucus leave") {
		t.Error(err)
	}
	id := other.Self().ID
	other.stop(other.Close)
	ana.sees("ben")
	if _, _, err = ana.Remover.Remove(t.Context(), "ana", cluster.Keep{}); !strings.Contains(fmt.Sprint(err), id.Short()+" (offline)") {
		t.Error(err)
	}
	removed, _, err := ana.Remover.Remove(t.Context(), id.Short(), cluster.Keep{})
	if err != nil || removed.ID != id {
		t.Error(removed, err)
	}
}
