package membership

import (
	"cmp"
	"maps"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// A removal hands the next token only to keys with a right to the current one. State.Rights decides that from this
// node's own evidence. Before a removal, the online members are asked for theirs.

// Rights say who has a right to a token. A key that is in neither field is unknown.
type Rights struct {
	Entitled  Names         `json:"entitled"`
	LockedOut []identity.ID `json:"locked_out"`
}

// Lenders has the tag that each lender of a model has signed in its newest manifest.
type Lenders = map[identity.ID]Tag

// Rights decides which other members have a right to the current token. A member has one if the last removal lists
// it, or if it has proved the token itself: in a handshake, or in a signed manifest. A former member without one is
// locked out, and so is one that a Dispute bars. A teammate's unsigned offer counts only in a team without signed
// removals.
func (s State) Rights(lenders Lenders) Rights {
	tokenID := ledger.IDOf(s.Token)
	tag := s.Tag()
	h := s.history()
	hasSignedRemovals := len(h.Chain) > 0 || s.lastSigned() > 0

	entitled := Names{}
	for id, name := range h.Chain.Head().Stays { // these may have been offline since before this node joined
		if !h.Departures.IsGone(id) {
			entitled[id] = Printable(name)
		}
	}
	former := slices.Clone(s.Removed)
	for id, m := range s.Members {
		hasProved := m.Proved == tokenID || lenders[id] == tag
		isUnchallenged := !hasSignedRemovals && !m.MissedToken
		switch {
		case h.Chain.Head().Lists(id), hasProved, isUnchallenged:
			entitled[id] = m.Name
		case !m.NeverMet, lenders[id] != "":
			former = append(former, id)
		}
	}
	for _, d := range h.Disputes.open() {
		delete(entitled, d.Theirs.ID)
		former = append(former, d.Theirs.ID)
	}
	delete(entitled, s.Self)
	return Rights{Entitled: entitled, LockedOut: slices.DeleteFunc(former, entitled.Has)}
}

// MetByOthers returns the further keys that a removal can keep, given the Rights that teammates have reported. Any of
// them may lie, so a key does not count if this node or one of them knows it as locked out, and a reply does not count
// if it would overfill the team.
func (s State) MetByOthers(lenders Lenders, replies []Rights) Names {
	own := s.Rights(lenders)
	records := s.Records()
	lockedOut := Set{}
	for _, r := range slices.Concat(replies, []Rights{own}) {
		for _, id := range r.LockedOut {
			lockedOut[id] = true
		}
	}
	isNoNews := func(id identity.ID, _ string) bool {
		parsed, err := identity.ParseID(string(id))
		isValid := err == nil && len(parsed) == len(s.Self)
		isFormer := lockedOut[id] || records.Chain.Mentions(id) || records.Departures.IsGone(id)
		return !isValid || isFormer || id == s.Self || own.Entitled.Has(id)
	}
	var claims []Names
	for _, r := range replies {
		claim := maps.Clone(r.Entitled)
		maps.DeleteFunc(claim, isNoNews)
		claims = append(claims, claim)
	}
	// The shortest come first, so that a long one cannot crowd them out.
	slices.SortFunc(claims, func(a, b Names) int { return cmp.Compare(len(a), len(b)) })

	met := Names{}
	for _, claim := range claims {
		maps.DeleteFunc(claim, func(id identity.ID, _ string) bool { return met.Has(id) })
		if len(own.Entitled)+len(met)+len(claim) > MaxMembers {
			continue
		}
		for id, name := range claim {
			met[id] = cmp.Or(shortName(Printable(name)), id.Short())
		}
	}
	return met
}
