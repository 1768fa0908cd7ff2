package membership

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// SignDeparture returns the record that this node leaves, or that it retires another member. key is this node's.
func (s State) SignDeparture(key *identity.Key, member identity.ID) ledger.Departure {
	return s.History.Departures.Sign(key, ledger.Status{Member: member, Team: s.Tag().Seal()})
}

// Departed stores the records that count, and forgets the members that have gone. If this node is among those, it
// signs that it is back. Effects.Save says whether any record was news.
type Departed struct {
	Records   []ledger.Departure
	Connected Set
	Key       *identity.Key // this node's
}

func (e Departed) apply(t *transition) {
	for _, d := range e.Records {
		next, isNews := t.History.Departures.With(d)
		if !isNews || !t.departureCounts(d) {
			continue
		}
		t.History.Departures = next
		t.effects.Save = true
		if !e.Connected[d.Member] && !d.IsBack {
			t.forget(d.Member)
		}
	}
	if all := t.History.Departures; t.effects.Save && all.IsGone(t.Self) {
		back := ledger.Status{Member: t.Self, Team: t.Tag().Seal(), IsBack: true}
		t.History.Departures, _ = all.With(all.Sign(e.Key, back))
	}
}

// departureCounts reports whether a record is of this team, and its author may sign it.
func (s State) departureCounts(d ledger.Departure) bool {
	if !s.HasSeal(d.Team) || slices.Contains(s.Removed, d.Author) {
		return false
	}
	if d.Author == d.Member {
		return true
	}
	return s.CheckMayRemove(d.Author) == nil && !d.IsBack
}

// Left makes this node forget its team. The caller gives it a new token.
type Left struct{}

func (Left) apply(t *transition) {
	clear(t.Members)
	t.Admin.Entry = nil
	t.forgetRecords()
	t.effects.ForgetAll = true
	t.effects.Save = true
}
