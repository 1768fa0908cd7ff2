package algorithms_test

import (
	"math"
	"testing"

	"caucus/ml/algorithms"
)

// TestSmallBesideLarge checks that a small signal survives next to large noise. Half of the targets are randomly 1000 or
// -1000. The rest are 0.04, with enough rows to learn that value.
func TestSmallBesideLarge(t *testing.T) {
	d := algorithms.Data{Categories: []int{0}}
	for i := range 200_000 {
		d.X = append(d.X, []float64{float64(i % 2)})
		d.Numbers = append(d.Numbers, []float64{0.04, 1000, 0.04, -1000}[i%4])
	}
	if p := fit(t, "boost", d).Predict([][]float64{{0}}, nil)[0][0]; math.Abs(p-0.04) > 0.005 {
		t.Errorf("it says %v, and 0.04 is right", p)
	}
}
