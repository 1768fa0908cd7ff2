package membership

import (
	"cmp"
	"encoding/json"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// A History has a node's signed records.
type History struct {
	For        Tag               `json:"for"` // this node's token; under any other, Chain and Conflict are void
	Chain      ledger.Chain      `json:"rotations,omitempty"`
	Conflict   Conflict          `json:"conflict,omitzero"`
	Disputes   disputes          `json:"disputes,omitempty"`
	Departures ledger.Departures `json:"departures,omitempty"`
	// Next is the chain's last token until that is saved as the node's, so that a crash cannot leave a chain without it.
	Next []byte `json:"next,omitempty"`
}

// IsZero reports whether there is nothing to store, as in most teams.
func (h History) IsZero() bool { return len(h.Chain)+len(h.Departures)+len(h.Disputes) == 0 }

// history returns the History as it applies to this node's token.
func (s State) history() History {
	h := s.History
	tag := s.Tag()
	if h.For == tag || slices.Equal(h.Next, s.Token[:]) {
		return h
	}
	return History{For: tag, Disputes: h.Disputes.settled(""), Departures: h.Departures}
}

// A RemovalStatus is what the signed records say about this node.
type RemovalStatus struct {
	IsBehind    bool   // a valid removal has replaced its token
	IsLockedOut bool   // it is behind and not listed, so it needs the current link
	Remover     string // name of the author of the last rotation
	Conflict    Conflict
	Disputes    []Dispute // the open ones
}

// RemovalStatus returns what the signed records say about this node.
func (s State) RemovalStatus() RemovalStatus {
	if len(s.History.Chain)+len(s.History.Disputes) == 0 {
		return RemovalStatus{}
	}
	h := s.history()
	head := h.Chain.Head()
	isBehind := len(h.Chain) > 0 && h.Next == nil && head.Token != ledger.IDOf(s.Token)
	return RemovalStatus{
		IsBehind:    isBehind,
		IsLockedOut: isBehind && !head.Lists(s.Self),
		Remover:     authorName(head),
		Conflict:    h.Conflict,
		Disputes:    h.Disputes.open(),
	}
}

func authorName(r ledger.Rotation) string {
	return cmp.Or(Printable(r.Stays[r.Author]), r.Author.Short())
}

// MayConnect reports whether a peer with this node's token may have a session.
func (s State) MayConnect(peer identity.ID) bool {
	if s.isBarred(peer) {
		return false
	}
	if status := s.RemovalStatus(); status.IsBehind {
		return !status.IsLockedOut && s.History.Chain.Head().Lists(peer)
	}
	i := slices.IndexFunc(s.Removals, s.isOwnRemoval)
	return i < 0 || s.Removals[i].By == peer // a remover that still has this token has not gone through with it
}

// Records are the part of a History that members with the same token exchange.
type Records struct {
	Chain      ledger.Chain      `json:"rotations,omitempty"`
	Departures ledger.Departures `json:"departures,omitempty"`
}

// Records returns the records for this node's token.
func (s State) Records() Records {
	h := s.history()
	return Records{Chain: h.Chain, Departures: h.Departures}
}

// Digest returns the seal of this node's token, followed by a hash of its Records. It is "" if there are none.
func (s State) Digest() string {
	records := s.Records()
	if len(records.Chain)+len(records.Departures) == 0 {
		return ""
	}
	departures, _ := json.Marshal(records.Departures) // cannot fail for this type
	return s.Tag().Seal() + s.Token.Digest(append(departures, records.Chain.Head().Token...))
}

// ChainShown gives a newcomer the rotations that have led to its token, so that listed members can catch up from it.
type ChainShown struct{ Chain ledger.Chain }

func (e ChainShown) apply(t *transition) {
	hasChain := len(t.history().Chain) > 0
	if hasChain || !e.Chain.IsValid() || e.Chain.Head().Token != ledger.IDOf(t.Token) {
		return
	}
	if admin := cmp.Or(t.AdminID(), t.formerAdmin()); admin != "" {
		if _, found := t.findUnauthorised(ledger.Fork{Theirs: e.Chain}, admin); found {
			return
		}
	}
	t.History = t.history()
	t.History.Chain = e.Chain
	t.takeResignationIn(e.Chain)
	t.effects.Save = true
}

// applyChain forgets the removed members, unless they were invited again.
func (t *transition) applyChain(chain ledger.Chain, removals []SignedRemoval) {
	head := chain.Head()
	var removed []identity.ID
	for _, r := range removals {
		t.addRemoval(r)
		removed = append(removed, r.ID)
	}
	for _, r := range chain {
		if len(r.Covers) > 0 {
			removed = append(removed, r.Removed...)
		}
	}
	for _, id := range removed {
		if id != t.Self && !head.Lists(id) {
			t.remove(id)
		}
	}
	t.Removed = slices.DeleteFunc(t.Removed, head.Lists)
	t.takeResignationIn(chain)
}

func (t *transition) forgetRecords() {
	t.Removed = nil
	t.Removals = nil
	t.History = History{}
}
