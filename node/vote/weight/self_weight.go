package weight

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/node/vote"
)

// residuals returns the truth minus a prediction: one value for each label's probability, or a single one in regression.
func (r Row) residuals(shares []float64, number float64) []float64 {
	if r.Label < 0 {
		return []float64{r.Number - number}
	}
	residuals := floats.ScaleTo(make([]float64, len(shares)), -1, shares)
	residuals[r.Label]++
	return residuals
}

// FitSelfWeight returns how far to move the ensemble's predictions towards this node's votes, from 0 to 1. Least squares give an
// estimate and its variance, which posteriorMean combines with a prior (see priorZero). So the fewer rows there are, the less
// the estimate counts.
func (e ValidationSet) FitSelfWeight(team []vote.Result) float64 {
	residuals, directions := make([][]float64, len(e)), make([][]float64, len(e))
	gain, squares := 0.0, tiny
	for k, row := range e {
		residuals[k] = row.residuals(team[k].Shares, team[k].Number)
		own, ballots := make([]float64, len(residuals[k])), row.Ballots()
		for i, share := range selfShares(ballots, 0, false) {
			if share > 0 {
				floats.AddScaled(own, share, row.residuals(vote.Pooled(ballots, i), ballots[i].Number))
			}
		}
		directions[k] = floats.SubTo(own, residuals[k], own)
		gain += floats.Dot(residuals[k], directions[k])
		squares += floats.Dot(directions[k], directions[k])
	}
	best := gain / squares
	// Estimate the variance of the slope (best) in two ways, and use the larger. byRow is the robust (sandwich) estimate,
	// which is too low if a few rows dominate the fit. overall is the classical one, which assumes equal noise in all rows.
	byRow, overall := 0.0, 0.0
	for k, left := range residuals {
		floats.AddScaled(left, -min(max(best, 0), 1), directions[k])
		byRow += math.Pow(floats.Dot(left, directions[k])/squares, 2)
		overall += floats.Dot(left, left) / float64(len(e)*len(left)) / squares
	}
	return posteriorMean(best, max(byRow, overall, 1e-6), e.priorZero())
}

// priorZero returns the prior probability that this node's own vote deserves no extra weight. It is higher if this node's
// rows look like the other members' rows, as after a random split.
func (e ValidationSet) priorZero() float64 {
	if e.covariateShift() == 0 {
		return priorZeroIfAlike
	}
	return priorZero
}

// IsShiftedFrom reports whether e's rows lie significantly further from this node's training clusters than the training rows
// (table) do: covariate shift. Without this check, bench/joint scores 0.8 less with labelled rows and imbalanced classes.
func (e ValidationSet) IsShiftedFrom(table ValidationSet) bool {
	usual, further := 0.0, make([]float64, len(e))
	for _, row := range table {
		usual += row.Density[0] / float64(len(table))
	}
	for k, row := range e {
		further[k] = usual - row.Density[0]
	}
	return ZScore(further) > significantZ
}

// posteriorMean returns the Bayesian estimate of a weight between 0 and 1, given one measurement with Gaussian noise. It
// integrates on a grid. The parameter none is the prior probability that the weight is exactly 0.
func posteriorMean(measured, variance, none float64) float64 {
	parts := floats.Span(make([]float64, 51), 0, 1)
	chances := slices.Repeat([]float64{(1 - none) * (1 - priorOne) / float64(len(parts))}, len(parts))
	chances[0] += none
	chances[len(parts)-1] += (1 - none) * priorOne
	nearest := min(max(measured, 0), 1) - measured // cancels out in the mean, but keeps Exp from returning 0 for every part
	for i, part := range parts {
		chances[i] *= math.Exp((nearest*nearest - (part-measured)*(part-measured)) / (2 * variance))
	}
	return stat.Mean(parts, chances)
}

// FavoursEnsemble reports whether the ensemble's predictions have a significantly lower squared error than this node's
// votes, which is what FitSelfWeight minimises. Duplicates, or rows of one person, are summed into one sample.
func (e ValidationSet) FavoursEnsemble(team []vote.Result) bool {
	gains, indexOfCase := make([]float64, 0, len(e)), map[int]int{}
	for k, row := range e {
		own := row.residuals(row.Votes[0].ForPooling(), row.Votes[0].Number)
		all := row.residuals(team[k].Shares, team[k].Number)
		gain := floats.Dot(own, own) - floats.Dot(all, all)
		if index, ok := indexOfCase[row.Case]; ok {
			gains[index] += gain
			continue
		}
		if row.Case != 0 {
			indexOfCase[row.Case] = len(gains)
		}
		gains = append(gains, gain)
	}
	return ZScore(gains) > significantZ
}

// ZScore returns the mean of values divided by its standard error, or 0 for fewer than two values.
func ZScore(values []float64) float64 {
	if len(values) < 2 {
		return 0
	}
	mean, deviation := stat.MeanStdDev(values, nil)
	return mean / max(stat.StdErr(deviation, float64(len(values))), tiny)
}

// PersonalPredictions returns the ensemble's predictions as with --for me: this node's own vote gets its full extra
// weight on each row.
func (e ValidationSet) PersonalPredictions(f Formula, team []vote.Result) []vote.Result {
	f.ForMe = true
	answers := make([]vote.Result, len(e))
	for k, row := range e {
		ballots := vote.WithoutAbstentions(row.Votes)
		ballots[0].OwnRowScore = 1
		answers[k] = f.Personalize(ballots, team[k])
	}
	return answers
}

// Scores says for each prediction whether its label is right (1) or not (0), or how far off its number is.
func (e ValidationSet) Scores(answers []vote.Result) []float64 {
	scores := make([]float64, len(e))
	for k, row := range e {
		if row.Label < 0 {
			scores[k] = math.Abs(answers[k].Number - row.Number)
		} else if answers[k].Label == row.Label {
			scores[k] = 1
		}
	}
	return scores
}
