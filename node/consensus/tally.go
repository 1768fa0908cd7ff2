package consensus

import (
	"slices"

	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// A tally is the ensemble prediction for one row.
type tally struct {
	vote.Result
	anyone  vote.Result // the ensemble's prediction without the extra weight of this node's own vote
	counted int         // number of votes cast
	weights []float64   // each voter's share of the prediction; they add up to 1
	exact   bool        // a custom model voted alone, so the probabilities are its own, with all digits
}

// MethodOf returns the method that counts a request's votes. Fixed weights leave a choice only between hard voting
// (api.Majority) and soft voting.
func MethodOf(v *team.View, o Options) string {
	isFixed := v.IsFixed() || len(o.Weights) > 0
	if isFixed && o.Method != api.Majority {
		return api.Soft
	}
	return o.Method
}

// setThresholds applies the request's threshold to this round, or says in a note why not.
func (r *Round) setThresholds() {
	var err error
	if r.thresholds, err = r.options.Threshold.For(r.Labels); err != nil {
		r.notes = append(r.notes, "threshold is ignored: "+err.Error())
	}
}

// excludes reports whether m is left out of the round, since its weight is 0. An evaluation still scores such a member.
func (r *Round) excludes(m *team.Member) bool { return m.IsExcluded() && !r.options.OutOfFold }

// expected returns the number of voters whose vote the prediction should have.
func (r *Round) expected() (n int) {
	for _, v := range r.voters {
		if !r.excludes(v.Member) {
			n++
		}
	}
	return n
}

// count weighs the votes for one row and combines them.
func (r *Round) count(row int) tally {
	ballots := r.ballots(row)
	t := tally{anyone: r.combiner.Neutral(ballots), counted: len(ballots), weights: make([]float64, len(r.voters))}
	t.Result = r.combiner.Personal(ballots, t.anyone)
	t.exact = vote.IsSoleCustom(ballots) && !ballots[0].LabelOnly && r.options.Method != api.Majority
	if t.exact {
		copy(t.Shares, ballots[0].Probabilities) // normalising has changed the last digits
	}
	t.Result = r.thresholds.Apply(ballots, t.Result)
	t.anyone = r.thresholds.Apply(ballots, t.anyone)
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
	weight.ShareAmongCopies(ballots)
	return ballots
}

// Votes returns each voter's unweighted ballot for a row. A voter that did not vote gets an abstention.
func (r *Round) Votes(row int) []vote.Ballot {
	votes := slices.Repeat([]vote.Ballot{{Abstain: "it did not vote"}}, len(r.voters))
	for i := range r.voters {
		if v := &r.voters[i]; v.voted(row) {
			votes[i] = v.ballots[row]
		}
	}
	return votes
}

// weighed returns b with its weight for a row, computed by weight.Weigh. voter is an index into r.voters.
func (r *Round) weighed(row, voter int, b vote.Ballot) vote.Ballot {
	f := r.voters[voter].Factors
	if r.locations != nil {
		f.Similarity = r.locations[row].Weights[voter]
	}
	if voter == 0 {
		f.OwnRowScore = r.ownRowScore(row)
	}
	if voter == 0 && r.locations != nil {
		f.Foreignness = r.locations[row].Foreignness()
	}
	return weight.Weigh(r.options.Method, b, f)
}

// ownRowScore returns how much a row resembles this node's training data, from 0 to 1. The higher it is, the more extra
// weight this node's own vote gets.
func (r *Round) ownRowScore(row int) float64 {
	switch {
	case !r.combiner.IsPersonal():
		return 0
	case r.options.For == api.ForMe:
		return 1
	}
	return r.OwnValidation.Fading.OwnRowScore(r.locations[row]) * r.Similarity().Within(r.Rows, row)
}

func (r *Round) countVotes(ballots []vote.Ballot) vote.Result {
	return r.combiner.Personal(ballots, r.combiner.Neutral(ballots))
}

// decided reports whether the votes that are pending, or were skipped, cannot change the winning label of a row.
func (r *Round) decided(row int) bool {
	if len(r.Labels) == 0 || r.thresholds != nil {
		return false
	}
	pending, mayHaveThreshold := 0.0, false
	for i, v := range r.voters {
		if v.outcome != "" && !v.skipped {
			continue
		}
		mayShareSelfWeight := i == 0 || v.TableID != 0 && v.TableID == r.Self.TableID
		if mayShareSelfWeight && r.ownRowScore(row)*r.OwnValidation.SelfWeight > 0 {
			return false
		}
		pending += r.weighed(row, i, vote.Ballot{}).Weight
		mayHaveThreshold = mayHaveThreshold || v.CanVote() && !v.IsBuiltIn()
	}
	ballots := r.ballots(row)
	result := r.countVotes(ballots)
	isOneVoteEach := r.options.Method == api.Majority && !r.IsFixed()
	if isOneVoteEach || result.Label < 0 {
		return result.Decided(pending)
	}
	for l := range r.Labels { // try the worst case: all pending voters choose the same label
		all := vote.Ballot{Label: l, Probabilities: make([]float64, len(r.Labels)), Weight: pending, ByThreshold: mayHaveThreshold}
		all.Probabilities[l] = 1
		if then := r.countVotes(append(slices.Clip(ballots), all)); then.Label != result.Label || then.Tie {
			return false
		}
	}
	return true
}
