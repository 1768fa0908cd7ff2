package validation

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/cluster/identity"
	"caucus/node/scoring/audit"
	"caucus/node/vote"
)

// findCopies maps each copy of a model, including the first, to the first voter that has this model. Copies have the
// same table and type, and the same probabilities on all the rows that both have voted on.
func (e *Evidence) findCopies() map[identity.ID]identity.ID {
	var copyOf map[identity.ID]identity.ID
	rows := slices.Concat(e.Table, e.Centroids, e.Labelled, e.PeerLabelled, e.Test)
	for j, m := range e.View.Voters {
		for i, first := range e.View.Voters[:j] {
			isFirst := copyOf[first.ID] == "" || copyOf[first.ID] == first.ID
			if !isFirst || !m.MayBeCopyOf(first) || !voteAlike(rows, i, j) {
				continue
			}
			if copyOf == nil {
				copyOf = map[identity.ID]identity.ID{}
			}
			copyOf[first.ID] = first.ID
			copyOf[m.ID] = first.ID
			break
		}
	}
	return copyOf
}

// voteAlike reports whether two voters, i < j, have comparable votes on some rows, and all of these are equal.
func voteAlike(rows []Row, i, j int) bool {
	const tolerance = 1e-6 // other processors round differently
	compared := 0
	for k := range rows {
		a := &rows[k].Votes[i]
		b := &rows[k].Votes[j]
		isRefitted := i == 0 && a.Origin == vote.Centroid // this node predicts its centroids out of fold
		if a.Abstain != "" || b.Abstain != "" || a.Origin != b.Origin || isRefitted {
			continue
		}
		isSameNumber := math.Abs(a.Number-b.Number) <= tolerance*math.Abs(a.Number)
		if !isSameNumber || a.Label != b.Label || !floats.EqualApprox(a.Probabilities, b.Probabilities, tolerance) {
			return false
		}
		compared++
	}
	return compared > 0
}

func (r *Result) seats() audit.VoterShares {
	copies := map[identity.ID]float64{}
	for _, first := range r.copyOf {
		copies[first]++
	}
	seats := make(audit.VoterShares, len(r.View.Voters))
	for j, m := range r.View.Voters {
		if m.CanVote() {
			seats[j] = 1 / max(1, copies[r.copyOf[m.ID]])
		}
	}
	return seats
}
