package weight

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/node/vote"
)

// misses returns by how much an answer misses the right one of a row: in each probability, or in the number.
func (r Row) misses(shares []float64, number float64) []float64 {
	if r.Label < 0 {
		return []float64{r.Number - number}
	}
	misses := floats.ScaleTo(make([]float64, len(shares)), -1, shares)
	misses[r.Label]++
	return misses
}

// OwnPart says how far to go from the team's answers towards the own votes, from 0 to 1. Least squares give the best
// part and its standard error. The result is the posterior mean, so that few rows leave the team's answer as it is.
func (e Exam) OwnPart(team []vote.Result) float64 {
	misses, ways := make([][]float64, len(e)), make([][]float64, len(e))
	gain, squares := 0.0, tiny
	for k, row := range e {
		misses[k] = row.misses(team[k].Shares, team[k].Number)
		own, ballots := make([]float64, len(misses[k])), row.Ballots()
		for i, share := range ownSide(ballots, 0) {
			if share > 0 {
				floats.AddScaled(own, share, row.misses(ballots[i].Probabilities, ballots[i].Number))
			}
		}
		ways[k] = floats.SubTo(own, misses[k], own)
		gain += floats.Dot(misses[k], ways[k])
		squares += floats.Dot(ways[k], ways[k])
	}
	best := gain / squares
	byRow, overall := 0.0, 0.0 // two estimates of its variance: the first is too low if a few rows decide
	for k, left := range misses {
		floats.AddScaled(left, -min(max(best, 0), 1), ways[k])
		byRow += math.Pow(floats.Dot(left, ways[k])/squares, 2)
		overall += floats.Dot(left, left) / float64(len(e)*len(left)) / squares
	}
	return posteriorMean(best, max(byRow, overall, 1e-6), e.priorNone())
}

// priorNone returns the chance of no own part before the answers are seen. It is higher if the own rows lie among
// those of the others, as if all were dealt out by chance.
func (e Exam) priorNone() float64 {
	nearer := make([]float64, len(e))
	for k, row := range e {
		nearer[k] = row.Near[0] - 1
	}
	if StandardErrors(nearer) < alikeUpTo {
		return priorNoneIfAlike
	}
	return priorNone
}

// LiesElsewhere reports whether the rows of an exam are clearly less like the own groups than those of the own table.
// Without that, joint with labelled rows and unequal labels loses 0.8.
func (e Exam) LiesElsewhere(table Exam) bool {
	usual, further := 0.0, make([]float64, len(e))
	for _, row := range table {
		usual += row.Near[0] / float64(len(table))
	}
	for k, row := range e {
		further[k] = usual - row.Near[0]
	}
	return StandardErrors(further) > certain
}

// posteriorMean returns the mean of all parts from 0 to 1, each by how likely it is after a measurement. none is the
// prior of 0.
func posteriorMean(measured, variance, none float64) float64 {
	parts := floats.Span(make([]float64, 51), 0, 1)
	chances := slices.Repeat([]float64{(1 - none) * (1 - priorAll) / float64(len(parts))}, len(parts))
	chances[0] += none
	chances[len(parts)-1] += (1 - none) * priorAll
	nearest := min(max(measured, 0), 1) - measured // taken off, so that not all chances become 0
	for i, part := range parts {
		chances[i] *= math.Exp((nearest*nearest - (part-measured)*(part-measured)) / (2 * variance))
	}
	return stat.Mean(parts, chances)
}

// Compare returns 1 if the team's answers are better than the own votes beyond chance, -1 if they are worse, and
// else 0. It goes by the paired differences of the squared errors. The rows of a case are no independent proof,
// so their differences are added up.
func (e Exam) Compare(team []vote.Result) int {
	gains, placeOfCase := make([]float64, 0, len(e)), map[int]int{}
	for k, row := range e {
		own := row.misses(row.Votes[0].Probabilities, row.Votes[0].Number)
		all := row.misses(team[k].Shares, team[k].Number)
		gain := floats.Dot(own, own) - floats.Dot(all, all)
		if place, ok := placeOfCase[row.Case]; ok {
			gains[place] += gain
			continue
		}
		if row.Case != 0 {
			placeOfCase[row.Case] = len(gains)
		}
		gains = append(gains, gain)
	}
	switch gain := StandardErrors(gains); {
	case gain > certain:
		return 1
	case gain < -certain:
		return -1
	}
	return 0
}

// StandardErrors says by how many standard errors the mean of some values is above 0.
func StandardErrors(values []float64) float64 {
	if len(values) < 2 {
		return 0
	}
	mean, deviation := stat.MeanStdDev(values, nil)
	return mean / max(stat.StdErr(deviation, float64(len(values))), tiny)
}

// Own returns the own votes as answers.
func (e Exam) Own() []vote.Result {
	own := make([]vote.Result, len(e))
	for k, row := range e {
		own[k] = vote.Result{Label: row.Votes[0].Label, Number: row.Votes[0].Number}
	}
	return own
}

// Mine returns the answer for each row if it is said to be an own one.
func (e Exam) Mine(f Formula, team []vote.Result) []vote.Result {
	f.ForMe = true
	answers := make([]vote.Result, len(e))
	for k, row := range e {
		ballots := vote.Cast(row.Votes)
		ballots[0].Mine = 1
		answers[k] = f.Answer(ballots, team[k])
	}
	return answers
}

// Scores says for each answer whether its label is right (1) or not (0), or how far off its number is.
func (e Exam) Scores(answers []vote.Result) []float64 {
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
