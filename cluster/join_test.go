package cluster_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/cluster"
	"caucus/cluster/session"
	"caucus/internal/must"
	"caucus/tests/simulation"
)

// Cy is away while ben is removed, and dan still is when cy gets the new link.
func TestRejoinWithNewLinkForgetsRemovedMember(t *testing.T) {
	simulation.Run(t, testRejoinWithNewLinkForgetsRemovedMember)
}

func testRejoinWithNewLinkForgetsRemovedMember(t *simulation.T) {
	for from, keepsDan := range map[string]bool{"ana": true, "newcomer": true, "stranger": false} {
		root := t.TempDir()
		ana, ben, cy, dan := start(t, root, "ana"), start(t, root, "ben"), start(t, root, "cy"), start(t, root, "dan")
		ana.invite(ben, cy, dan)
		cy.sees("ana ben dan")
		cy.stop(cy.Close)
		dan.stop(dan.Close)
		ana.remove("ben")
		ana.stop(ana.Close)
		inviter := start(t, root, from)
		if from == "newcomer" {
			inviter.join(start(t, root, "ana"))
		}
		cy = start(t, root, "cy")
		time.Sleep(10 * time.Second)
		cy.sees("") // ben has the same token, but knows of his removal
		cy.join(inviter)
		if knowsBen, knowsDan := cy.IsKnownMember(ben.Self().ID), cy.IsKnownMember(dan.Self().ID); knowsBen || knowsDan != keepsDan {
			t.Errorf("with the link of %s, cy knows ben: %t, dan: %t", from, knowsBen, knowsDan)
		}
	}
}

// Ben is away while cy is removed. Then ana and ben refuse each other, and both know who is behind.
func TestBothPeersKnowWhoseTokenIsOutdated(t *testing.T) {
	simulation.Run(t, testBothPeersKnowWhoseTokenIsOutdated)
}

func testBothPeersKnowWhoseTokenIsOutdated(t *simulation.T) {
	root := t.TempDir()
	ana, ben, cy := start(t, root, "ana"), start(t, root, "ben"), start(t, root, "cy")
	ana.invite(ben, cy)
	ana.sees("ben cy")
	address := ben.address()
	ben.stop(ben.Close)
	ana.remove("cy")
	ben = startAt(t, address, root, "ben")
	waitFor(t, "ben knows that ana has a newer token", func() bool {
		return slices.ContainsFunc(ben.Away(), func(m cluster.Member) bool { return m.Name == "ana" && errors.Is(m.Problem, session.ErrNewer) })
	})
	waitFor(t, "ana knows that ben has an older one", func() bool {
		problem := ana.Away()[0].Problem
		return !errors.Is(problem, session.ErrToken) && strings.Contains(fmt.Sprint(problem), "an old token")
	})
}

// Ben leaves while ana is away. That gives her team no new link.
func TestDepartedMembersTokenIsNotTakenAsNewer(t *testing.T) {
	simulation.Run(t, testDepartedMembersTokenIsNotTakenAsNewer)
}

func testDepartedMembersTokenIsNotTakenAsNewer(t *simulation.T) {
	root := t.TempDir()
	ana, ben := start(t, root, "ana"), start(t, root, "ben")
	ben.join(ana)
	ana.sees("ben")
	ana.stop(ana.Close)
	must.NoError(t, ben.Joiner.Leave())
	ana = start(t, root, "ana")
	waitFor(t, "ana has called ben", func() bool { return ana.Away()[0].Problem != nil })
	if problem := ana.Away()[0].Problem; !errors.Is(problem, session.ErrOlder) {
		t.Errorf("ana says of ben: %v", problem)
	}
}

// Who looks only when OnChange says so misses nothing.
func TestOnChange(t *testing.T) { simulation.Run(t, testOnChange) }

func testOnChange(t *simulation.T) {
	root := t.TempDir()
	ana, ben, cy := start(t, root, "ana"), start(t, root, "ben"), start(t, root, "cy")
	var changed atomic.Bool
	ana.OnChange(func() { changed.Store(true) })
	hears := func(what string, condition func() bool) {
		t.Helper()
		waitFor(t, what, func() bool { return changed.Swap(false) && condition() })
	}
	ana.invite(ben, cy)
	hears("two have come", func() bool { return ana.online() == "ben cy" })
	ben.SetLabelsDigest(cluster.LabelsDigest{Rows: 3})
	hears("ben has labels", func() bool { return ana.member("ben").LabelsDigest.Rows == 3 })
	cy.Joiner.Leave()
	hears("cy has left", func() bool { return !ana.IsKnownMember(cy.Self().ID) })
	ben.stop(ben.Kill)
	hears("ben is offline", func() bool { return ana.online() == "" })
}

// A node may be killed at any moment after that.
func TestRemoveAndLeaveArePersistedImmediately(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana, bo, cy := start(t, root, "ana"), start(t, root, "bo"), start(t, root, "cy")
		ana.invite(bo, cy)
		bo.sees("ana cy")
		time.Sleep(time.Minute)
		ana.remove("cy")
		must.NoError(t, bo.Joiner.Leave())
		if cluster.HasMembers(ana.folder) || cluster.HasMembers(bo.folder) {
			t.Errorf("ana keeps members: %v. bo does: %v", cluster.HasMembers(ana.folder), cluster.HasMembers(bo.folder))
		}
	})
}

// Else its card could be deleted first. After a kill, the node would keep a copy of somebody whom it does not list.
func TestMemberStaysKnownUntilRemovalIsPersisted(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		var beforeWrite atomic.Pointer[func()]
		disk := t.Local.Machine.Disk
		t.Local.Machine.Disk = func(path string, data []byte) error {
			if look := beforeWrite.Load(); look != nil && strings.HasSuffix(path, filepath.Join("ana", "members.json")) {
				(*look)()
			}
			return disk(path, data)
		}
		root := t.TempDir()
		ana, bo := start(t, root, "ana"), start(t, root, "bo")
		bo.join(ana)
		time.Sleep(time.Minute)
		var wasKnown atomic.Bool
		beforeWrite.Store(new(func() { wasKnown.Store(ana.IsKnownMember(bo.Self().ID)) }))
		ana.remove("bo")
		if isKnown := ana.IsKnownMember(bo.Self().ID); !wasKnown.Load() || isKnown {
			t.Errorf("bo is known before the write: %v, and after it: %v. Want true and false", wasKnown.Load(), isKnown)
		}
	})
}

// A teammate may have fetched the rows in between.
func TestUndoneLabelsChangeStillUpdatesDigest(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		ana, bo := start(t, root, "ana"), start(t, root, "bo")
		bo.join(ana)
		five, more := cluster.LabelsDigest{Rows: 5, Hash: 1}, cluster.LabelsDigest{Rows: 16, Hash: 2}
		bo.SetLabelsDigest(five)
		time.Sleep(time.Minute)
		before := ana.member("bo").LabelsDigest
		bo.SetLabelsDigest(more)
		bo.SetLabelsDigest(five)
		time.Sleep(time.Minute)
		if now := ana.member("bo").LabelsDigest; now == before || now.Rows != 5 {
			t.Errorf("the news were %+v, and are %+v", before, now)
		}
	})
}
