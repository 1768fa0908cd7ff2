package consensus

import (
	"math"
	"slices"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// A Result is the ensemble prediction for one row.
type Result struct {
	vote.Result
	Row          int
	Counted      int         // the number of votes cast
	VoterWeights []float64   // each voter's share of the prediction, by its index in Round.Voters; they add up to 1
	Anyone       vote.Result // the prediction without self weight
	IsExact      bool        // a custom model voted alone, so the probabilities are its own, with all digits
	Gaps         []string    // missing features because of which Margin does not hold, so that there is no interval
	Doubt        Doubt       // why the prediction is not clear
}

// Count weighs the votes for one row, and combines them. It has no side effect.
func (r *Round) Count(row int) Result { return r.count(row, r.Ballots(row)) }

// count is Count with the row's ballots. The result does not refer to them.
func (r *Round) count(row int, ballots []vote.Ballot) Result {
	combiner := r.combiner
	if combiner.Labels == 0 && len(ballots) < len(r.Voters) {
		combiner.Formula = combiner.Without(r.silentWeight(row), ballots)
	}
	result := Result{Row: row, Counted: len(ballots), Anyone: combiner.Neutral(ballots)}
	result.Result = combiner.Personal(ballots, result.Anyone)
	result.IsExact = vote.IsSoleCustom(ballots) && !ballots[0].LabelOnly && r.Options.Method != api.Majority
	if result.IsExact {
		copy(result.Shares, ballots[0].Probabilities) // normalising has changed the last digits
	}
	result.Result = r.Thresholds.Apply(ballots, result.Result)
	result.Anyone = r.Thresholds.Apply(ballots, result.Anyone)
	result.VoterWeights = r.ByVoter(row, result.Weights)
	result.Gaps = assessment{r, &result}.unmeasuredGaps()
	result.Doubt = assessment{r, &result}.doubt()
	return result
}

// silentWeight returns the weight that a row lacks because members have failed, or were not asked. An abstention does not
// count, since the validation had those too.
func (r *Round) silentWeight(row int) (total float64) {
	for i := range r.Voters {
		if v := &r.Voters[i]; v.CanVote() && !api.Responded(v.Outcome, v.Down) {
			total += r.weighed(row, i, vote.Ballot{}).Weight
		}
	}
	return total
}

// CountAll counts each row.
func (r *Round) CountAll() []Result {
	results := make([]Result, r.Rows.Len())
	buffer := make([]vote.Ballot, len(r.Voters))
	for row := range results {
		results[row] = r.count(row, r.ballotsIn(buffer, row))
	}
	return results
}

// ByVoter spreads the weights of a row's ballots over all voters. One that did not vote gets 0.
func (r *Round) ByVoter(row int, weights []float64) []float64 {
	spread := make([]float64, len(r.Voters))
	for i := range r.Voters {
		if r.Voters[i].Voted(row) {
			spread[i] = weights[0]
			weights = weights[1:]
		}
	}
	return spread
}

// IsClear reports whether the prediction is confident. Every "clear" in a reply comes from here.
func (result *Result) IsClear() bool { return result.Doubt.Cause == NoDoubt }

// Confidence returns the share of the winning label or, in regression, the voters' agreement. It is from 0 to 1.
func (result *Result) Confidence() float64 {
	switch {
	case result.Counted == 0:
		return 0
	case len(result.Shares) == 0:
		return result.Agreement
	}
	return result.Shares[result.Label]
}

// DiffersForAnyone reports whether the self weight changes the label, or the number by over half its margin of error.
func (result *Result) DiffersForAnyone() bool {
	isClose := math.Abs(result.Number-result.Anyone.Number) <= result.Margin/2
	return result.Label != result.Anyone.Label || !isClose
}

// Interval returns the 90% prediction interval of a result in regression, or nil if it is unknown.
func (r *Round) Interval(result Result) []float64 {
	if result.Gaps != nil {
		return nil
	}
	var team ml.NumberCard
	for _, v := range r.Voters {
		if v.Outcome != api.OK || v.Number == nil || !v.Number.KnowsSign() {
			continue
		}
		team.NonNegative = v.Number.IsNonNegative()
		if !team.NonNegative {
			break
		}
	}
	return Interval(result.Number, result.Margin, 0, &team)
}

// Interval returns the 90% prediction interval around number, or nil if the margin is unknown (0). The lower end stops at 0
// if neither number nor a training target is negative.
func Interval(number, margin, extraMargin float64, targetRange *ml.NumberCard) []float64 {
	if margin == 0 {
		return nil
	}
	low := number - margin - extraMargin
	if number >= 0 {
		low = targetRange.Clamp(low)
	}
	return []float64{low, number + margin + extraMargin}
}

// Ballots returns the votes on a row, with their weights.
func (r *Round) Ballots(row int) []vote.Ballot {
	return r.ballotsIn(make([]vote.Ballot, len(r.Voters)), row)
}

// ballotsIn is like Ballots, but overwrites buffer.
func (r *Round) ballotsIn(buffer []vote.Ballot, row int) []vote.Ballot {
	ballots := buffer[:0]
	for i := range r.Voters {
		if v := &r.Voters[i]; v.Voted(row) {
			ballots = append(ballots, r.weighed(row, i, v.Ballots[row]))
		}
	}
	weight.ShareAmongCopies(ballots)
	return ballots
}

// Votes returns each voter's unweighted ballot for a row. A voter that did not vote gets an abstention.
func (r *Round) Votes(row int) []vote.Ballot {
	votes := slices.Repeat([]vote.Ballot{{Abstain: "it did not vote"}}, len(r.Voters))
	for i := range r.Voters {
		if v := &r.Voters[i]; v.Voted(row) {
			votes[i] = v.Ballots[row]
		}
	}
	return votes
}

// weighed returns b with its weight for a row, computed by weight.Weigh. voter is an index into r.Voters.
func (r *Round) weighed(row, voter int, b vote.Ballot) vote.Ballot {
	f := r.Voters[voter].Factors
	if r.Locations != nil {
		f.Similarity = r.Locations[row].Weights[voter]
	}
	if voter == 0 {
		f.OwnRowScore = r.ownRowScore(row)
	}
	if voter == 0 && r.Locations != nil {
		f.Foreignness = r.Locations[row].Foreignness()
	}
	return weight.Weigh(r.Options.Method, b, f)
}

// ownRowScore returns how much a row resembles this node's training data, from 0 to 1. The higher it is, the more extra
// weight this node's own vote gets.
func (r *Round) ownRowScore(row int) float64 {
	switch {
	case !r.combiner.IsPersonal():
		return 0
	case r.Options.For == api.ForMe:
		return 1
	}
	return r.View.OwnValidation.Fading.OwnRowScore(r.Locations[row]) * r.View.Similarity().Within(r.Rows, row)
}

// decided reports whether the votes that are pending, or were skipped, cannot change the winning label of a row.
func (r *Round) decided(row int) bool {
	if len(r.View.Labels) == 0 || r.Thresholds != nil {
		return false
	}
	pending, mayHaveThreshold := 0.0, false
	for i, v := range r.Voters {
		if v.Outcome != "" && !v.Skipped {
			continue
		}
		mayShareSelfWeight := i == 0 || v.TableID != 0 && v.TableID == r.View.Self.TableID
		if mayShareSelfWeight && r.ownRowScore(row)*r.View.OwnValidation.SelfWeight > 0 {
			return false
		}
		pending += r.weighed(row, i, vote.Ballot{}).Weight
		mayHaveThreshold = mayHaveThreshold || v.CanVote() && !v.IsBuiltIn()
	}
	combine := func(ballots []vote.Ballot) vote.Result {
		return r.combiner.Personal(ballots, r.combiner.Neutral(ballots))
	}
	ballots := r.Ballots(row)
	result := combine(ballots)
	isOneVoteEach := r.Options.Method == api.Majority && !r.View.IsFixed()
	if isOneVoteEach || result.Label < 0 {
		return result.Decided(pending)
	}
	for l := range r.View.Labels { // try the worst case: all pending voters choose the same label
		all := vote.Ballot{Label: l, Probabilities: make([]float64, len(r.View.Labels)), Weight: pending, ByThreshold: mayHaveThreshold}
		all.Probabilities[l] = 1
		if then := combine(append(slices.Clip(ballots), all)); then.Label != result.Label || then.Tie {
			return false
		}
	}
	return true
}
