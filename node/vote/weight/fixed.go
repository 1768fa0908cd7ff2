package weight

import (
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/vote"
)

// fixedMean combines ballots whose weights the user has fixed, as scikit-learn's VotingClassifier(voting="soft") and
// VotingRegressor do: it takes the weighted mean of the models' own outputs, with no sharpening, trimming or decision
// threshold.
func (f Formula) fixedMean(ballots []vote.Ballot) vote.Result {
	weights, _ := vote.Weights(ballots)
	if f.Labels > 0 {
		shares := make([]float64, f.Labels)
		for i, b := range ballots {
			floats.AddScaled(shares, weights[i], b.Probabilities)
		}
		return vote.MostProbable(ballots, weights, shares)
	}
	ballots = slices.Clone(ballots)
	for i, b := range ballots {
		ballots[i].Number = b.Predicted()
		ballots[i].Clipped = 0
	}
	f.Margin = 0 // it was measured with other weights
	return f.number(ballots, weights, weights, 0)
}

// isWeightless reports whether no ballot has any weight.
func isWeightless(ballots []vote.Ballot) bool {
	return !slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return b.Weight > 0 })
}
