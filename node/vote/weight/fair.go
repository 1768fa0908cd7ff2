package weight

import (
	"math"
	"slices"
)

const (
	// minDensity is the least Row.Density at which a row counts as near a voter's training data. With 0.5, "make joint"
	// wrongly excludes a vote in 1 or 2 of 2,000 pairs of members, instead of none.
	minDensity = 0.6

	// maxMissingShare is how much of a model's feature importance a row may lack, and still be a fair test of the model.
	maxMissingShare = 0.1
)

// IsNear reports whether the row resembles a voter's training data.
func (r Row) IsNear(voter int) bool { return r.Density[voter] >= minDensity }

// IsFairTo reports whether a voter voted on the row, and could be expected to get it right: the row is within its
// classes, its region and its columns.
func (r Row) IsFairTo(voter int) bool {
	b := &r.Votes[voter]
	knowsClass := !slices.Contains(b.Unseen, r.Label)
	return b.Abstain == "" && knowsClass && r.IsNear(voter) && b.MissingShare <= maxMissingShare
}

// Loss returns the Brier score of a prediction for the row, or in regression its absolute error.
func (r Row) Loss(probabilities []float64, number float64) float64 {
	if r.Label < 0 {
		return math.Abs(number - r.Number)
	}
	loss := 1 - 2*probabilities[r.Label]
	for _, p := range probabilities {
		loss += p * p
	}
	return loss
}
