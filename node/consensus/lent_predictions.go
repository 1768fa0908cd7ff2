package consensus

import (
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// A Lookup is the result of searching a member's lent predictions (team.LentPredictions) for the asked rows.
type Lookup struct {
	NotLent   int    // number of rows that are not found
	ByID      bool   // rows were also matched by id
	OnlyByID  int    // number of rows that are found by their id, but not by their cells
	OtherRows bool   // its predictions for the asked ids belong to another table
	Differing string // the column that keeps rows from being found, if known
}

// fallBackToLiveModel handles a member that has lent stored predictions instead of a model. If they don't cover all
// rows and the member's node can be asked, it returns the member set up to ask that node.
func (r *Round) fallBackToLiveModel(m *team.Member, rows []ml.Row) (_ *team.Member, found Lookup) {
	byCells := m.Model.(team.LentPredictions)
	matched := m
	canAskNode := !r.Options.Here && !m.HasOtherFeatures && m.VotingWith(nil).CanVote()
	// An edited row keeps its id. So ids are not used for made-up variants, nor for a single row that the member can predict.
	prefersLive := r.Options.Live || !r.IsBulk()
	if !r.Options.Internal && (!prefersLive || !canAskNode) {
		matched, found.OtherRows = m.MatchedByID(rows, r.ids(), r.View.Self.Profile)
	}
	answers := matched.Model.(team.LentPredictions)
	found.ByID = matched != m
	found.NotLent = answers.CountUnknown(rows)
	if found.NotLent > 0 && canAskNode {
		return m.VotingWith(nil), Lookup{}
	}
	if found.ByID {
		found.OnlyByID = byCells.CountUnknown(rows) - found.NotLent
	}
	if found.NotLent > 0 && r.IsBulk() {
		if column := answers.DifferingColumn(rows); r.MayName(column) {
			found.Differing = column
		}
	}
	return matched, found
}

// IsBulk reports whether the user has asked about many rows.
func (r *Round) IsBulk() bool { return r.Rows.IsBulk() && !r.Options.Internal }

// HasIDs reports whether the rows can be matched by id.
func (r *Round) HasIDs() bool { return r.ids() != nil }

// WithoutLentPredictions returns the outcome for a member whose node cannot be asked, and whose stored predictions
// cover none of the rows.
func (r *Round) WithoutLentPredictions(m *team.Member, found Lookup) Voter {
	v := Voter{Member: m.VotingWith(nil), Outcome: api.Offline, Reason: "its lent predictions cover only other rows", Lookup: found}
	lacking := m.Lacking(r.Rows.Filled())
	i := slices.IndexFunc(lacking, m.Model.(team.LentPredictions).Needs)
	if i >= 0 && r.MayName(m.Columns[lacking[i]].Name) {
		v.Reason += fmt.Sprintf(", or matching them needs the column %.60s", m.Columns[lacking[i]].Name)
	}
	if m.Online {
		v.Outcome, v.Reason = api.NotAsked, "because "+v.Reason
	}
	return v
}
