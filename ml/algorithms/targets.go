package algorithms

import (
	"errors"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// scoreCount returns how many raw scores a model computes per row: one per label, but only one for binary classification
// (the second label's) and for regression.
func scoreCount(labels int) int {
	if labels == 2 {
		return 1
	}
	return max(1, labels)
}

// scoreLabel maps the index of a raw score to the index of its label. A binary model's only score belongs to label 1.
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

// rareWeights returns each label's class weight, to boost rare labels that a model would hardly ever predict.
// It is 1 unless the label has fewer than 15 % of the rows that the others have on average.
func rareWeights(d Data, noClassWeights bool) []float64 {
	if noClassWeights {
		return slices.Repeat([]float64{1}, d.Labels)
	}
	weights := countLabels(d)
	for k, n := range weights {
		others := (float64(len(d.Y)) - n) / float64(d.Labels-1)
		weights[k] = max(1, 0.15*others/max(n, 1))
	}
	return weights
}

// scale standardises regression targets to mean 0 and standard deviation 1, so that the algorithms need not care about
// units. It is nil for classification.
type scale struct {
	Mean      float64 `json:"mean"`
	Deviation float64 `json:"deviation"`
}

// scaleNumbers standardises regression targets, and returns their scale with the result.
func scaleNumbers(numbers []float64) (*scale, []float64, error) {
	n := float64(len(numbers))
	s := &scale{Mean: floats.Sum(numbers) / n}
	scaled := slices.Clone(numbers)
	floats.AddConst(-s.Mean, scaled)
	s.Deviation = floats.Norm(scaled, 2) / math.Sqrt(n)
	if s.Deviation <= 1e-12*math.Abs(s.Mean)+1e-100 {
		return nil, nil, errors.New("the target is constant")
	}
	for i := range scaled {
		scaled[i] /= s.Deviation
	}
	return s, scaled, nil
}

// answer converts a row's raw scores to probabilities or, for regression, to a number in the target's unit.
func (s *scale) answer(scores []float64) []float64 {
	if s == nil {
		return softmax(nil, scores)
	}
	return []float64{s.Mean + s.Deviation*scores[0]}
}

// labels returns its argument for a classifier (s is nil), and 0 for a regressor.
func (s *scale) labels(labels int) int {
	if s != nil {
		return 0
	}
	return labels
}

func (s *scale) check() error {
	if s != nil && !validVectors(2, []float64{s.Mean, s.Deviation}) {
		return errors.New("its target values are too large")
	}
	return nil
}
