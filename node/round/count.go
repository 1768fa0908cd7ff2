package round

import (
	"cmp"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/api"
	"caucus/node/vote"
)

// A tally is the joint answer for one row.
type tally struct {
	vote.Result
	anyone  vote.Result // the same without the own part
	counted int         // votes
	weights []float64   // how much each voter counted; they add up to 1
}

// count counts the votes for one row.
func (r *Round) count(row int) tally {
	ballots, weights := r.ballots(row)
	t := tally{anyone: r.forAnyone(ballots), counted: len(ballots), weights: weights}
	t.Result = r.forMe(t.anyone, ballots)
	if t.counted > 0 {
		floats.Scale((1-t.Own)/floats.Sum(weights), weights)
		weights[0] += t.Own
	}
	return t
}

// ballots returns the votes on a row, and the weight of each voter: 0 if it has not voted.
func (r *Round) ballots(row int) (ballots []vote.Ballot, weights []float64) {
	ballots, weights = make([]vote.Ballot, 0, len(r.voters)), make([]float64, len(r.voters))
	for i := range r.voters {
		if v := &r.voters[i]; v.voted(row) {
			b := v.ballots[row]
			if b.Weight = r.weight(row, i); i == 0 {
				b.Mine = r.mine(row)
			}
			ballots, weights[i] = append(ballots, b), b.Weight
		}
	}
	return ballots, weights
}

// weight weighs a vote on a row: how far the member is trusted, times how much it knows.
func (r *Round) weight(row, member int) float64 {
	switch r.options.Method {
	case api.Auto:
		return r.voters[member].Trust * r.knows[row][member]
	case api.Learnt:
		return r.voters[member].Trust
	}
	return 1
}

// countVotes makes one answer of the votes for a row.
func (r *Round) countVotes(ballots []vote.Ballot) vote.Result {
	return r.forMe(r.forAnyone(ballots), ballots)
}

// forAnyone is the answer that every node of the team gives.
func (r *Round) forAnyone(ballots []vote.Ballot) vote.Result {
	if len(r.Labels) == 0 {
		return r.jointNumber(ballots)
	}
	var result vote.Result
	switch r.options.Method {
	case api.Majority:
		return vote.Majority(ballots, len(r.Labels))
	case api.Soft:
		return vote.Pool(ballots, len(r.Labels))
	case api.Learnt:
		result = vote.Pool(ballots, len(r.Labels))
	default:
		result = vote.Joint(ballots, len(r.Labels))
	}
	if len(ballots) > 1 { // a single model is as sure as it should be
		result.Shares = vote.Sharpen(result.Shares, r.Trust.Power)
	}
	return result
}

// decided reports whether the missing votes cannot change the label of a single row.
func (r *Round) decided() bool {
	if r.Rows.Len() != 1 || r.voters[0].outcome == "" && r.mine(0)*r.Own.Part > 0 {
		return false
	}
	out := 0.0
	for i, v := range r.voters {
		if v.outcome == "" {
			out += r.weight(0, i)
		}
	}
	ballots, _ := r.ballots(0)
	result := r.countVotes(ballots)
	if len(r.Labels) == 0 || r.options.Method != api.Auto || result.Own == 0 && !result.Decided(out) {
		return result.Decided(out)
	}
	for l := range r.Labels { // all that are out may say the same other label
		all := vote.Ballot{Label: l, Probabilities: make([]float64, len(r.Labels)), Weight: out}
		all.Probabilities[l] = 1
		if r.countVotes(append(slices.Clip(ballots), all)).Label != result.Label {
			return false
		}
	}
	return true
}

// jointNumber makes one number of the ballots for a row.
func (r *Round) jointNumber(ballots []vote.Ballot) vote.Result {
	ballots = slices.Clone(ballots)
	for i := range ballots {
		if r.Trust.Off > 0 && len(ballots) > 1 { // measured on labelled rows
			ballots[i].Off = r.Trust.Off
		}
	}
	return vote.Numbers(ballots, r.width())
}

// width is as in vote.Numbers.
func (r *Round) width() (width float64) {
	for _, v := range r.voters {
		if v.Profile != nil && v.Number != nil {
			width = max(width, v.Number.Max-v.Number.Min)
		}
	}
	return width
}

// mine says how far a row counts as one of this node, from 0 to 1.
func (r *Round) mine(row int) float64 {
	switch o := &r.options; {
	case o.Method != api.Auto || o.For == api.ForAnyone || r.Own.Part == 0 && len(r.Labels) > 0:
		return 0
	case o.For == api.ForMe:
		return 1
	case r.Own.Swapped:
		return 0
	}
	return max(r.like[row], r.Own.Least) * r.Knows().Within(r.Rows, row)
}

// forMe lets the own vote count as much more as was measured on the own rows. If nobody said whose row it is, that
// fades where the team speaks for labels that this node has never seen.
func (r *Round) forMe(team vote.Result, ballots []vote.Ballot) vote.Result {
	own := slices.IndexFunc(ballots, func(b vote.Ballot) bool { return b.Mine > 0 })
	if own < 0 {
		return team
	}
	mine := ballots[own].Mine
	if r.options.For != api.ForMe {
		mine *= ballots[own].Known(team)
	}
	deserted := len(ballots) == 1 && r.Own.State == api.Measured && r.Own.Part < 0.9 // the spread is that of a team
	part := mine * r.Own.PartFor(ballots[own].Number, team.Number)
	if off := r.Own.Spread.At(team.Number + part*(ballots[own].Number-team.Number)); off > 0 && !deserted {
		team.Off = mine*off + (1-mine)*cmp.Or(team.Off, off)
	}
	return vote.Lean(team, ballots, own, part, r.width())
}
