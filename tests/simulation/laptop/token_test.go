//go:build full || bench

package laptop_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// These tests are about who gets the token that a removal makes.

var lends = []string{"--model", "tree", "--lend"}

// withEitherFounder runs a test among equals, and under an administrator.
func withEitherFounder(t *testing.T, test func(t *simulation.T, ana *laptop.Laptop)) {
	for name, flags := range map[string][]string{"among equals": nil, "under an administrator": {"--admin"}} {
		simulation.RunCase(t, name, func(t *simulation.T) { test(t, join(t, "ana", nil, flags...)) })
	}
}

// invite starts a node with the inviter's link, and waits until the team has settled.
func invite(t *simulation.T, inviter *laptop.Laptop, name string, flags ...string) *laptop.Laptop {
	t.Helper()
	l := join(t, name, []*laptop.Laptop{inviter}, slices.Clone(flags)...)
	time.Sleep(30 * time.Second)
	return l
}

func resume(t *simulation.T, nodes ...*laptop.Laptop) {
	t.Helper()
	for _, l := range nodes {
		mustServe(t, l)
	}
	time.Sleep(time.Minute)
}

// removeKeeping removes a member, and checks the names of the offline members that are kept.
func removeKeeping(t *simulation.T, l *laptop.Laptop, name string, wantKept ...string) {
	t.Helper()
	reply, err := l.API().RemoveWith(t.Context(), name, api.RemoveOptions{KeepOffline: true})
	must.NoError(t, err)
	if !slices.Equal(reply.Kept, wantKept) {
		t.Errorf("%s keeps %q, want %q", l.Name, reply.Kept, wantKept)
	}
	time.Sleep(time.Minute)
}

func expectToken(t *simulation.T, l, of *laptop.Laptop, want bool) {
	t.Helper()
	if got := tokenOf(t, l) == tokenOf(t, of); got != want {
		t.Errorf("%s has the token of %s: %t, want %t", l.Name, of.Name, got, want)
	}
}

func TestLockedOutLenderIsNotKeptByANewcomer(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := join(t, "ana", nil)
		lender := invite(t, ana, "bo", lends...)
		invite(t, ana, "cy")
		invite(t, ana, "di")
		lender.Stop()
		mustRemove(t, ana, "cy")
		newcomer := invite(t, ana, "ed")
		resume(t, newcomer)
		removeKeeping(t, newcomer, "di")
		resume(t, lender)
		expectToken(t, lender, ana, false)
		expectText(t, namesAt(t, newcomer), "bo") // its lent model stays
	})
}

func TestSecondNameGetsNoTokenThroughASleeper(t *testing.T) {
	withEitherFounder(t, func(t *simulation.T, ana *laptop.Laptop) {
		sleeper := invite(t, ana, "bo")
		cy := invite(t, ana, "cy")
		di := invite(t, ana, "di")
		sleeper.Stop()
		removeKeeping(t, ana, "cy", "bo")
		cy.Stop()
		others := []*simulation.Host{ana.Host, di.Host}
		for _, h := range others {
			t.Cut(sleeper.Host, h)
		}
		resume(t, sleeper)
		second := invite(t, sleeper, "cy2", lends...) // the sleeper's link has the token that cy knows
		second.Stop()
		for _, h := range others {
			t.Mend(sleeper.Host, h)
		}
		time.Sleep(6 * time.Minute)
		expectToken(t, sleeper, ana, true)
		removeKeeping(t, ana, "di")
		resume(t, second)
		expectToken(t, second, ana, false)
	})
}

func TestLenderIsKeptIfItHasSignedForTheCurrentToken(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := join(t, "ana", nil)
		invite(t, ana, "cy")
		mustRemove(t, ana, "cy")
		lender := invite(t, ana, "bo", lends...)
		lender.Stop()
		newcomer := invite(t, ana, "ed")
		resume(t, newcomer)
		removeKeeping(t, newcomer, "ana", "bo") // ana, who has met bo, is not asked
	})
}

func TestRemovalKeepsAMemberThatOnlyATeammateHasMet(t *testing.T) {
	withEitherFounder(t, func(t *simulation.T, ana *laptop.Laptop) {
		bo := invite(t, ana, "bo")
		invite(t, ana, "cy")
		ana.Stop()
		stranger := invite(t, bo, "di")
		stranger.Stop()
		resume(t, bo, ana)
		removeKeeping(t, ana, "cy", "di")
		resume(t, stranger)
		expectVotes(t, 3, ana, bo, stranger)
	})
}

func TestRemovedMemberCannotNameWhoIsKept(t *testing.T) {
	withEitherFounder(t, func(t *simulation.T, ana *laptop.Laptop) {
		cy := invite(t, ana, "cy")
		ana.Stop()
		invite(t, cy, "cy2").Stop()
		resume(t, ana)
		removeKeeping(t, ana, "cy")
	})
}

// splitTeam lets ana remove cy, who is offline. Unaware, cy removes di and locks out ana. bo follows cy, and then
// ana returns.
func splitTeam(t *simulation.T) (ana, bo, cy *laptop.Laptop) {
	team := newTeam(t, "ana", "bo", "cy", "di")
	ana, bo, cy = team[0], team[1], team[2]
	for _, l := range team[1:] {
		l.Stop()
	}
	removeKeeping(t, ana, "cy", "bo", "di")
	ana.Stop()
	resume(t, bo, cy)
	mustRemove(t, cy, "di")
	resume(t, ana)
	return ana, bo, cy
}

func expectVoteOf(t *simulation.T, l *laptop.Laptop, name string, want bool) {
	t.Helper()
	reply := askAt(t, l, api.Options{})
	got := slices.ContainsFunc(reply.Votes, func(v api.Vote) bool { return v.Name == name && v.Outcome == "ok" })
	if got != want {
		t.Errorf("%s sends rows to %s: %t, want %t", l.Name, name, got, want)
	}
}

func TestNodeSendsNothingToAMemberThatTheOtherSideHasRemoved(t *testing.T) {
	const note = "ana removed cy, and cy removed di. This node sends nothing to cy"
	for name, c := range map[string]struct {
		then     func(t *simulation.T, ana, bo, cy *laptop.Laptop)
		isWithCy bool
	}{
		"at once": {then: func(*simulation.T, *laptop.Laptop, *laptop.Laptop, *laptop.Laptop) {}},
		"after a restart without the other side": {then: func(t *simulation.T, ana, bo, _ *laptop.Laptop) {
			ana.Stop()
			resume(t, bo)
		}},
		"after the removed member has removed its remover": {then: func(t *simulation.T, ana, _, cy *laptop.Laptop) {
			ana.Stop()
			removeKeeping(t, cy, "ana", "bo")
		}},
		"after a start with the link of this side": {then: func(t *simulation.T, _, bo, cy *laptop.Laptop) {
			mustServe(t, bo, "--join", membersOf(t, cy).JoinLink)
			time.Sleep(time.Minute)
			expectNotTold(t, bo, "Is that node running?")
		}},
		"until its user removes the remover": {isWithCy: true, then: func(t *simulation.T, _, bo, _ *laptop.Laptop) {
			mustRemove(t, bo, "ana")
			time.Sleep(time.Minute)
			resume(t, bo)
		}},
		"until its user repeats that removal": {isWithCy: true, then: func(t *simulation.T, _, bo, cy *laptop.Laptop) {
			removeKeeping(t, cy, "ana", "bo")
			mustRemove(t, bo, "ana")
		}},
		"until the remover joins this side": {isWithCy: true, then: func(t *simulation.T, ana, _, cy *laptop.Laptop) {
			mustServe(t, ana, "--join", membersOf(t, cy).JoinLink)
		}},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, bo, cy := splitTeam(t)
			c.then(t, ana, bo, cy)
			time.Sleep(6 * time.Minute)
			expectToken(t, bo, cy, true)
			expectVoteOf(t, bo, "cy", c.isWithCy)
			if notes := fmt.Sprint(membersOf(t, bo).AdminNotes); strings.Contains(notes, note) == c.isWithCy {
				t.Errorf("bo is told: %s", notes)
			}
		})
	}
}

func TestJoiningTheRemoversSideEndsASplit(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo, _ := splitTeam(t)
		findings, _ := bo.API().Doctor(t.Context())
		expectText(t, findings, "the team has split")
		mustServe(t, bo, "--join", membersOf(t, ana).JoinLink)
		time.Sleep(time.Minute)
		expectVoteOf(t, bo, "ana", true)
		expectVoteOf(t, bo, "cy", false)
		for _, l := range []*laptop.Laptop{ana, bo} {
			expectNotTold(t, l, "split")
			expectNotTold(t, l, "link")
		}
	})
}

func TestSplitIsNotReportedAfterItsLastMemberHasJoined(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, bo, cy := splitTeam(t)
		ed := invite(t, cy, "ed") // he shows cy's removal after she has left her side
		mustServe(t, bo, "--join", membersOf(t, ana).JoinLink)
		time.Sleep(time.Minute)
		for _, l := range []*laptop.Laptop{cy, ed} {
			mustServe(t, l, "--join", membersOf(t, ana).JoinLink)
			time.Sleep(6 * time.Minute)
		}
		for _, l := range []*laptop.Laptop{ana, bo, cy, ed} {
			expectNotTold(t, l, "locked each other out")
		}
	})
}

func TestBarredMemberIsToldThatItsInviterRefusesIt(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		_, bo, cy := splitTeam(t)
		invite(t, bo, "ed")
		mustRemove(t, bo, "ed")
		mustServe(t, cy, "--join", membersOf(t, bo).JoinLink)
		time.Sleep(time.Minute)
		expectText(t, membersOf(t, cy).JoinProblem, "it refuses this node")
		expectNotTold(t, cy, "Is that node running?")
	})
}

func expectNotTold(t *simulation.T, l *laptop.Laptop, text string) {
	t.Helper()
	team := membersOf(t, l)
	if notes := fmt.Sprint(team.AdminNotes, team.JoinProblem); strings.Contains(notes, text) {
		t.Errorf("%s is told: %s", l.Name, notes)
	}
}

func TestRemovalDuringASplitDoesNotKeepTheBarredMember(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		_, bo, cy := splitTeam(t)
		invite(t, bo, "ed") // he has never met ana, so he vouches for cy
		invite(t, bo, "fay")
		removeKeeping(t, bo, "fay")
		expectToken(t, cy, bo, false)
	})
}

func TestNodePassesNoTokenToABarredMember(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		_, bo, cy := splitTeam(t)
		ed := invite(t, bo, "ed")
		invite(t, bo, "fay").Stop()
		cy.Stop()
		removeKeeping(t, ed, "fay", "cy")
		ed.Stop()
		resume(t, cy)
		expectToken(t, cy, bo, false)
	})
}

func TestUserStaysOnTheSideOfHisLink(t *testing.T) {
	for _, removed := range []string{"fay", "cy", "ana"} {
		simulation.RunCase(t, "after removing "+removed, func(t *simulation.T) {
			ana, bo, _ := splitTeam(t)
			invite(t, bo, "ed") // he stays behind, and offers bo the token of that side
			invite(t, bo, "fay")
			mustRemove(t, bo, removed)
			time.Sleep(time.Minute)
			mustServe(t, bo, "--join", membersOf(t, ana).JoinLink)
			time.Sleep(6 * time.Minute)
			expectToken(t, bo, ana, true)
			expectNotTold(t, bo, "link")
			expectVoteOf(t, bo, "ana", true)
			expectVoteOf(t, bo, "cy", false)
		})
	}
}

func TestLockedOutNodeIsNotSentToTheBarredMember(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy", "di")
		ana, bo, cy := team[0], team[1], team[2]
		for _, l := range team[1:] {
			l.Stop()
		}
		removeKeeping(t, ana, "cy", "bo", "di")
		ana.Stop()
		resume(t, cy)
		mustRemove(t, cy, "di")
		resume(t, bo)
		resume(t, ana)
		expectText(t, membersOf(t, bo).AdminNotes, "join by the link of ana")
		expectNotTold(t, bo, "Ask cy")
		expectNotTold(t, bo, "remove ana")
	})
}

func TestMoveToAnotherTeamIsNotCalledASplit(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy")
		ana, bo := team[0], team[1]
		pia := join(t, "pia", nil)
		invite(t, pia, "qu")
		mustRemove(t, ana, "cy")
		mustRemove(t, pia, "qu")
		ana.Stop()
		mustServe(t, bo, "--join", membersOf(t, pia).JoinLink)
		resume(t, ana)
		expectNotTold(t, ana, "has split")
	})
}

func TestRemovalNamesNoLockedOutMemberAsUnconfirmed(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy", "di", "ed")
		ana := team[0]
		team[1].Stop()
		mustRemove(t, ana, "cy")
		team[4].Stop()
		reply, err := ana.API().Remove(t.Context(), "di")
		if err != nil || !slices.Equal(reply.Unconfirmed, []string{"ed"}) {
			t.Errorf("got %q, %v", reply.Unconfirmed, err)
		}
		if !slices.Equal(reply.LockedOut, []string{"bo"}) {
			t.Errorf("locked out: %q", reply.LockedOut)
		}
	})
}

// bo has last seen dee with an old token, and cannot tell ana's word for her from a lie.
func TestRemovalNamesMemberThatWasInvitedAgainUnseen(t *testing.T) {
	for _, keepsOffline := range []bool{false, true} {
		simulation.RunCase(t, fmt.Sprint("keep offline: ", keepsOffline), func(t *simulation.T) {
			team := newTeam(t, "ana", "bo", "cy", "dee", "eve")
			ana, bo, dee := team[0], team[1], team[3]
			dee.Stop()
			mustRemove(t, ana, "cy")
			bo.Stop()
			mustServe(t, dee, "--join", membersOf(t, ana).JoinLink)
			dee.Stop()
			resume(t, bo)
			time.Sleep(time.Minute)

			reply, err := bo.API().RemoveWith(t.Context(), "eve", api.RemoveOptions{KeepOffline: keepsOffline})
			if err != nil || !slices.Equal(reply.LockedOut, []string{"dee"}) {
				t.Fatalf("got %+v, %v", reply, err)
			}
			mustServe(t, dee, "--join", membersOf(t, bo).JoinLink)
			if reply, err := bo.API().Remove(t.Context(), "ana"); err != nil || reply.LockedOut != nil {
				t.Errorf("after dee has joined again: %+v, %v", reply, err)
			}
		})
	}
}

func TestLockedOutMemberReadsNoLaterRemoval(t *testing.T) {
	withEitherFounder(t, func(t *simulation.T, ana *laptop.Laptop) {
		omitted := invite(t, ana, "bo")
		removed := invite(t, ana, "cy")
		omitted.Stop()
		mustRemove(t, ana, "cy")
		invite(t, ana, "di")
		invite(t, ana, "ed")
		mustRemove(t, ana, "ed")
		resume(t, removed, omitted)
		mustRemove(t, ana, "bo")
		resume(t, removed, omitted)
		for _, l := range []*laptop.Laptop{removed, omitted} {
			team := membersOf(t, l)
			if len(team.Removals) != 1 || team.Removals[0].Name != "cy" || !team.LinkOutdated {
				t.Errorf("%s has read %+v", l.Name, team.Removals)
			}
		}
	})
}
