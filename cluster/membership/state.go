// Package membership decides who belongs to a team. It does no I/O, reads no clock and draws no random numbers.
//
// A [State] is what one node knows: the team's token, the members, who was removed, and who may remove. Its methods
// answer questions, and never change it. [State.Apply] returns the state after an [Event], and the [Effects] that the
// caller must carry out, such as saving or closing a session.
//
// Each removal replaces the token. Members that were offline catch up through signed records, which package ledger
// compares. admin.go says whose removals count, rights.go who may get the next token, and split.go what happens if
// two removals cannot be merged.
package membership

import (
	"maps"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// MaxMembers is how many other members a node can have. It also bounds the lists of tokens and of removals.
const MaxMembers = 256

// State is one node's knowledge of its team. It is an immutable value, so any goroutine may keep and read a copy.
type State struct {
	Self identity.ID
	Name string // of this node

	Token  identity.Token
	Number uint64 // how often the team has replaced its token
	Tags   []Tag  // of the team's tokens so far; they may be those of an earlier team, so read them with tags

	Members  map[identity.ID]Member // the others, online or not
	Removed  []identity.ID          // the newest last
	Removals []SignedRemoval        // who removed whom, the newest last
	Admin    AdminRecord
	History  History // may be that of another token, so read it with history
}

// An Event is something that happens to a node's membership. This package declares all of them.
type Event interface{ apply(*transition) }

// Effects are what a node must do after an event, in the order of the fields.
type Effects struct {
	// Forget has the nodes whose addresses are dropped. With ForgetAll, that is everybody.
	Forget    []identity.ID
	ForgetAll bool
	// Redial makes all members due for dialling, since they may have refused an earlier token.
	Redial bool

	// Save writes the state to disk. It comes before Token: after a crash, a token without its tag would seem to be
	// another team's.
	Save bool
	// Token, if set, is saved and then applied. It comes before any session ends, so that none can begin again.
	Token *TokenSet

	// KeepListed, if set, ends the sessions with the keys that it does not list, or all if it does not list this node.
	KeepListed *ledger.Rotation
	Drop       []identity.ID // their sessions end now
	DropSoon   []identity.ID // their sessions end once they have this node's reply

	Notify        bool        // observers are told; Save implies it
	SpreadPinOf   identity.ID // if set, all connected members but this one get State.PinMessage
	SpreadHistory bool        // the connected members get State.Digest

	// Then has the events that continue this one, once the effects above are done.
	Then []Event

	// Verdict is the judgement of an Offered event.
	Verdict ledger.Verdict
	// Err says why the event was refused.
	Err error
}

// Apply returns the state after an event, and what the node must do about it. s stays as it is.
func (s State) Apply(e Event) (State, Effects) {
	t := transition{State: s.clone()}
	e.apply(&t)
	return t.State, t.effects
}

// A transition is a private copy of a State, which one event changes in place.
type transition struct {
	State
	effects Effects
}

// clone copies what a transition changes in place. It replaces the other slices as a whole.
func (s State) clone() State {
	members := make(map[identity.ID]Member, len(s.Members))
	maps.Copy(members, s.Members)
	s.Members = members
	s.Removed = slices.Clone(s.Removed)
	s.Removals = slices.Clone(s.Removals)
	return s
}

// then schedules an event for after this one's effects.
func (t *transition) then(e Event) { t.effects.Then = append(t.effects.Then, e) }

// A Set has the IDs of some nodes, such as those with an open session.
type Set map[identity.ID]bool

// Names has some nodes with their names.
type Names map[identity.ID]string

// Has reports whether a node is among them.
func (n Names) Has(id identity.ID) bool {
	_, ok := n[id]
	return ok
}
