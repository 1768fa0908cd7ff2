package algorithms_test

import (
	"math/rand/v2"
	"testing"

	"caucus/ml/algorithms"
)

// ring returns points inside and outside of a circle, which no straight line can separate.
func ring(rows int, seed uint64) algorithms.Data {
	random := rand.New(rand.NewPCG(seed, 0))
	d := algorithms.Data{Labels: 2, Categories: []int{0, 0}}
	for range rows {
		x, y := random.NormFloat64(), random.NormFloat64()
		label := 0
		if x*x+y*y > 1.4 {
			label = 1
		}
		d.X, d.Y = append(d.X, []float64{1000 * x, y}), append(d.Y, label)
	}
	return d
}

func TestClassifiersFitNonlinearDecisionBoundary(t *testing.T) {
	for kind, least := range map[string]float64{"svm": 0.95, "tree": 0.9, "bayes": 0.8} {
		m, test := fit(t, kind, ring(1000, 1)), ring(1000, 2)
		if a, b := found(m, test, 0), found(m, test, 1); a < least || b < least {
			t.Errorf("%s finds %.2f and %.2f of the labels, want %v", kind, a, b, least)
		}
	}
}

func TestSVMFitsTheBoundaryOfATableWhoseSettledRowsItSkips(t *testing.T) {
	m, test := fit(t, "svm", ring(5000, 1)), ring(1000, 2)
	if inside, outside := found(m, test, 0), found(m, test, 1); min(inside, outside) < 0.98 {
		t.Errorf("it finds %.3f and %.3f of the labels, want 0.98", inside, outside)
	}
}
