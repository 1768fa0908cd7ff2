package validation

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/api"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// weights builds the reply of GET /weights: each voter's weight, and its score on the labelled rows.
func (r *Result) weights() api.Weights {
	rows := r.labelled()
	labelled := r.validationSet(vote.Rank, rows, 1, r.equalFactors())
	out := api.Weights{Labels: len(labelled), Method: api.Auto, Reason: r.Learned.Reason, Power: r.Learned.Power}
	out.Off = r.Learned.Margin
	out.Noted = api.NewNoted(r.auditFigures())
	if r.Learned.Best != "" {
		out.Method = api.Learnt
	}
	counts := r.meanShares("", "")
	for j, m := range r.View.Voters {
		w := score(labelled, j)
		w.Node = string(m.ID)
		w.Name = m.Name
		if counts != nil {
			w.Counts = counts[j]
		}
		for _, row := range rows {
			if r.isUsable(vote.UpperBound, row, j) {
				w.AtMost = addToBound(w.AtMost, row, j)
			}
		}
		out.Members = append(out.Members, w)
	}
	return out
}

// meanShares returns each voter's mean share of the ensemble prediction on this node's rows, or else on its teammates'
// labelled rows. It returns nil without rows. An empty method or audience (--for) selects the default.
func (r *Result) meanShares(method, audience string) []float64 {
	rows := r.ownRows()
	if len(rows) == 0 {
		rows = r.PeerLabelled
		audience = api.ForAnyone
	}
	c := r.newCombiner(method, audience)
	factors := r.factors(r.Learned)
	shares := make([]float64, len(r.View.Voters))
	for _, row := range rows {
		addShares(shares, c, r.liveVotes(row, c.Method, factors))
	}
	return normalized(shares)
}

// liveVotes returns the weighted votes that /consensus would count on a row. Leakage does not matter there, so every
// vote counts. A member that was not asked gets a copy of the first vote, since its weight hardly depends on what it
// predicts.
func (r *Result) liveVotes(row Row, method string, factors []weight.Factors) []vote.Ballot {
	first := slices.IndexFunc(row.Votes, func(b vote.Ballot) bool { return b.Abstain == "" })
	if first < 0 {
		return row.Votes
	}
	standIn := row.Votes[first]
	row.Votes = slices.Clone(row.Votes)
	for j, m := range r.View.Voters {
		b := &row.Votes[j]
		isUnasked := b.Abstain == NoVote.Abstain || b.Abstain != "" && b.Origin.MayBeTrainingRow()
		isUnasked = isUnasked || m.HasOtherColumns && row.TableRow >= 0 // a request has its columns, unlike this node's table
		if isUnasked && m.CanVote() && !m.IsDown() {
			*b = vote.Ballot{Label: standIn.Label, Probabilities: standIn.Probabilities, Number: standIn.Number}
			b.TableID = m.TableID
			b.PoolID = m.PoolID
		}
	}
	return weighed(row, method, factors, func(j int) bool { return row.Votes[j].Abstain == "" })
}

// addShares adds each vote's share of the ensemble prediction to sums.
func addShares(sums []float64, c weight.Combiner, votes []vote.Ballot) {
	shares := c.Combine(votes).Weights
	for j, b := range votes {
		if b.Abstain == "" {
			sums[j] += shares[0]
			shares = shares[1:]
		}
	}
}

// normalized scales shares to a sum of 1 and rounds them to six decimals. It returns nil if their sum is 0.
func normalized(shares []float64) (out []float64) {
	for j, sum := 0, floats.Sum(shares); j < len(shares) && sum > 0; j++ {
		out = append(out, math.Round(shares[j]/sum*1e6)/1e6)
	}
	return out
}
