package algorithms_test

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/ml/algorithms"
)

// houses returns rows with a price. It depends on the size, and on the district, which is a category.
// Another number does not matter, and one value in ten is missing.
func houses(rows int, seed uint64) algorithms.Data {
	random := rand.New(rand.NewPCG(seed, 0))
	d := algorithms.Data{Categories: []int{0, 4, 0}}
	for range rows {
		size, district := 50+100*random.Float64(), random.IntN(4)
		price := 1e5 + 1500*size + 5e4*float64(district%2) + 1e4*random.NormFloat64()
		row := []float64{size, float64(district), random.NormFloat64()}
		if random.IntN(10) == 0 {
			row[random.IntN(3)] = math.NaN()
		}
		d.X, d.Numbers = append(d.X, row), append(d.Numbers, price)
	}
	return d
}

func TestEveryRegressorFitsAndReloads(t *testing.T) {
	train, test := houses(600, 1), houses(300, 2)
	for _, kind := range algorithms.Kinds() {
		if kind == "bayes" {
			continue
		}
		t.Run(kind, func(t *testing.T) {
			m := fit(t, kind, train)
			if columns, labels := m.Size(); columns != 3 || labels != 0 {
				t.Errorf("it has %d columns and %d labels", columns, labels)
			}
			sum := 0.0
			for i, p := range m.Predict(test.X, nil) {
				sum += math.Abs(p[0]-test.Numbers[i]) / float64(len(test.X))
			}
			if sum > 20_000 {
				t.Errorf("it is wrong by %.0f on average", sum)
			}
			sameWhenLoaded(t, kind, m, test)
		})
	}
}

func TestRegressionTreePredictsCloseToTrainingTargets(t *testing.T) {
	var line algorithms.Data
	for i := range 100 {
		line.X, line.Numbers = append(line.X, []float64{float64(i)}), append(line.Numbers, float64(i))
	}
	line.Categories = []int{0}
	for i, p := range fit(t, "tree", line).Predict(line.X, nil) {
		if math.Abs(p[0]-float64(i)) > 2 {
			t.Errorf("got %.1f, want %d", p[0], i)
		}
	}
}

func TestFitRejectsInvalidRegressionTasks(t *testing.T) {
	same, missing, both := houses(10, 1), houses(10, 1), houses(10, 1)
	for i := range same.Numbers {
		same.Numbers[i] = 0.1
	}
	missing.Numbers[3] = math.NaN()
	both.Labels = 2
	for _, c := range []struct {
		want, kind string
		data       algorithms.Data
	}{
		{"bayes: it supports only classification", "bayes", houses(10, 1)},
		{"the target is constant", "knn", same},
		{"the target NaN is not a number between -1e100 and 1e100", "knn", missing},
		{"both class labels and regression targets", "knn", both},
	} {
		if _, err := algorithms.Fit(t.Context(), c.kind, c.data, algorithms.Options{}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}
