package train

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml/algorithms"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// Validation needs no more than enoughRows rows, if they come from at least minUnits independent groups.
const enoughRows, minUnits = 6000, 20

// outOfFold holds a model's out-of-fold predictions, before calibration.
type outOfFold struct {
	rows    []int
	answers [][]float64
}

// keysIfLarge returns a hash of each row if t is too large to hold out every row, and nil otherwise. Choosing by hash makes
// all members with this table hold out the same rows, however their files are sorted.
func keysIfLarge(t *dataset.Dataset) []uint64 {
	if t.Len() <= enoughRows {
		return nil
	}
	return t.Keys()
}

// lowestKeys returns up to n rows, those with the lowest keys, in their given order. keys may be nil if len(rows) <= n.
func lowestKeys(rows []int, keys []uint64, n int) []int {
	if len(rows) <= n {
		return rows
	}
	limit := slices.Sorted(slices.Values(table.Pick(keys, rows)))[n]
	return slices.DeleteFunc(rows, func(row int) bool { return keys[row] >= limit })
}

// unitsByLabel returns the first row of each unit, grouped by label and shuffled. A unit is a group of rows that are held
// out together, usually a single row. Regression counts as one label.
func unitsByLabel(d algorithms.Data, seed uint64) [][]int {
	rows, seen := make([][]int, max(1, d.Labels)), map[int32]bool{}
	for i := range d.X {
		if d.Units != nil {
			if seen[d.Units[i]] {
				continue
			}
			seen[d.Units[i]] = true
		}
		y := d.Label(i)
		rows[y] = append(rows[y], i)
	}
	random, keys := rand.New(rand.NewPCG(seed, 0)), unitKeys(d, seed)
	for _, r := range rows {
		if keys != nil {
			slices.SortFunc(r, func(i, j int) int { return cmp.Compare(keys[i], keys[j]) })
		} else {
			random.Shuffle(len(r), func(i, j int) { r[i], r[j] = r[j], r[i] })
		}
	}
	return rows
}

// unitKeys returns a sort key for each row. Rows that must be held out together (a unit) get the same one: the sum of their
// d.Keys, mixed with the seed unless that is 0.
func unitKeys(d algorithms.Data, seed uint64) []uint64 {
	keys := slices.Clone(d.Keys)
	if d.Units != nil {
		sums := map[int32]uint64{}
		for i, key := range keys {
			sums[d.Units[i]] += key
		}
		for i := range keys {
			keys[i] = sums[d.Units[i]]
		}
	}
	for i := 0; i < len(keys) && seed != 0; i++ {
		keys[i] = table.Mix(keys[i] + seed)
	}
	return keys
}

// wholeUnits returns the given rows, plus all rows that must be held out together with one of them (see d.Units).
func wholeUnits(d algorithms.Data, rows []int) (all []int) {
	if d.Units == nil {
		return rows
	}
	taken := map[int32]bool{}
	for _, i := range rows {
		taken[d.Units[i]] = true
	}
	for i, unit := range d.Units {
		if taken[unit] {
			all = append(all, i)
		}
	}
	return all
}

// countUnits counts the independent samples among rows: rows that must be held out together count as one.
func countUnits(d algorithms.Data, rows []int) int {
	if d.Units != nil {
		return len(rowmatch.Count(table.Pick(d.Units, rows)))
	}
	return len(rowmatch.Count(rows))
}

// newFolds returns the test rows of five folds, like StratifiedGroupKFold with d.Units as the groups. A large table is tested
// only in part: it gets fewer folds, with about enoughRows rows in total, or minUnits groups if that is more.
func newFolds(d algorithms.Data, seed uint64) [][]int {
	byLabel := unitsByLabel(d, seed)
	all, tested := countFolds(len(d.X), len(slices.Concat(byLabel...)))
	folds := make([][]int, tested)
	dealt := 0
	for _, ofLabel := range byLabel {
		indexes := make([]int, len(ofLabel)) // the fold of each unit
		for at := range indexes {
			indexes[at] = (dealt + at) % all
		}
		if dealt += len(indexes); d.Keys != nil { // give the lowest keys to the first folds, since only those are kept
			slices.Sort(indexes)
		}
		for at, k := range indexes {
			if k < len(folds) {
				folds[k] = append(folds[k], ofLabel[at])
			}
		}
	}
	for k := range folds {
		folds[k] = wholeUnits(d, folds[k])
	}
	return fewerIfHeavy(d, folds)
}

// countFolds returns into how many folds a table is cut, and how many of them are tested.
func countFolds(rows, units int) (all, tested int) {
	all = min(max(foldCount, (rows+enoughRows-1)/enoughRows), units)
	return all, min(all, max(all*enoughRows/rows, (all*minUnits+units-1)/units))
}

// fewerIfHeavy returns only the first folds if each fit on d takes seconds.
func fewerIfHeavy(d algorithms.Data, folds [][]int) [][]int {
	const heavy, minRows = 3_000_000, 1000
	if len(d.X)*len(d.Categories) > heavy/max(1, d.Labels) {
		return folds[:min(len(folds), 1+(minRows-1)/len(folds[0]))]
	}
	return folds
}

// A fitter fits a model on some rows.
type fitter func(context.Context, algorithms.Data) (algorithms.Classifier, error)

// fitOrBaseline fits a model on d and returns its predict function. If fitting fails (too few rows, or a constant target), the
// function predicts the baseline. Its results are invalid once ctx is cancelled.
func fitOrBaseline(ctx context.Context, d algorithms.Data, fit fitter) (predict func(algorithms.Data) [][]float64) {
	c, err := fit(ctx, d)
	return func(asked algorithms.Data) (answers [][]float64) {
		if err == nil {
			answers, _ = predictAll(ctx, c, asked) // fails only if ctx is cancelled
			return answers
		}
		p := baseline(d)
		for range asked.X {
			answers = append(answers, slices.Clone(p))
		}
		return answers
	}
}

// baseline returns the best constant prediction: the mean, or the class frequencies.
func baseline(d algorithms.Data) []float64 {
	if d.Numbers != nil {
		return []float64{stat.Mean(d.Numbers, nil)}
	}
	p := make([]float64, d.Labels)
	for _, y := range d.Y {
		p[y] += 1 / float64(len(d.Y))
	}
	return p
}

// only returns the given rows of d.
func only(d algorithms.Data, rows []int) algorithms.Data {
	d.X, d.Y, d.Numbers, d.Words = table.Pick(d.X, rows), table.Pick(d.Y, rows), table.Pick(d.Numbers, rows), table.Pick(d.Words, rows)
	d.Units, d.Keys = table.Pick(d.Units, rows), table.Pick(d.Keys, rows)
	d.Individuals = table.Pick(d.Individuals, rows)
	return d
}

// onlyInputs returns d with the given positions of each encoded row, and without free text.
func onlyInputs(d algorithms.Data, inputs []int) algorithms.Data {
	d.X = slices.Clone(d.X)
	for i, x := range d.X {
		d.X[i] = table.Pick(x, inputs)
	}
	d.Categories = table.Pick(d.Categories, inputs)
	d.Words = nil
	d.Dates = nil
	return d
}

// without returns all rows of d except the given ones.
func without(d algorithms.Data, rows []int) algorithms.Data {
	out := make([]bool, len(d.X))
	for _, i := range rows {
		out[i] = true
	}
	others := make([]int, 0, len(d.X)-len(rows))
	for i := range d.X {
		if !out[i] {
			others = append(others, i)
		}
	}
	return only(d, others)
}

// sampleOf returns a reproducible uniform sample of min(n, size) indexes below n, in ascending order.
func sampleOf(n, size int) []int {
	random, indexes := rand.New(rand.NewPCG(0, 0)), make([]int, 0, min(n, size))
	for i := range n {
		if random.IntN(n-i) < size-len(indexes) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}
