package algorithms_test

import (
	"errors"
	"math"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/algorithms"
)

func TestLinearClampsInputsAndPredictionsToTrainingRange(t *testing.T) {
	d := algorithms.Data{Categories: []int{0, 0}}
	for a := range 11 {
		for b := range 11 - a {
			d.X, d.Numbers = append(d.X, []float64{float64(a), float64(b)}), append(d.Numbers, float64(2*a+3*b))
		}
	}
	m := fit(t, "linear", d)
	for _, c := range []struct{ a, b, want float64 }{
		{2.5, 4, 17},
		{math.NaN(), 0, 6.7}, // a counts as its mean
	} {
		if got := m.Predict([][]float64{{c.a, c.b}}, nil)[0][0]; !(math.Abs(got-c.want) < 0.1) {
			t.Errorf("%v and %v: got %.2f, want %v", c.a, c.b, got, c.want)
		}
	}
	far := m.Predict([][]float64{{-50, 5}, {-5000, 5}, {50, 50}, {5000, 5000}}, nil)
	if far[0][0] != far[1][0] || far[0][0] < 10 || far[0][0] > 15.1 { // a was at least 0
		t.Errorf("a feature is not clipped near its range: %v", far[:2])
	}
	if far[2][0] != far[3][0] || far[2][0] < 30 || far[2][0] > 45 { // no target was above 30
		t.Errorf("the prediction is not clipped near its range: %v", far[2:])
	}
}

func TestLinearFitsNonlinearTargetWithKnots(t *testing.T) {
	d := algorithms.Data{Categories: []int{0}}
	for x := -50.0; x <= 50; x++ {
		d.X, d.Numbers = append(d.X, []float64{x}), append(d.Numbers, math.Abs(x))
	}
	for knots, want := range []float64{25, 5} {
		m, err := algorithms.Fit(t.Context(), "linear", d, algorithms.Options{Params: map[string]float64{"n_knots": float64(knots)}})
		must.NoError(t, err)
		if got := m.Predict([][]float64{{-5}}, nil)[0][0]; !(math.Abs(got-want) < 2) {
			t.Errorf("%d knots: got %.1f, want %v", knots, got, want)
		}
	}
}

func TestLinearLoadRejectsTooManyInputs(t *testing.T) {
	file := `{"inputs":[` + strings.Repeat("{},", 2_000_001) + `{}]}`
	if _, err := algorithms.Load("linear", []byte(file)); !errors.Is(err, algorithms.ErrTooLarge) {
		t.Errorf("got %v", err)
	}
}
