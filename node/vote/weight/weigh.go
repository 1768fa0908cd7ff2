// Package weight weighs each vote, and combines the votes into one answer. It uses no network and no clock.
//
//	weight   = similarity x credit² x coverage x trust                        [Weigh]
//	ensemble = sharpened weighted mean of probabilities, or a trimmed mean    [Formula.Ensemble]
//	answer   = self weight x this node's vote + (1 - self weight) x ensemble  [Formula.Personalize]
//
// The factors of a member's weight are:
//
//	similarity  5/6 its share of the training rows near this row, 1/6 its share of all rows (only that without groups): [Space]
//	credit      the score of its lent model on the teammates' nearby rows; equal for all if nobody lends
//	coverage    the share of its model's feature importance that the row has values for: [Importance]
//	trust       fitted on labelled rows and on a shared table: [Exam.FitTrust], [Exam.Stack]. It is Negligible
//	            with leakage, with swapped labels and, except in the answer for anyone, with other label codes
//
// An [Exam] also fits the self weight and the prediction interval. Teammates with credible held-out votes on this node's
// table share the self weight. constants.go has the tuned constants, and package similarity builds the Space from cards.
package weight

import (
	"caucus/node/api"
	"caucus/node/vote"
)

// Factors say how much one member counts for one row.
type Factors struct {
	Similarity  float64 // how much the row resembles the member's data, times its credit: Location.Weights
	Trust       float64
	TrustCap    float64 // caps Trust if the question lacks columns that the model relies on; 0 means no cap
	OwnRowScore float64 // this field and the next are copied to the vote.Ballot
	OtherCodes  bool
}

// Weigh returns b with its Weight set for a counting method, such as api.Auto. Both questions and exams use it.
func Weigh(method string, b vote.Ballot, f Factors) vote.Ballot {
	b.Weight, b.OwnRowScore, b.OtherCodes = 1, f.OwnRowScore, f.OtherCodes
	if b.MissingLoss > 0 && f.TrustCap > 0 {
		f.Trust = min(f.Trust, f.TrustCap)
	}
	switch method {
	case api.Auto:
		b.Weight = f.Trust * f.Similarity * (1 - max(b.MissingShare, b.MissingLoss))
	case api.Learnt:
		b.Weight = f.Trust
	}
	return b
}

// A Combiner combines weighted ballots into one answer, by the method that the caller chose.
type Combiner struct {
	Formula
	Method, For string // the counting method, such as api.Auto, and whose row it is, such as api.ForMe
}

// IsPersonal reports whether this node's self weight applies to the answer.
func (c Combiner) IsPersonal() bool { return c.Method == api.Auto && c.For != api.ForAnyone }

// Anyone returns the answer for a row from any source: this node's vote gets no self weight.
func (c Combiner) Anyone(ballots []vote.Ballot) vote.Result {
	switch {
	case c.Labels == 0 || c.Method == api.Auto:
		return c.Ensemble(ballots)
	case c.Method == api.Majority:
		return vote.Majority(ballots, c.Labels)
	}
	result := vote.Soft(ballots, c.Labels)
	if c.Method == api.Learnt && len(ballots) > 1 {
		c.Sharpen(result.Shares, ballots, result.Weights)
	}
	return result
}

// Personal adds this node's self weight, if it applies. anyone must be the result of Anyone for the same ballots.
func (c Combiner) Personal(ballots []vote.Ballot, anyone vote.Result) vote.Result {
	if !c.IsPersonal() {
		return anyone
	}
	c.ForMe = c.For == api.ForMe
	return c.Personalize(ballots, anyone)
}

// Count returns the answer for one row. votes has each voter's ballot or abstention, this node's first.
func (c Combiner) Count(votes []vote.Ballot) vote.Result {
	ballots := vote.WithoutAbstentions(votes)
	if c.For == api.ForMe && votes[0].Abstain == "" {
		ballots[0].OwnRowScore = 1
	}
	return c.Personal(ballots, c.Anyone(ballots))
}
