package cluster_test

import (
	"sync"
	"sync/atomic"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/membership"
)

// A removal changes the token and the list of earlier tokens. Nobody may see one without the other.
func TestAnAbsentMemberStaysAdmittedDuringRemovals(t *testing.T) {
	ana := start(t, t.TempDir(), "ana")
	absent, since := identity.Generate().ID(), ana.Membership().Tag()
	var done atomic.Bool
	var asking sync.WaitGroup
	defer asking.Wait()
	defer done.Store(true)
	asking.Go(func() {
		for !done.Load() {
			if !ana.Membership().Admits(absent, since) {
				t.Error("it is out for a moment")
				return
			}
		}
	})
	for range 10 {
		ana.Keeper.Introduce(membership.Introduced{ID: identity.Generate().ID(), Name: "ben", Since: since})
		if _, _, err := ana.Remover.Remove(t.Context(), "ben", cluster.Keep{}); err != nil {
			t.Fatal(err)
		}
	}
}

// A closed session stays listed until its goroutine has ended.
func TestRetireForgetsAMemberWhoseSessionHasJustClosed(t *testing.T) {
	for range 10 {
		root := t.TempDir()
		ana, ben := start(t, root, "ana"), start(t, root, "ben", dialOut)
		ana.invite(ben)
		ana.sees("ben")
		id := ben.Self().ID
		ana.Listener.Close() // so that ben cannot come back
		ana.Drop(id)
		if _, _, err := ana.Remover.Retire(t.Context(), "ben"); err != nil {
			t.Fatal(err)
		}
		if ana.IsKnownMember(id) {
			t.Fatal("ben is still a member")
		}
	}
}
