package algorithms_test

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml/algorithms"
)

// TestKNNMatchesBruteForceSearch compares knn with a search through all rows, one by one. Some rows are equally near,
// some are very far away, and some have missing values.
func TestKNNMatchesBruteForceSearch(t *testing.T) {
	const neighbors = 5
	for _, columns := range []int{1, 6, 30, 400} {
		random := rand.New(rand.NewPCG(1, 1))
		table := func(rows int) algorithms.Data {
			d := algorithms.Data{Categories: make([]int, columns)}
			for i := range rows {
				row := make([]float64, columns)
				for j := range row {
					row[j] = []float64{random.NormFloat64(), float64(random.IntN(3)), math.Exp(3 * random.NormFloat64())}[j%3]
					if i%4 == 0 && random.IntN(20) == 0 {
						row[j] = math.NaN()
					}
				}
				d.X, d.Numbers = append(d.X, row), append(d.Numbers, float64(i))
			}
			return d
		}
		train, test := table(5000), table(100)
		answers := fit(t, "knn", train).Predict(test.X, nil)
		standardize(train.X, test.X)
		apart := make([]float64, columns)
		for i, row := range test.X {
			distances, order := make([]float64, len(train.X)), make([]int, len(train.X))
			for k, other := range train.X {
				clear(apart)
				for j, v := range row {
					if !math.IsNaN(v) {
						apart[j] = v
						if !math.IsNaN(other[j]) {
							apart[j] -= other[j]
						}
					}
				}
				distances[k], order[k] = floats.Dot(apart, apart), k
			}
			slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(distances[a], distances[b]), a-b) })
			want := 0.0
			for _, k := range order[:neighbors] {
				want += train.Numbers[k] / neighbors
			}
			if math.Abs(answers[i][0]-want) > 1e-6 {
				t.Errorf("%d columns, row %d: it answers %v, want %v", columns, i, answers[i][0], want)
			}
		}
	}
}

// standardize does to both tables what makes the mean of each column of the first 0, and its deviation 1.
func standardize(train, test [][]float64) {
	for j := range train[0] {
		var known []float64
		for _, row := range train {
			if !math.IsNaN(row[j]) {
				known = append(known, row[j])
			}
		}
		mean, deviation := stat.PopMeanStdDev(known, nil)
		for _, row := range slices.Concat(train, test) {
			row[j] = math.Round(1e4*(row[j]-mean)/deviation) / 1e4
		}
	}
}
