package algorithms

import (
	"math"
	"slices"
)

// scoreCount returns how many raw scores a model computes per row: one per label, but only one for binary classification
// (the second label's) and for regression.
func scoreCount(labels int) int {
	if labels == 2 {
		return 1
	}
	return max(1, labels)
}

// scoreLabel returns the label to which a score belongs.
func scoreLabel(score, labels int) int {
	if labels == 2 {
		return 1
	}
	return score
}

// softmax converts scores to probabilities and appends them to p. A single score is the log odds of two labels.
func softmax(p, scores []float64) []float64 {
	if len(scores) == 1 {
		second := 1 / (1 + math.Exp(-scores[0]))
		return append(p, 1-second, second)
	}
	most, sum := slices.Max(scores), 0.0
	for _, s := range scores {
		p = append(p, math.Exp(s-most))
		sum += p[len(p)-1]
	}
	for k := len(p) - len(scores); k < len(p); k++ {
		p[k] /= sum
	}
	return p
}

// Label returns the label index of a row, or 0 for regression.
func (d Data) Label(row int) int {
	if d.Numbers != nil {
		return 0
	}
	return d.Y[row]
}

// countLabels returns how many rows each label has.
func countLabels(d Data) []float64 {
	rows := make([]float64, d.Labels)
	for _, y := range d.Y {
		rows[y]++
	}
	return rows
}

// rareWeights returns how much the probability of each label is raised, before all are scaled to
// sum 1 again. It is above 1 only if a label is rare: with less than 15 % of the rows that the
// others have on average. A model would hardly ever choose such a label otherwise.
func rareWeights(d Data, plain bool) []float64 {
	if plain {
		return slices.Repeat([]float64{1}, d.Labels)
	}
	weights := countLabels(d)
	for k, n := range weights {
		others := (float64(len(d.Y)) - n) / float64(d.Labels-1)
		weights[k] = max(1, 0.15*others/max(n, 1))
	}
	return weights
}
