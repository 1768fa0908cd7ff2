package membership

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// A team splits if concurrent removals cannot be merged. No node changes sides by itself, since a removed member could
// stage such a split with its old token. Each node reports it, and its user chooses a side.

// A Conflict is a concurrent removal that could not be merged with this node's chain.
type Conflict struct {
	By      identity.ID `json:"by"`
	ByName  string      `json:"by_name"`
	IsSplit bool        `json:"split,omitempty"` // its followers are a team of their own; otherwise it was undone here
}

// conflictFound records a Conflict. It follows a token change, which would clear it.
type conflictFound Conflict

func (e conflictFound) apply(t *transition) {
	t.History.Conflict = Conflict(e)
	t.effects.Notify = true
}

// A Dispute is a removal on the other side of a split, by a member that this node has met. Until the dispute is
// settled, the removed member is barred: it gets no session and no token from this node. A dispute is settled if the
// user joins by a link with another token, or removes the remover, or if the remover joins this side.
type Dispute struct {
	Theirs    Removal `json:"theirs"`
	Ours      Removal `json:"ours"` // with which this node's side has split off
	IsSettled bool    `json:"settled,omitempty"`
}

// disputes are never changed in place.
type disputes []Dispute

func (ds disputes) open() []Dispute {
	return slices.DeleteFunc(slices.Clone(ds), func(d Dispute) bool { return d.IsSettled })
}

// bars reports whether an open dispute is about a member.
func (ds disputes) bars(id identity.ID) bool {
	return slices.ContainsFunc(ds, func(d Dispute) bool { return d.Theirs.ID == id && !d.IsSettled })
}

// with adds a dispute, unless its member is barred already, or the same removal was settled.
func (ds disputes) with(next Dispute) disputes {
	isSame := func(d Dispute) bool { return d.Theirs.ID == next.Theirs.ID && d.Theirs.By == next.Theirs.By }
	if ds.bars(next.Theirs.ID) || slices.ContainsFunc(ds, isSame) {
		return ds
	}
	return append(slices.Clone(ds[max(0, len(ds)+1-ledger.MaxListed):]), next)
}

// settled returns the disputes after those of one remover are settled, or all of them if remover is "".
func (ds disputes) settled(remover identity.ID) disputes {
	ds = slices.Clone(ds)
	for i, d := range ds {
		if remover == "" || remover == d.Theirs.By {
			ds[i].IsSettled = true
		}
	}
	return ds
}

// isBarred reports whether an open Dispute is about a peer.
func (s State) isBarred(peer identity.ID) bool {
	return len(s.History.Disputes) > 0 && s.history().Disputes.bars(peer)
}

// split records a split, and disconnects the members that the other side has removed.
func (e Offered) split(t *transition, fork ledger.Fork) {
	head := fork.Theirs.Head()
	rival := head // the author of a later rotation may be on this side by now
	for _, r := range fork.Theirs {
		if !fork.Ours.Head().Lists(r.Author) {
			rival = r
		}
	}
	t.History.Conflict = Conflict{By: rival.Author, ByName: authorName(rival), IsSplit: true}

	ours := Removal{ByName: authorName(fork.Ours[0]), Name: "a member"} // a merge has no statement
	if removals := t.removalsIn(fork.Ours, e.Now); removals != nil {
		ours = removals[0].Removal
	}
	entitled := t.Rights(e.Lenders).Entitled
	for _, theirs := range t.removalsIn(fork.Theirs, e.Now) {
		if entitled.Has(theirs.ID) && !head.Lists(theirs.ID) && t.isDisputable(theirs, fork) {
			t.History.Disputes = t.History.Disputes.with(Dispute{Theirs: theirs.Removal, Ours: ours})
		}
	}
	t.effects.Save = true
	for _, d := range t.History.Disputes.open() {
		t.effects.Drop = append(t.effects.Drop, d.Theirs.ID)
	}
}

// isDisputable reports whether a removal on the other side of a fork is to be heeded. A new key's is not, nor that of
// a member that this side has removed by name, and so forgotten.
func (s State) isDisputable(r SignedRemoval, fork ledger.Fork) bool {
	remover, isMember := s.Members[r.By]
	if !isMember || remover.NeverMet {
		return false
	}
	hasRemoverChangedSides := slices.Contains(fork.Ours.Tokens()[1:], remover.Proved)
	hasUserChangedSides := slices.ContainsFunc(s.Removals, func(obeyed SignedRemoval) bool {
		return obeyed.isSame(r) && obeyed.By == r.By && !obeyed.IsHistory
	})
	return !hasRemoverChangedSides && !hasUserChangedSides
}

// settleAgainst ends the disputes of a remover that the user removes. It returns the members that were barred.
func (t *transition) settleAgainst(remover identity.ID) (barred []identity.ID) {
	for _, d := range t.RemovalStatus().Disputes {
		if d.Theirs.By == remover {
			barred = append(barred, d.Theirs.ID)
		}
	}
	t.History.Disputes = t.History.Disputes.settled(remover)
	return barred
}

// IsApart reports whether a node has a token from a removal that this node has refused.
func (s State) IsApart(id identity.ID) bool {
	return s.Members[id].isApart || slices.ContainsFunc(s.Removals, func(r SignedRemoval) bool {
		return r.IsRefused && r.By == id && r.Number > s.Number
	})
}

// MembersApart returns the names of the members that have a right to this node's token, but are on another side.
func (s State) MembersApart(lenders Lenders) []string {
	entitled := s.Rights(lenders).Entitled
	return slices.Compact(s.namesWhere(func(id identity.ID, m Member) bool { return m.isApart && entitled.Has(id) }))
}

// OtherTokenShown says that no record relates a peer's token to this node's. If both have the same number, the peer is
// in another team now, or has followed a concurrent removal that left no record.
type OtherTokenShown struct {
	Peer   identity.ID
	Number uint64
}

func (e OtherTokenShown) apply(t *transition) {
	isRival := t.Number > 0 && e.Number == t.Number
	t.edit(e.Peer, func(m *Member) {
		t.effects.Notify = m.hasRivalToken != isRival
		m.hasRivalToken = isRival
	})
}

// Rivals returns the names of the members whose token differs from this node's, but has the same number. It omits
// those for which IsApart is true.
func (s State) Rivals() []string {
	return s.namesWhere(func(id identity.ID, m Member) bool {
		return m.hasRivalToken && !s.IsApart(id) && !s.RemovalStatus().IsBehind
	})
}
