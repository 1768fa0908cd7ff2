package validation

import (
	"math"
	"slices"

	"caucus/node/team"
	"caucus/node/vote"
)

// ignoresTimeOrder reports whether m has random folds, although a member has found this node's rows in time order. m may
// lack the columns that show it, or have a shuffled copy. The folds behind reported votes are unknown: see reportedCeilings.
func (e *Evidence) ignoresTimeOrder(m *team.Member) bool {
	if m.Profile == nil || m.Folds != team.FoldsReady || m.ConsecutiveFolds {
		return false
	}
	return slices.ContainsFunc(e.View.Voters, func(other *team.Member) bool {
		return other.CanVote() && other.HasOurFolds() && other.ConsecutiveFolds
	})
}

// capRandomFolds lowers each voter with random folds on this node's rows to the lowest weight among those with consecutive
// folds. With the default weight, a weak model would gain by ignoring the time order. New rows lift the cap.
func (r *Result) capRandomFolds(learned []float64, rows []Row) {
	lowest := math.Inf(1)
	for j, m := range r.View.Voters {
		if m.HasOurFolds() && m.ConsecutiveFolds && r.anyUsable(vote.RaiseWeight, rows, j) {
			lowest = min(lowest, learned[j])
		}
	}
	for j, m := range r.View.Voters {
		if r.credibility[j] == randomFolds && m.HasOurFolds() && !hasEnoughNewRows(rows, j) {
			learned[j] = min(learned[j], lowest)
		}
	}
}
