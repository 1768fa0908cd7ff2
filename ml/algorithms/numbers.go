package algorithms

import (
	"errors"
	"math"

	"gonum.org/v1/gonum/floats"
)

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
	scaled := make([]float64, len(numbers))
	for i, v := range numbers {
		scaled[i] = v - s.Mean
	}
	s.Deviation = floats.Norm(scaled, 2) / math.Sqrt(n)
	if s.Deviation <= 1e-12*math.Abs(s.Mean)+1e-100 {
		return nil, nil, errors.New("the numbers to learn are all the same")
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

// labels returns how many labels a model has: 0 if it predicts a number.
func (s *scale) labels(labels int) int {
	if s != nil {
		return 0
	}
	return labels
}

func (s *scale) check() error {
	if s != nil && !validVectors(2, []float64{s.Mean, s.Deviation}) {
		return errors.New("its numbers are too large")
	}
	return nil
}
