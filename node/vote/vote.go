// Package vote has ballots, and the plain ways to count them. It knows no network and no clock: the same
// ballots always give the same result, whatever their order.
package vote

import "slices"

// A Ballot is what one member says about one row. Ballots with a reason to abstain are not for counting.
type Ballot struct {
	Label         int       // index in the labels of the cluster
	Probabilities []float64 // of each label; they add up to 1
	Unseen        []int     // labels that this member has never seen

	Number float64 // instead of a label
	Off    float64 // how far the number is off at most, in 9 of 10 cases; 0 if that is not known
	Usual  float64 // the same for all its numbers together, if Off grows with the number
	Beyond float64 // how much further, because the row lies outside all that the member has learnt from

	Weight float64 // of this member among all that were asked; ignored by Majority
	Unread float64 // which part of what its model needs was not in the row
	Blind  float64 // which part of its lead is lost, if no row of the question has a column that its model relies on
	Table  int     // the same for members that have learnt from the same rows; 0: nobody else has them
	Pool   int     // the same for those of them whose held-out votes count; likewise
	Mine   float64 // only of the node that is asked: how far the row counts as one of its own, from 0 to 1
	Coded  bool    // its labels seem to be other codes for those of the node that is asked

	Abstain   string // why the member does not vote; else empty
	Origin    Origin // what the vote can prove
	Twins     bool   // as in ml.Prediction
	LabelOnly bool   // the member gave no probabilities
}

// Cast returns the votes that don't abstain.
func Cast(votes []Ballot) []Ballot {
	return slices.DeleteFunc(slices.Clone(votes), func(b Ballot) bool { return b.Abstain != "" })
}

// A Result is the joint answer for one row.
type Result struct {
	Label     int       // -1 if there are no ballots
	Shares    []float64 // of each label: its part of the votes, or its joint probability
	Tie       bool      // another label has just as much
	Unanimous bool      // every member voted for Label
	Agreement float64   // which part of the members voted for Label, by weight or, for Majority, by heads
	Lead      float64   // over the next label: in votes, or in weight

	Number, Off float64 // as in Ballot
	Close       bool    // no two numbers are further apart than the usual error

	Weights []float64 // which part of the answer each ballot is; they add up to 1
	Own     float64   // which part of the answer is the own vote alone; the weights include it
}

// Scores this close are equal: the order in which they were added up makes small differences.
const rounding = 1e-9

// Majority gives each member one vote. Of labels with as many votes wins the one with the
// higher mean probability, and if that is the same, too, the first.
func Majority(ballots []Ballot, labels int) Result {
	votes, sums := make([]float64, labels), make([]float64, labels)
	for _, b := range ballots {
		votes[b.Label]++
		for l, p := range b.Probabilities {
			sums[l] += p
		}
	}
	best := -1
	for l := range votes {
		if best < 0 || votes[l] > votes[best] || votes[l] == votes[best] && sums[l] > sums[best]+rounding {
			best = l
		}
	}
	return result(ballots, slices.Repeat([]float64{1 / float64(len(ballots))}, len(ballots)), votes, best)
}

// Pool takes the weighted mean of the probabilities. Of equal labels wins the first.
func Pool(ballots []Ballot, labels int) Result {
	scores := make([]float64, labels)
	weights, total := Weights(ballots)
	for i, b := range ballots {
		for l, p := range b.Probabilities {
			scores[l] += total * weights[i] * p
		}
	}
	return Winner(ballots, weights, scores)
}

// Weights returns the share of each ballot, and the sum of their weights. If no ballot has a weight, all weigh 1.
func Weights(ballots []Ballot) (shares []float64, total float64) {
	for _, b := range ballots {
		total += b.Weight
	}
	if total == 0 {
		return slices.Repeat([]float64{1 / float64(len(ballots))}, len(ballots)), float64(len(ballots))
	}
	shares = make([]float64, len(ballots))
	for i, b := range ballots {
		shares[i] = b.Weight / total
	}
	return shares, total
}

// Winner describes the victory of the label with the highest score. The scores become the shares. weights are the
// shares of the ballots.
func Winner(ballots []Ballot, weights, scores []float64) Result {
	return result(ballots, weights, scores, -1)
}

// result is Winner. Of equal labels wins best, or the first if best is -1.
func result(ballots []Ballot, weights, scores []float64, best int) Result {
	if len(ballots) == 0 {
		return Result{Label: -1, Shares: scores}
	}
	for l := range scores {
		if best < 0 || scores[l] > scores[best]+rounding {
			best = l
		}
	}
	next, total := 0.0, 0.0
	for l, score := range scores {
		total += score
		if l != best {
			next = max(next, score)
		}
	}
	r := Result{Label: best, Shares: scores, Lead: max(0, scores[best]-next), Unanimous: true, Weights: weights}
	r.Tie = r.Lead <= rounding
	for i, b := range ballots {
		if b.Label == best {
			r.Agreement += weights[i]
		}
		r.Unanimous = r.Unanimous && b.Label == best
	}
	for l := range scores {
		scores[l] /= total
	}
	return r
}

// Decided reports whether the members that are still out cannot change the label. For Majority,
// out is how many they are, for Pool, the sum of their weights.
func (r Result) Decided(out float64) bool {
	return r.Label >= 0 && r.Lead > out+rounding
}
