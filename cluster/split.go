package cluster

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// A team splits if concurrent removals cannot be merged. No node changes sides by itself, since a removed member could
// stage such a split with its old token. Each node reports it, and its user chooses a side.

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

// noteSplit records a split, and disconnects the members that the other side has removed. The caller must hold
// c.tokenMu.
func (c *Cluster) noteSplit(fork ledger.Fork) {
	head := fork.Theirs.Head()
	rival := head // the author of a later rotation may be on this side by now
	for _, r := range fork.Theirs {
		if !fork.Ours.Head().Lists(r.Author) {
			rival = r
		}
	}
	ours := Removal{ByName: authorName(fork.Ours[0]), Name: "a member"} // a merge has no statement
	if removals := c.removalsIn(fork.Ours); removals != nil {
		ours = removals[0].Removal
	}
	theirs := c.removalsIn(fork.Theirs)
	r := c.rights()
	c.mu.Lock()
	c.history.Conflict = Conflict{By: rival.Author, ByName: authorName(rival), IsSplit: true}
	for _, removal := range theirs {
		if r.has(removal.ID) && !head.Lists(removal.ID) && c.isDisputable(removal, fork) {
			c.history.Disputes = c.history.Disputes.with(Dispute{Theirs: removal.Removal, Ours: ours})
		}
	}
	open := c.history.Disputes.open()
	c.unlockAndSave()
	for _, d := range open {
		c.sessions.Drop(d.Theirs.ID)
	}
}

// isDisputable reports whether a removal on the other side of a fork is to be heeded. A new key's is not, nor that of
// a member that this side has removed by name, and so forgotten. The caller must hold c.mu.
func (c *Cluster) isDisputable(r storedRemoval, fork ledger.Fork) bool {
	remover := c.known[r.By]
	if remover == nil || remover.NeverMet || remover.lastSeen.IsZero() {
		return false
	}
	hasRemoverChangedSides := slices.Contains(fork.Ours.Tokens()[1:], remover.provedToken)
	hasUserChangedSides := slices.ContainsFunc(c.removals, func(obeyed storedRemoval) bool {
		return obeyed.isSame(r) && obeyed.By == r.By && !obeyed.IsHistory
	})
	return !hasRemoverChangedSides && !hasUserChangedSides
}

// settleAgainst ends the disputes of a remover that the user removes. It returns the members that were barred.
func (c *Cluster) settleAgainst(remover identity.ID) (barred []identity.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, d := range c.removalStatus().Disputes {
		if d.Theirs.By == remover {
			barred = append(barred, d.Theirs.ID)
		}
	}
	c.history.Disputes = c.history.Disputes.settled(remover)
	return barred
}

// MembersApart returns the names of the members that have a right to this node's token, but are on another side.
func (c *Cluster) MembersApart() []string {
	r := c.rights()
	isApart := func(m *Member, k *peerState, _ bool) bool { return k.isApart && r.has(m.ID) }
	return sortedNames(c.others(isApart))
}

// IsOnThisSide reports whether a key is this node's, or has a right to its token.
func (c *Cluster) IsOnThisSide(id identity.ID) bool { return id == c.self || c.rights().has(id) }

// noteOtherToken is called for a peer whose token no record relates to this node's. If both have the same number, the
// peer is in another team now, or has followed a concurrent removal that left no record.
func (c *Cluster) noteOtherToken(peer identity.ID, number uint64) {
	_, own := c.config.Folder.Token()
	c.mu.Lock()
	k := c.known[peer]
	isRival := own > 0 && number == own
	if k == nil || k.hasRivalToken == isRival {
		c.mu.Unlock()
		return
	}
	k.hasRivalToken = isRival
	c.unlockAndNotify()
}

// Rivals returns the names of the members whose token differs from this node's, but has the same number. It omits
// those that ErrDiverged describes.
func (c *Cluster) Rivals() (names []string) {
	isRival := func(_ *Member, k *peerState, _ bool) bool {
		return k.hasRivalToken && !k.lastSeen.IsZero() && !c.isApart(k) && !c.removalStatus().IsBehind
	}
	for _, m := range c.others(isRival) {
		names = append(names, m.Name)
	}
	return names
}
