package membership_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
)

// rules start from a team of ana, bo, cy and di. want has what some of them believe afterwards; see team.describe.
var rules = []struct {
	name     string
	hasAdmin bool
	steps    []step
	want     map[string]string
}{
	{
		name: "all who have met have a right to the first token",
		want: map[string]string{"ana": "token 0; entitled bo cy di"},
	},
	{
		name:  "a removal gives the token to the online members, and locks out the others",
		steps: []step{remove("ana", "cy", "bo cy"), offer("ana", "bo"), offer("ana", "cy"), offer("ana", "di")},
		want: map[string]string{
			"ana": "token 1; entitled bo; out cy di",
			"bo":  "token 1; entitled ana; out cy di",
			"cy":  "locked out by ana",
			"di":  "locked out by ana",
		},
	},
	{
		name:  "a kept member catches up on several removals from anybody",
		steps: []step{removeKeepingOffline("ana", "cy"), offer("ana", "bo"), removeKeepingOffline("bo", "ana"), offer("bo", "di")},
		want:  map[string]string{"di": "token 2; entitled bo; out ana cy"},
	},
	{
		name:  "a later removal does not keep a key that is locked out",
		steps: []step{remove("ana", "cy", "bo"), removeKeepingOffline("ana", "bo"), offer("ana", "di")},
		want:  map[string]string{"ana": "token 2; out bo cy di", "di": "locked out by ana"},
	},
	{
		name:  "a kept member without the token is behind, and refuses the removed one",
		steps: []step{removeKeepingOffline("ana", "cy"), offerWithoutToken("ana", "bo")},
		want:  map[string]string{"bo": "token 0; behind ana; entitled ana di; out cy; refuses cy"},
	},
	{
		name:  "a node that is behind cannot remove",
		steps: []step{removeKeepingOffline("ana", "cy"), offerWithoutToken("ana", "bo"), remove("bo", "di", "")},
		want:  map[string]string{"bo": "token 0; behind ana; entitled ana di; out cy; refuses cy"},
	},
	{
		name:  "a stranger is offered nothing",
		steps: []step{foundOther("eve"), remove("ana", "cy", "bo di"), offer("ana", "eve")},
		want:  map[string]string{"eve": "token 0"},
	},
	{
		name:  "a removed member that is invited again has a right to the token",
		steps: []step{remove("ana", "cy", "bo di"), join("cy", "ana")},
		want:  map[string]string{"ana": "token 1; entitled bo cy di", "cy": "token 1; entitled ana bo di"},
	},
	{
		name:  "a newcomer inherits the records, and passes the token on",
		steps: []step{removeKeepingOffline("ana", "cy"), join("eve", "ana"), offer("eve", "bo")},
		want:  map[string]string{"eve": "token 1; entitled ana bo di; out cy", "bo": "token 1; entitled ana di; out cy"},
	},
	{
		name:  "joining another team forgets the old one",
		steps: []step{remove("ana", "cy", "bo di"), foundOther("eve"), join("ana", "eve")},
		want:  map[string]string{"ana": "token 0; entitled eve"},
	},
	{
		name:  "concurrent removals merge, and both count",
		steps: []step{removeKeepingOffline("ana", "cy"), removeKeepingOffline("bo", "di"), offer("ana", "bo"), offer("bo", "ana")},
		want:  map[string]string{"ana": "token 2; entitled bo; out cy di", "bo": "token 2; entitled ana; out cy di"},
	},
	{
		name: "a removal by a removed member is undone",
		steps: []step{
			removeKeepingOffline("ana", "cy"), removeKeepingOffline("cy", "di"), offer("cy", "bo"),
			offer("bo", "ana"), offer("ana", "bo"),
		},
		want: map[string]string{
			"ana": "token 1; entitled bo di; out cy; apart bo",
			"bo":  "token 1; entitled ana di; out cy; undone cy",
		},
	},
	{
		name: "mutual removals split the team, and nobody changes sides",
		steps: []step{
			removeKeepingOffline("ana", "cy"), offer("ana", "bo"), removeKeepingOffline("cy", "ana"), offer("cy", "di"),
			offer("di", "bo"),
		},
		want: map[string]string{"bo": "token 1; entitled ana di; out cy; apart di; split from cy"},
	},
	{
		name: "a split bars the member that a known remover on the other side has removed",
		steps: []step{
			remove("ana", "cy", "di"), offer("ana", "di"), remove("bo", "ana", "cy di"), offer("bo", "di"),
		},
		want: map[string]string{"di": "token 1; out ana bo cy; refuses ana; apart bo; split from bo"},
	},
	{
		name: "removing the other side's remover settles a dispute",
		steps: []step{
			remove("ana", "cy", "di"), offer("ana", "di"), remove("bo", "ana", "cy di"), offer("bo", "di"),
			remove("di", "bo", ""), offer("di", "ana"),
		},
		want: map[string]string{"di": "token 2; entitled ana; out bo cy", "ana": "token 2; entitled di; out bo cy"},
	},
	{
		name:  "a node that is told of its removal connects only to the remover",
		steps: []step{announceRemoval("ana", "cy")},
		want:  map[string]string{"cy": "token 0; entitled ana bo di; refuses bo di"},
	},
	{
		name:  "a new session with the remover disproves an announced removal",
		steps: []step{announceRemoval("ana", "cy"), meet("ana", "cy")},
		want:  map[string]string{"cy": "token 0; entitled ana bo di"},
	},
	{
		name:  "a member that leaves is forgotten, and so is one that is retired",
		steps: []step{depart("cy", "cy", "ana"), depart("bo", "di", "ana")},
		want:  map[string]string{"ana": "token 0; entitled bo"},
	},
	{
		name:  "a removed member retires nobody",
		steps: []step{remove("ana", "cy", "bo di"), depart("cy", "bo", "ana")},
		want:  map[string]string{"ana": "token 1; entitled bo di; out cy"},
	},
	{
		name:  "an introduction gives a right only until the first removal",
		steps: []step{introduce("bo", "eve", "bo", false), remove("ana", "cy", "bo di"), introduce("ana", "flo", "ana", false)},
		want:  map[string]string{"bo": "token 0; entitled ana cy di eve", "ana": "token 1; entitled bo di; out cy"},
	},
	{
		name:  "an introduction from another team is ignored",
		steps: []step{foundOther("eve"), introduce("ana", "flo", "eve", true)},
		want:  map[string]string{"ana": "token 0; entitled bo cy di"},
	},
	{
		name:  "a removed member comes back neither by hearsay nor with its old token",
		steps: []step{remove("ana", "cy", "bo di"), introduce("ana", "cy", "ana", false), introduce("ana", "cy", "cy", true)},
		want:  map[string]string{"ana": "token 1; entitled bo di; out cy"},
	},
	{
		name:     "the administrator's removal counts, and she keeps her role",
		hasAdmin: true,
		steps:    []step{remove("ana", "cy", "bo di"), offer("ana", "bo"), join("eve", "bo")},
		want: map[string]string{
			"bo":  "token 1; admin ana; entitled ana di eve; out cy",
			"eve": "token 1; admin ana; entitled ana bo di; out cy",
		},
	},
	{
		name:     "another member's removal is refused under an administrator",
		hasAdmin: true,
		steps:    []step{remove("bo", "cy", "ana di"), offer("bo", "di")},
		want:     map[string]string{"di": "token 0; admin ana; entitled ana bo cy; apart bo"},
	},
	{
		name:     "another member's announcement and retirement are ignored under an administrator",
		hasAdmin: true,
		steps:    []step{announceRemoval("bo", "cy"), depart("bo", "di", "cy")},
		want:     map[string]string{"cy": "token 0; admin ana; entitled ana bo di; apart bo"},
	},
	{
		name:     "after a resignation, a removal counts also for those who missed it",
		hasAdmin: true,
		steps:    []step{resign("ana"), showPin("ana", "bo"), remove("bo", "cy", "di"), offer("bo", "di")},
		want:     map[string]string{"bo": "token 1; entitled di; out cy", "di": "token 1; entitled bo; out cy"},
	},
}

func TestRules(t *testing.T) {
	for _, rule := range rules {
		t.Run(rule.name, func(t *testing.T) {
			team := newTeam(rule.hasAdmin)
			for _, step := range rule.steps {
				step(team)
			}
			for name, want := range rule.want {
				if got := team.describe(name); got != want {
					t.Errorf("%s:\n got %s\nwant %s", name, got, want)
				}
			}
		})
	}
}

// Other goroutines may still read an earlier State.
func TestApplyLeavesEarlierStatesAlone(t *testing.T) {
	for _, rule := range rules {
		t.Run(rule.name, func(t *testing.T) {
			team := newTeam(rule.hasAdmin)
			var states []membership.State
			var printed []string
			for _, step := range rule.steps {
				for _, n := range team {
					states = append(states, n.State)
					printed = append(printed, fmt.Sprint(n.State))
				}
				step(team)
			}
			for i, state := range states {
				if fmt.Sprint(state) != printed[i] {
					t.Errorf("a state of %s has changed", state.Name)
				}
			}
		})
	}
}

func TestRemovalSavesBeforeTokenAndForgetsAfterDisconnecting(t *testing.T) {
	team := newTeam(false)
	ana, cy := team["ana"], team["cy"]
	removal := team.removal("ana", "cy", "bo di")

	staged, effects := ana.Apply(removal)
	if staged.Token != ana.Token || !staged.HasHad(removal.Next) || !staged.IsMember(cy.Self) {
		t.Errorf("the first state must have the old token, the next tag, and cy: %+v", staged)
	}
	if want := (membership.TokenSet{Token: removal.Next, Number: 1}); !effects.Save || *effects.Token != want {
		t.Errorf("the first effects must save, and then set the token: %+v", effects)
	}
	if effects.KeepListed.Lists(cy.Self) || effects.Forget != nil {
		t.Errorf("the first effects must disconnect cy, and forget nobody: %+v", effects)
	}

	switched, _ := staged.Apply(*effects.Token)
	_, effects = switched.Apply(effects.Then[0])
	if !effects.Save || !effects.Redial || !slices.Equal(effects.Forget, []identity.ID{cy.Self}) {
		t.Errorf("the last effects must forget cy, redial and save: %+v", effects)
	}
}

func TestStartCompletesInterruptedRemoval(t *testing.T) {
	for _, hasSavedToken := range []bool{false, true} {
		t.Run(fmt.Sprint("token saved: ", hasSavedToken), func(t *testing.T) {
			team := newTeam(false)
			ana := team["ana"]
			removal := team.removal("ana", "cy", "bo di")
			want := *ana
			want.apply(removal)

			var effects membership.Effects
			ana.State, effects = ana.Apply(removal)
			if hasSavedToken {
				ana.apply(*effects.Token)
			}
			ana.apply(membership.Started{Now: now})
			if !reflect.DeepEqual(ana.State, want.State) {
				t.Errorf("got  %+v\nwant %+v", ana.State, want.State)
			}
		})
	}
}

func TestRefusedEventsSayWhy(t *testing.T) {
	team := newTeam(true)
	remove("bo", "cy", "ana di")(team)
	di := team["di"]
	effects := di.apply(membership.Offered{Signer: di.signer(), From: team["bo"].Self, Offer: team["bo"].OfferFor(di.Self)})
	if effects.Err != (membership.NotAdminError{Admin: "ana"}) || len(effects.DropSoon) != 1 {
		t.Errorf("a member's removal under an administrator: %+v", effects)
	}

	removeKeepingOffline("ana", "cy")(team)
	offerWithoutToken("ana", "di")(team)
	if err := di.apply(team.removal("di", "bo", "")).Err; !errors.Is(err, membership.ErrBehind) {
		t.Errorf("a removal by a node that is behind: %v", err)
	}
}

func TestTokenFile(t *testing.T) {
	for _, test := range []struct {
		name     string
		hasAdmin bool
		steps    []step
		isTaken  bool
	}{
		{name: "a node with its first token takes it", isTaken: true},
		{name: "after a removal it may be outdated", steps: []step{remove("ana", "cy", "")}},
		{name: "it cannot lead an administrator away", hasAdmin: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			team := newTeam(test.hasAdmin)
			for _, step := range test.steps {
				step(team)
			}
			token := identity.NewToken()
			team["ana"].apply(membership.TokenFileRead{Token: token})
			if isTaken := team["ana"].Token == token; isTaken != test.isTaken {
				t.Errorf("taken: %v, want %v", isTaken, test.isTaken)
			}
		})
	}
}

func ExampleState_Apply() {
	ana, bo := identity.Generate(), identity.Generate().ID()
	state := membership.State{Self: ana.ID(), Name: "ana", Token: identity.NewToken()}
	state, _ = state.Apply(membership.SessionStarted{Peer: bo, Name: "bo", Token: state.Token})
	fmt.Println(state.IsMember(bo))

	state, effects := state.Apply(membership.Forgotten{ID: bo})
	fmt.Println(state.IsMember(bo), effects.Save)
	// Output:
	// true
	// false true
}
