// Package vote defines ballots, and counts them by hard or soft voting. Package weight computes their weights. The same
// ballots always give the same result, whatever their order.
package vote

import "slices"

// A Ballot is one member's prediction for one row. Remove abstentions before counting: see WithoutAbstentions.
type Ballot struct {
	Label         int       // index into the team's labels
	Probabilities []float64 // one for each label; they add up to 1
	Calibrated    []float64 // replaces Probabilities among several votes; may be nil: see ForPooling
	Unseen        []int     // indexes of the labels that the member was not trained on

	Number      float64 // the prediction in regression, as it counts among several votes: see Predicted
	Clipped     float64 // what clamping at 0 took from the prediction of a Custom model; 0 or negative
	Margin      float64 // half the width of the 90% prediction interval; 0 if unknown
	ExtraMargin float64 // added to the margin if the row is outside the member's training range

	Weight       float64 // relative weight, set by weight.Weigh; ignored by Majority
	MissingShare float64 // total feature importance of the row's missing or unreadable values, from 0 to 1
	MissingLoss  float64 // how much worse the model is without the columns that this row and most others lack: 0 to 1 (useless)
	TableID      int     // equal for members trained on the same table; 0 if no other member has it
	PoolID       int     // like TableID, but only for members whose out-of-fold predictions on that table are believed
	CopyID       int     // equal for copies of one model, which share one vote; 0 if there is no other
	OwnRowScore  float64 // how much the row resembles this node's training rows, from 0 to 1; 0 on teammates' ballots
	Foreignness  float64 // how far this node's density near the row falls short of its share of all rows, from 0 to 1

	Abstain   string // why the member does not vote; empty if it votes
	IsBusy    bool   // it abstains only because its model server is overloaded
	Origin    Origin // whether the member was trained on the row, which matters when its accuracy is measured
	Twins     bool   // the member has several training rows with these features: see ml.Prediction
	LabelOnly bool   // the member gave no probabilities

	LacksFeature bool // in validation: the row lacks a feature of this node's table that the member uses

	Custom      bool // the model is the user's, not a built-in one, so its output is reported unchanged
	ByThreshold bool // a tuned decision threshold chose Label, which is not the model's most probable class
}

// ForPooling returns the probabilities that count among several votes.
func (b *Ballot) ForPooling() []float64 {
	if b.Calibrated != nil {
		return b.Calibrated
	}
	return b.Probabilities
}

// Predicted returns the model's own prediction in regression.
func (b *Ballot) Predicted() float64 { return b.Number + b.Clipped }

// IsSoleCustom reports whether the only ballot is that of a Custom model. The result is then exactly that model's output.
func IsSoleCustom(ballots []Ballot) bool { return len(ballots) == 1 && ballots[0].Custom }

// Pooled returns the probabilities with which one of a row's ballots counts. Alone, a model gives its own.
func Pooled(ballots []Ballot, i int) []float64 {
	if len(ballots) == 1 {
		return ballots[i].Probabilities
	}
	return ballots[i].ForPooling()
}

// WithoutAbstentions returns a copy of votes with only the ballots that were cast.
func WithoutAbstentions(votes []Ballot) []Ballot {
	return slices.DeleteFunc(slices.Clone(votes), func(b Ballot) bool { return b.Abstain != "" })
}

// A Result is the ensemble prediction for one row.
type Result struct {
	Label     int       // -1 if there are no ballots
	Shares    []float64 // each label's share of the votes, or its ensemble probability
	Tie       bool      // another label has the same share
	Unanimous bool      // every member voted for Label
	Agreement float64   // share of the weight (for Majority, of the members) that voted for Label
	Lead      float64   // Label's lead over the runner-up, in votes or in weight

	ByThreshold bool // decision thresholds chose Label, although another class has a higher share

	Number, Margin float64 // in regression: the prediction, and half the width of its 90% interval
	Close          bool    // in regression: no two votes differ by more than the typical prediction error

	Weights    []float64 // each ballot's share of the prediction; they add up to 1
	Untrimmed  []float64 // in regression: the weights before the trimmed mean
	SelfWeight float64   // share of the prediction reserved for this node's vote; included in Weights
}

// Epsilon is the tolerance for equal scores, since floating-point sums depend on their order.
const Epsilon = 1e-9

// Majority is hard voting: one vote for each member. A tie goes to the higher mean probability, then to the first label.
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
		if best < 0 || votes[l] > votes[best] || votes[l] == votes[best] && sums[l] > sums[best]+Epsilon {
			best = l
		}
	}
	return result(ballots, slices.Repeat([]float64{1 / float64(len(ballots))}, len(ballots)), votes, best)
}

// WeightedMajority is scikit-learn's VotingClassifier(voting="hard"): each ballot gives its whole weight to its label.
func WeightedMajority(ballots []Ballot, labels int) Result {
	weights, _ := Weights(ballots)
	shares := make([]float64, labels)
	for i, b := range ballots {
		shares[b.Label] += weights[i]
	}
	return MostProbable(ballots, weights, shares)
}

// Soft is soft voting: it takes the weighted mean of the probabilities. A tie goes to the first label.
func Soft(ballots []Ballot, labels int) Result {
	scores := make([]float64, labels)
	weights, total := Weights(ballots)
	for i, b := range ballots {
		for l, p := range b.Probabilities {
			scores[l] += total * weights[i] * p
		}
	}
	return Winner(ballots, weights, scores)
}

// Weights returns the ballots' weights scaled to add up to 1, and their sum before scaling. If all are 0, each counts as 1.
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

// Winner returns the Result for the label with the highest score, unless decision thresholds overrule it. It normalises
// scores in place. weights must add up to 1.
func Winner(ballots []Ballot, weights, scores []float64) Result {
	r := result(ballots, weights, scores, TieBreaker(ballots))
	r.applyThresholds(ballots)
	return r
}

// MostProbable is Winner without decision thresholds. A tie goes to the first label.
func MostProbable(ballots []Ballot, weights, scores []float64) Result {
	return result(ballots, weights, scores, -1)
}

// result implements Winner. The parameter best is the index of the label that wins a tie, or -1 for the first tied label.
func result(ballots []Ballot, weights, scores []float64, best int) Result {
	if len(ballots) == 0 {
		return Result{Label: -1, Shares: scores}
	}
	for l := range scores {
		if best < 0 || scores[l] > scores[best]+Epsilon {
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
	r := Result{Label: best, Shares: scores, Lead: max(0, scores[best]-next), Weights: weights}
	r.Tie = r.Lead <= Epsilon
	r.setAgreement(ballots)
	for l := range scores {
		scores[l] /= total
	}
	return r
}

// setAgreement measures how far the ballots agree with r.Label.
func (r *Result) setAgreement(ballots []Ballot) {
	r.Agreement = 0
	r.Unanimous = true
	for i, b := range ballots {
		if b.Label == r.Label {
			r.Agreement += r.Weights[i]
		} else {
			r.Unanimous = false
		}
	}
}

// Decided reports whether the label is final, however the missing members vote. pending is their number for Majority, and
// their total weight for Soft without decision thresholds.
func (r Result) Decided(pending float64) bool {
	return r.Label >= 0 && r.Lead > pending+Epsilon
}
