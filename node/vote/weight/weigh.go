// Package weight weighs each vote, and combines the votes into one prediction. It uses no network and no clock.
//
//	weight   = similarity x credit² x coverage x learned                      [Weigh]
//	ensemble = sharpened weighted mean of probabilities, or a trimmed mean    [Formula.Ensemble]
//	result   = self weight x this node's vote + (1 - self weight) x ensemble  [Formula.Personalize]
//
// The factors of a member's weight are:
//
//	similarity  5/6 its share of the team's training rows near this row, plus 1/6 its share of all training rows. Only the
//	            latter counts if no clusters of rows are published: [Space]
//	credit      how well copies of its model score on the teammates' nearby rows; equal for all if nobody shares a model
//	coverage    the share of its model's feature importance that the row has values for: [Importance]
//	learned     fitted on rows with known targets: [ValidationSet.FitWeights], [ValidationSet.Stack]. It is Negligible
//	            if the member shows leakage or swaps labels
//
// The self weight is the share of the prediction reserved for this node's own vote. Teammates with the same table and credible
// out-of-fold predictions get a part of it. Like the prediction interval, it is fitted on a [ValidationSet].
// Weights that the user has fixed replace all of this by a plain weighted mean: see [Factors.Fixed].
// constants.go has the tuned constants, and package similarity builds the Space from model cards.
package weight

import (
	"slices"

	"caucus/node/api"
	"caucus/node/vote"
)

// Factors say how much one member counts for one row.
type Factors struct {
	Similarity  float64 // the member's entry in Location.Weights: similarity x credit² in the package comment
	Learned     float64
	LearnedCap  float64 // caps Learned if the row lacks columns that the model relies on; 0 means no cap
	OwnRowScore float64 // this field and the next are copied to the vote.Ballot
	Foreignness float64

	Fixed  *float64 // the weight that the user has chosen; if set, it replaces all other factors, with every method
	CopyID int      // see ShareAmongCopies; only api.Auto uses it
}

// Weigh returns b with its Weight set for a voting method, such as api.Auto. Live predictions and evaluations both use it.
func Weigh(method string, b vote.Ballot, f Factors) vote.Ballot {
	b.Weight = 1
	b.OwnRowScore = f.OwnRowScore
	b.Foreignness = f.Foreignness
	if f.Fixed != nil {
		b.Weight = *f.Fixed
		return b
	}
	if b.MissingLoss > 0 && f.LearnedCap > 0 {
		f.Learned = min(f.Learned, f.LearnedCap)
	}
	switch method {
	case api.Auto:
		b.Weight = f.Learned * f.Similarity * (1 - max(b.MissingShare, b.MissingLoss))
		b.CopyID = f.CopyID
	case api.Learnt:
		b.Weight = f.Learned
	}
	return b
}

// A Combiner combines weighted ballots into one prediction, by the method that the caller chose.
type Combiner struct {
	Formula
	Method, For string // the voting method, such as api.Auto, and whether to favour this node's own vote, such as api.ForMe
}

// IsPersonal reports whether this node's own vote may get extra weight in the prediction.
func (c Combiner) IsPersonal() bool {
	return c.Method == api.Auto && c.For != api.ForAnyone && !c.IsFixed
}

// Neutral returns the ensemble's neutral prediction, in which this node's own vote gets no extra weight.
func (c Combiner) Neutral(ballots []vote.Ballot) vote.Result {
	switch {
	case c.IsFixed && isWeightless(ballots): // only an evaluation has votes of excluded members
		return vote.Result{Label: -1, Shares: make([]float64, c.Labels), Weights: make([]float64, len(ballots))}
	case c.IsFixed && c.Labels > 0 && c.Method == api.Majority:
		return vote.WeightedMajority(ballots, c.Labels)
	case c.Labels == 0 && c.Method != api.Auto:
		return c.unmeasured().Ensemble(ballots)
	case c.Method == api.Auto || c.IsFixed:
		return c.Ensemble(ballots)
	case c.Method == api.Majority:
		return vote.Majority(ballots, c.Labels)
	}
	if c.Method != api.Learnt || len(ballots) < 2 {
		return vote.Soft(ballots, c.Labels)
	}
	ballots = slices.Clone(ballots)
	for i := range ballots {
		ballots[i].Probabilities = ballots[i].ForPooling()
	}
	result := vote.Soft(ballots, c.Labels)
	c.Sharpen(result.Shares, ballots, result.Weights)
	return result
}

// Personal shifts the neutral answer towards this node's own vote, if IsPersonal. Pass c.Neutral(ballots) as that answer.
func (c Combiner) Personal(ballots []vote.Ballot, anyone vote.Result) vote.Result {
	if !c.IsPersonal() {
		return anyone
	}
	c.ForMe = c.For == api.ForMe
	return c.Personalize(ballots, anyone)
}

// Combine returns the prediction for one row. votes has each voter's ballot or abstention, this node's first.
func (c Combiner) Combine(votes []vote.Ballot) vote.Result {
	ballots := vote.WithoutAbstentions(votes)
	if c.For == api.ForMe && votes[0].Abstain == "" {
		ballots[0].OwnRowScore = 1
	}
	return c.Personal(ballots, c.Neutral(ballots))
}

// IsNegligible reports whether a learned weight was set to Negligible, even if it has been normalised since.
func IsNegligible(learned float64) bool { return learned > 0 && learned < 100*Negligible }
