package consensus

import (
	"slices"

	"caucus/node/api"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// A tally is the joint answer for one row.
type tally struct {
	vote.Result
	anyone  vote.Result // the same without the own part
	counted int         // votes
	weights []float64   // which part of the answer each voter is; they add up to 1
}

// count counts the votes for one row.
func (r *Round) count(row int) tally {
	ballots := r.ballots(row)
	t := tally{anyone: r.counting.Anyone(ballots), counted: len(ballots), weights: make([]float64, len(r.voters))}
	t.Result = r.counting.Personal(ballots, t.anyone)
	next := 0
	for i := range r.voters {
		if r.voters[i].voted(row) {
			t.weights[i] = t.Weights[next]
			next++
		}
	}
	return t
}

// ballots returns the votes on a row, with their weights.
func (r *Round) ballots(row int) []vote.Ballot {
	ballots := make([]vote.Ballot, 0, len(r.voters))
	for i := range r.voters {
		if v := &r.voters[i]; v.voted(row) {
			ballots = append(ballots, r.weighed(row, i, v.ballots[row]))
		}
	}
	return ballots
}

// Votes returns the vote of each voter on a row, without a weight. Who has none abstains.
func (r *Round) Votes(row int) []vote.Ballot {
	votes := slices.Repeat([]vote.Ballot{{Abstain: "it did not vote"}}, len(r.voters))
	for i := range r.voters {
		if v := &r.voters[i]; v.voted(row) {
			votes[i] = v.ballots[row]
		}
	}
	return votes
}

// weighed returns the vote of the voter in some place with all that says how much it counts.
func (r *Round) weighed(row, voter int, b vote.Ballot) vote.Ballot {
	f := r.voters[voter].Factors
	if r.places != nil {
		f.Knows = r.places[row].Weights[voter]
	}
	if voter == 0 {
		f.Mine = r.mine(row)
	}
	return weight.Weigh(r.options.Method, b, f)
}

// mine says how far a row counts as one of this node, from 0 to 1.
func (r *Round) mine(row int) float64 {
	switch {
	case !r.counting.IsPersonal():
		return 0
	case r.options.For == api.ForMe:
		return 1
	}
	return r.places[row].Like * r.Knows().Within(r.Rows, row)
}

// countVotes makes one answer of the votes for a row.
func (r *Round) countVotes(ballots []vote.Ballot) vote.Result {
	return r.counting.Personal(ballots, r.counting.Anyone(ballots))
}

// decided reports whether the missing votes cannot change the label of a single row.
func (r *Round) decided() bool {
	if r.Rows.Len() != 1 || len(r.Labels) == 0 {
		return false
	}
	out := 0.0
	for i, v := range r.voters {
		if v.outcome != "" {
			continue
		}
		if isOwnSide := i == 0 || v.Pool != 0 && v.Pool == r.Self.Pool; isOwnSide && r.mine(0)*r.Own.Part > 0 {
			return false
		}
		out += r.weighed(0, i, vote.Ballot{}).Weight
	}
	ballots := r.ballots(0)
	result := r.countVotes(ballots)
	if r.options.Method != api.Auto || result.Label < 0 {
		return result.Decided(out)
	}
	for l := range r.Labels { // all that are out may say the same other label
		all := vote.Ballot{Label: l, Probabilities: make([]float64, len(r.Labels)), Weight: out}
		all.Probabilities[l] = 1
		if then := r.countVotes(append(slices.Clip(ballots), all)); then.Label != result.Label || then.Tie {
			return false
		}
	}
	return true
}
