package ledger

import (
	"maps"
	"slices"

	"caucus/cluster/identity"
)

// A Verdict says what a node does about a peer's chain.
type Verdict int

// The verdicts.
const (
	Unrelated Verdict = iota // the chains have no token in common
	Same                     // they end with the same token
	Keep                     // the peer has to follow this node
	Follow                   // their chain includes all of this node's removals
	Yield                    // their chain has locked out the authors of this node's branch, which is therefore void
	Merge                    // both have removals that count, so the team needs a fresh token
	Split                    // each has locked out the author of the other
)

// A Fork has two chains, cut at their last common token.
type Fork struct {
	Common, Ours, Theirs Chain
}

// Compare judges a peer's chain. token is this node's, and matters only if its own chain is empty.
func Compare(ours Chain, token TokenID, theirs Chain) (Verdict, Fork) {
	if !theirs.IsValid() {
		return Unrelated, Fork{}
	}
	ourTokens := ours.Tokens()
	if len(ours) == 0 {
		ourTokens = []TokenID{token}
	}
	theirTokens := theirs.Tokens()
	for i, common := range slices.Backward(ourTokens) {
		if j := slices.Index(theirTokens, common); j >= 0 {
			fork := Fork{Common: ours[:i], Ours: ours[i:], Theirs: theirs[j:]}
			return fork.verdict(), fork
		}
	}
	return Unrelated, Fork{}
}

func (f Fork) verdict() Verdict {
	weInclude := f.Ours.includes(f.Theirs)
	theyInclude := f.Theirs.includes(f.Ours)
	switch {
	case len(f.Ours)+len(f.Theirs) == 0:
		return Same
	case weInclude && theyInclude && f.Theirs.Head().Token < f.Ours.Head().Token: // two merges of the same removals
		return Follow
	case weInclude:
		return Keep
	case theyInclude:
		return Follow
	}
	counted := f.Counted()
	switch {
	case f.isSplit(), f.origin().isSplit():
		return Split
	case len(counted.Theirs) == 0:
		return Keep
	case len(counted.Ours) == 0:
		return Yield
	}
	return Merge
}

// isSplit reports whether each branch ends with a rotation that does not count for the other.
func (f Fork) isSplit() bool {
	counted := f.Counted()
	return len(counted.Ours) < len(f.Ours) && len(counted.Theirs) < len(f.Theirs)
}

// origin cuts each branch where it locks out the first author of the other, who sees no more of it. If that is a
// split, no later removal ends it: the sides would disagree, and members would be taken from the side of their choice.
func (f Fork) origin() Fork {
	return Fork{Ours: f.Ours.untilLockout(f.Theirs[0].Author), Theirs: f.Theirs.untilLockout(f.Ours[0].Author)}
}

// untilLockout cuts a chain after the first rotation that does not list a key.
func (c Chain) untilLockout(id identity.ID) Chain {
	for i, r := range c {
		if !r.Lists(id) {
			return c[:i+1]
		}
	}
	return c
}

// includes reports whether a branch has merged all removals of the other, by an author whom the other lists.
func (c Chain) includes(other Chain) bool {
	removals := other.removals()
	return len(other) == 0 || slices.ContainsFunc(c, func(r Rotation) bool {
		isMissing := func(token TokenID) bool { return !slices.Contains(r.Covers, token) }
		return other.Head().Lists(r.Author) && !slices.ContainsFunc(removals, isMissing)
	})
}

// Counted cuts each branch after its last rotation that counts for the other branch.
func (f Fork) Counted() Fork {
	return Fork{Common: f.Common, Ours: f.Ours.countedBy(f.Theirs), Theirs: f.Theirs.countedBy(f.Ours)}
}

// countedBy counts the rotations of keys that the other branch keeps, and not of those that it removes. Any other key
// counts only after a rotation that does, since a removed member can use its old token under a new key.
func (c Chain) countedBy(other Chain) (counted Chain) {
	counts := false
	for i, r := range c {
		if other.keeps(r.Author) {
			counts = true
		} else if other.Removes(r.Author) {
			counts = false
		}
		if counts {
			counted = c[:i+1]
		}
	}
	return counted
}

// Followed returns the chain of a node that takes their branch.
func (f Fork) Followed() Chain { return slices.Concat(f.Common, f.Theirs).Trimmed() }

// Merged returns the terms of a rotation that ends the fork. Only the keys on both lists stay.
func (f Fork) Merged() Terms {
	counted := f.Counted()
	stays := maps.Clone(counted.Ours.Head().Stays)
	maps.DeleteFunc(stays, func(id identity.ID, _ string) bool { return !counted.Theirs.Head().Lists(id) })
	var removed []identity.ID
	for _, r := range slices.Concat(counted.Ours, counted.Theirs) {
		removed = append(removed, r.Removed...)
	}
	return Terms{
		Number:  max(f.Ours.Head().Number, f.Theirs.Head().Number) + 1,
		Stays:   stays,
		Removed: newest(removed, MaxListed),
		Covers:  newest(slices.Concat(f.Common.removals(), f.Ours.removals(), f.Theirs.removals()), MaxListed),
	}
}
