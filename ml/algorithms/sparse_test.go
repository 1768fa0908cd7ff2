package algorithms_test

import (
	"math"
	"testing"

	"caucus/ml/algorithms"
)

// Fitting skips the common value of a sparse column, whether that is its lowest or its highest.
func TestSparseColumnsAreFitted(t *testing.T) {
	rare := [][]float64{{0, 1, 0}, {1, 1, 0}, {0, 0, 0}, {0, 1, math.NaN()}} // the first is the common row
	d := algorithms.Data{Categories: make([]int, 3), Labels: len(rare)}
	for i := range 2000 {
		class := i % 20
		if class >= len(rare) {
			class = 0
		}
		d.X = append(d.X, rare[class])
		d.Y = append(d.Y, class)
	}
	d.X[0] = []float64{0, 1, 1} // else the last column would be constant
	for _, kind := range []string{"boost", "linear"} {
		for class, p := range fit(t, kind, d).Predict(rare, nil) {
			if p[class] < 0.9 {
				t.Errorf("%s gives %v the probabilities %.2f, want class %d", kind, rare[class], p, class)
			}
		}
	}
}
