package algorithms_test

import (
	"reflect"
	"slices"
	"sync"
	"testing"

	"caucus/internal/must"
	"caucus/ml/algorithms"
)

// CI runs only the tests that end in InParallel with the race detector inside this package.
func TestEveryKindFitsAndPredictsInParallel(t *testing.T) {
	for task, d := range map[string]algorithms.Data{"classes": made(400, 0.5), "numbers": houses(400, 1)} {
		for _, kind := range algorithms.Kinds() {
			if kind == "bayes" && task == "numbers" {
				continue
			}
			t.Run(task+"/"+kind, func(t *testing.T) {
				var models [2]algorithms.Classifier
				inParallel(len(models), func(i int) {
					var err error
					if models[i], err = algorithms.Fit(t.Context(), kind, d, algorithms.Options{Seed: 1}); err != nil {
						t.Error(err)
					}
				})
				if t.Failed() {
					return
				}
				want := models[0].Predict(d.X, d.Words)
				inParallel(3, func(int) { // these are the first calls, which build the model's indexes
					if !reflect.DeepEqual(models[1].Predict(d.X, d.Words), want) {
						t.Error("concurrent calls get other predictions than a single one")
					}
				})
			})
		}
	}
}

func TestBoostingSplitsALargeTableInParallel(t *testing.T) {
	d := made(3000, 0.5)
	d.Words, d.Categories = nil, slices.Repeat(d.Categories, 40) // a leaf with over 100,000 cells is split on all cores
	for i, row := range d.X {
		d.X[i] = slices.Repeat(row, 40)
	}
	m, err := algorithms.Fit(t.Context(), "boost", d, algorithms.Options{Seed: 1, Params: map[string]float64{"max_iter": 10}})
	must.NoError(t, err)
	if a, b := found(m, d, 0), found(m, d, 1); a < 0.8 || b < 0.8 {
		t.Errorf("it finds %.2f and %.2f of the labels", a, b)
	}
}

func inParallel(n int, do func(i int)) {
	var calls sync.WaitGroup
	for i := range n {
		calls.Go(func() { do(i) })
	}
	calls.Wait()
}
