//go:build full || bench

package laptop_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

func TestRestartWithOldJoinLinkDoesNotUndoRemoval(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "cy", "bo")
		cy, bo := team[0], team[1]
		line := []string{"--name", "ana", "--model", "linear", "--lend", "--join", membersOf(t, cy).JoinLink}
		ana := laptop.New(t, "ana")
		mustServe(t, ana, line...)
		time.Sleep(10 * time.Second)
		cy.Stop() // so that it does not know, and would let ana in
		mustRemove(t, ana, "cy")
		ana.Stop()
		bo.Stop()
		mustServe(t, cy)
		mustServe(t, ana, line...)
		mustServe(t, bo)
		time.Sleep(time.Minute)
		expectText(t, ana.Terminal(), "the join link is from before a member was removed")
		if got := namesAt(t, ana); got != "ana bo" || tokenOf(t, ana) == tokenOf(t, cy) {
			t.Errorf("ana knows %s", got)
		}
	})
}

func TestOfflineMemberIsReadyOnlyIfRemovalKeptIt(t *testing.T) {
	for name, c := range map[string]struct {
		isKept        bool
		votes, status int
	}{
		"kept":     {true, 2, http.StatusOK},
		"not kept": {false, 1, http.StatusServiceUnavailable},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			team := newClass(t, "bo", "cy")
			ana, bo := team[0], team[1]
			bo.Stop()
			reply, err := ana.API().RemoveWith(t.Context(), "cy", api.RemoveOptions{KeepOffline: c.isKept})
			if err != nil || (reply.Kept != nil) != c.isKept || len(reply.Kept)+len(reply.Unconfirmed) != 1 {
				t.Fatal(reply, err)
			}
			mustServe(t, bo)
			time.Sleep(time.Minute)
			votes := askAt(t, bo, api.Options{}).Counted
			if status := statusWith(bo, "", "GET /readyz"); status != c.status || votes != c.votes {
				t.Errorf("/readyz returns %d, with %d votes", status, votes)
			}
		})
	}
}

func TestOfflineMemberCatchesUpWithAnyOldLink(t *testing.T) {
	for name, inviter := range map[string]int{"of the remover": 0, "of the removed member": 2} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			team := newTeam(t, "ana", "bo", "cy")
			ana, bo := team[0], team[1]
			link := membersOf(t, team[inviter]).JoinLink
			bo.Stop()
			if _, err := ana.API().RemoveWith(t.Context(), "cy", api.RemoveOptions{KeepOffline: true}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			mustServe(t, bo, "--join", link)
			time.Sleep(10 * time.Second)
			expectVotes(t, 2, ana, bo)
		})
	}
}

func TestMissedLeaveDoesNotLowerPredictionConfidence(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy")
		bo := team[1]
		bo.Stop()
		if _, err := team[2].API().Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		mustServe(t, bo)
		time.Sleep(10 * time.Second)
		if reply := askAt(t, bo, api.Options{}); !reply.Clear || namesAt(t, bo) != "ana bo" {
			t.Errorf("%+v", reply)
		}
	})
}

func TestACrashDuringARemovalSplitsNoTeam(t *testing.T) {
	for write := 1; write <= 8; write++ {
		for crashing := range 2 {
			simulation.RunCase(t, fmt.Sprintf("node %d at write %d", crashing, write), func(t *simulation.T) {
				team := newTeam(t, "ana", "bo", "cy")
				time.Sleep(time.Minute)
				l := team[crashing]
				l.CrashAtWrite(write)
				_, _ = team[0].API().Remove(t.Context(), "cy")
				time.Sleep(time.Minute)
				l.CrashAtWrite(0)
				mustServe(t, l)
				time.Sleep(time.Minute)
				if tokenOf(t, team[0]) == tokenOf(t, team[2]) { // it crashed before the removal
					expectVotes(t, 3, team...)
				} else {
					expectVotes(t, 2, team[:2]...)
				}
			})
		}
	}
}
