package audit

import (
	"math"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// To agree with the better models, a member's predictions need this correlation with theirs, and this regression slope on
// them. With few features, a model of shuffled targets often has the former by chance, but it is nearly constant.
const (
	minCorrelation = 0.6
	minSlope       = 0.5
)

// isOnCentroids reports whether the voter has too few real rows to be audited on those.
func isOnCentroids(audited weight.ValidationSet, voter int) bool {
	real := 0
	for _, row := range audited {
		if row.Votes[voter].Origin != vote.Centroid {
			real++
		}
	}
	return real < weight.MinRows
}

// agrees reports whether the voter's predictions resemble the mean of those that are ahead of it. A classifier may be
// more confident than they are. A number must also be closer to theirs than the baseline is, or another unit would pass.
func agrees(audited, witnesses weight.ValidationSet, voter int, isAhead []bool) bool {
	constant := constantPrediction(audited, voter)
	var covariance, ownVariance, betterVariance float64
	for output := range max(1, len(constant.Probabilities)) {
		own, better := make([]float64, len(audited)), make([]float64, len(audited))
		for k := range audited {
			own[k] = valueOf(&audited[k].Votes[voter], output) - valueOf(&constant, output)
			better[k] = meanOf(witnesses[k].Votes, isAhead, &constant, output) - valueOf(&constant, output)
		}
		if len(constant.Probabilities) == 0 && floats.Distance(own, better, 2) >= floats.Norm(better, 2) {
			return false
		}
		covariance += stat.Covariance(own, better, nil)
		ownVariance += stat.Variance(own, nil)
		betterVariance += stat.Variance(better, nil)
	}
	return covariance > minCorrelation*math.Sqrt(ownVariance*betterVariance) && covariance > minSlope*betterVariance
}

// valueOf returns a ballot's number, or its probability of one class.
func valueOf(b *vote.Ballot, class int) float64 {
	if len(b.Probabilities) == 0 {
		return b.Number
	}
	return b.ForPooling()[class]
}

// meanOf returns the mean value of the chosen ballots, or that of the fallback if they all abstain.
func meanOf(votes []vote.Ballot, isChosen []bool, fallback *vote.Ballot, class int) float64 {
	var values []float64
	for j := range votes {
		if isChosen[j] && votes[j].Abstain == "" {
			values = append(values, valueOf(&votes[j], class))
		}
	}
	if values == nil {
		return valueOf(fallback, class)
	}
	return stat.Mean(values, nil)
}
