package algorithms_test

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"math/rand/v2"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/algorithms"
)

// made returns rows of two labels. A number and a category tell them apart, another number does
// not, and one value in ten is missing. share is how common the second label is.
func made(rows int, share float64) algorithms.Data {
	random := rand.New(rand.NewPCG(1, 2))
	d := algorithms.Data{Labels: 2, Categories: []int{0, 4, 0}}
	for range rows {
		y := 0
		if random.Float64() < share {
			y = 1
		}
		row := []float64{random.NormFloat64() + 2.5*float64(y), float64(random.IntN(3) + y), random.NormFloat64()}
		if random.IntN(10) == 0 {
			row[random.IntN(3)] = math.NaN()
		}
		words := []string{"the"}
		if random.IntN(3) > 0 {
			words = append(words, []string{"cat", "dog"}[y])
		}
		d.X, d.Y, d.Words = append(d.X, row), append(d.Y, y), append(d.Words, words)
	}
	return d
}

func fit(t *testing.T, kind string, d algorithms.Data) algorithms.Classifier {
	t.Helper()
	m, err := algorithms.Fit(t.Context(), kind, d, algorithms.Options{Seed: 1})
	must.NoError(t, err)
	return m
}

// found returns the share of the rows with a label that the model finds.
func found(m algorithms.Classifier, d algorithms.Data, label int) float64 {
	right, all := 0.0, 0.0
	for i, p := range m.Predict(d.X, d.Words) {
		if d.Y[i] == label {
			all++
			if p[label] > 0.5 {
				right++
			}
		}
	}
	return right / all
}

func TestEveryClassifierFitsReloadsAndIsDeterministic(t *testing.T) {
	d := made(800, 0.5)
	train, test := d, d
	train.X, train.Y, train.Words = d.X[:600], d.Y[:600], d.Words[:600]
	test.X, test.Y, test.Words = d.X[600:], d.Y[600:], d.Words[600:]
	for _, kind := range algorithms.Kinds() {
		t.Run(kind, func(t *testing.T) {
			m := fit(t, kind, train)
			if a, b := found(m, test, 0), found(m, test, 1); a < 0.8 || b < 0.8 {
				t.Errorf("it finds %.2f and %.2f of the labels", a, b)
			}
			for i, p := range sameWhenLoaded(t, kind, m, test) {
				if math.Abs(p[0]+p[1]-1) > 1e-6 {
					t.Fatalf("the probabilities of row %d are %v", i, p)
				}
			}

			saved, _ := json.Marshal(m)
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
			if again, _ := json.Marshal(fit(t, kind, train)); string(again) != string(saved) {
				t.Error("with another number of cores, the same seed gives another model")
			}
		})
	}
}

// sameWhenLoaded checks that a model answers the same after it was saved and loaded, and returns its
// answers. Some of the rows are odd.
func sameWhenLoaded(t *testing.T, kind string, m algorithms.Classifier, d algorithms.Data) [][]float64 {
	t.Helper()
	saved, err := json.Marshal(m)
	must.NoError(t, err)
	loaded, err := algorithms.Load(kind, saved)
	must.NoError(t, err)
	x := append([][]float64{{math.NaN(), math.NaN(), math.NaN()}, {1e300, 99, -1e300}, {0, -1, 0}}, d.X...)
	words := append(make([][]string, len(x)-len(d.X)), d.Words...)
	if d.Words == nil {
		words = nil
	}
	answers := m.Predict(x, words)
	if !reflect.DeepEqual(answers, loaded.Predict(x, words)) {
		t.Error("the loaded model answers differently")
	}
	return answers
}

func TestTreeEnsemblesRecallRareClass(t *testing.T) {
	for _, kind := range []string{"randforest", "boost"} {
		if share := found(fit(t, kind, made(3000, 0.02)), made(6000, 0.02), 1); share < 0.75 {
			t.Errorf("%s finds only %.2f of them", kind, share)
		}
	}
}

func TestFitErrorsNameTheCause(t *testing.T) {
	stopped, stop := context.WithCancel(t.Context())
	stop()
	infinite := made(10, 0.5)
	infinite.X[3] = []float64{0, 0, math.Inf(1)}
	for _, c := range []struct {
		want, kind string
		ctx        context.Context
		data       algorithms.Data
		params     map[string]float64
	}{
		{"choose one of knn, randforest", "forest", t.Context(), made(10, 0.5), nil},
		{`no parameter "trees"; it has n_estimators, min_samples_leaf`, "randforest", t.Context(), made(10, 0.5), map[string]float64{"trees": 5}},
		{"n_neighbors is 0; it must be between 1 and 1000", "knn", t.Context(), made(10, 0.5), map[string]float64{"n_neighbors": 0}},
		{"no training rows", "knn", t.Context(), algorithms.Data{Labels: 2}, nil},
		{"row 3 has an infinite value in column 2", "knn", t.Context(), infinite, nil},
		{"canceled", "boost", stopped, made(10, 0.5), nil},
		{"canceled", "randforest", stopped, made(10, 0.5), nil},
	} {
		_, err := algorithms.Fit(c.ctx, c.kind, c.data, algorithms.Options{Params: c.params})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func TestOnlyKNNAndForestExceedModelSizeLimit(t *testing.T) {
	for _, kind := range algorithms.Kinds() {
		_, err := algorithms.Fit(t.Context(), kind, made(2000, 0.5), algorithms.Options{MaxNumbers: 5000})
		if grows := kind == "knn" || kind == "randforest"; errors.Is(err, algorithms.ErrTooLarge) != grows {
			t.Errorf("%s: got %v", kind, err)
		}
	}
}

// A forest gets larger leaves to fit into a file, unless somebody chose them.
func TestForestGrowsLeafSizeToMeetSizeLimit(t *testing.T) {
	for _, c := range []struct {
		params map[string]float64
		want   error
	}{{nil, nil}, {map[string]float64{"min_samples_leaf": 2}, algorithms.ErrTooLarge}} {
		if _, err := algorithms.Fit(t.Context(), "randforest", made(2000, 0.5), algorithms.Options{MaxNumbers: 20_000, Params: c.params}); !errors.Is(err, c.want) {
			t.Errorf("%v: got %v, want %v", c.params, err, c.want)
		}
	}
}
