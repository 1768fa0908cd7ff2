package fit

import (
	"context"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml/models"
)

// enoughRows tell how good a model is.
const enoughRows = 6000

// heldOut is what a model said about rows that it had not seen, before it was calibrated.
type heldOut struct {
	rows    []int
	answers [][]float64
}

// rowsByLabel returns the rows of each label, in a random order. Numbers are like a single label.
func rowsByLabel(d models.Data, seed uint64) [][]int {
	rows := make([][]int, max(1, d.Labels))
	for i := range d.X {
		y := 0
		if d.Numbers == nil {
			y = d.Y[i]
		}
		rows[y] = append(rows[y], i)
	}
	random := rand.New(rand.NewPCG(seed, 0))
	for _, r := range rows {
		random.Shuffle(len(r), func(i, j int) { r[i], r[j] = r[j], r[i] })
	}
	return rows
}

// holdOut returns 30 % of the rows of each label, or about 10,000 rows if that is less. It never
// returns all rows of a label.
func holdOut(d models.Data, seed uint64) (held []int) {
	for _, r := range rowsByLabel(d, seed) {
		n := int(float64(len(r)) * min(0.3, 10_000/float64(len(d.X))))
		held = append(held, r[:min(max(1, n), len(r)-1)]...)
	}
	slices.Sort(held)
	return held
}

// newFolds deals the rows into five folds, each with its share of each label. Of a large table it returns fewer
// folds, which have at most enoughRows together.
func newFolds(d models.Data, seed uint64) [][]int {
	n := len(d.X)
	all := max(min(5, n), (n+enoughRows-1)/enoughRows)
	folds := make([][]int, min(all, all*enoughRows/n))
	for at, i := range slices.Concat(rowsByLabel(d, seed)...) {
		if k := at % all; k < len(folds) {
			folds[k] = append(folds[k], i)
		}
	}
	return folds
}

// crossValidate asks about the rows of each fold, with a model that has learnt from all other rows.
func crossValidate(ctx context.Context, d models.Data, folds [][]int, fit func(models.Data) (*withWords, error)) (heldOut, error) {
	h := heldOut{rows: slices.Concat(folds...)}
	for _, fold := range folds {
		rest := without(d, fold)
		c, err := fit(rest)
		if err != nil { // the other rows can be too few, or all have the same number
			p := guess(rest)
			for range fold {
				h.answers = append(h.answers, slices.Clone(p))
			}
			continue
		}
		p, err := predictAll(ctx, c, only(d, fold))
		if err != nil {
			return heldOut{}, err
		}
		h.answers = append(h.answers, p...)
	}
	return h, ctx.Err()
}

// guess returns the best answer that needs no column.
func guess(d models.Data) []float64 {
	if d.Numbers != nil {
		return []float64{stat.Mean(d.Numbers, nil)}
	}
	p := make([]float64, d.Labels)
	for _, y := range d.Y {
		p[y] += 1 / float64(len(d.Y))
	}
	return p
}

// only returns some rows of d.
func only(d models.Data, rows []int) models.Data {
	d.X, d.Y, d.Numbers, d.Words = pick(d.X, rows), pick(d.Y, rows), pick(d.Numbers, rows), pick(d.Words, rows)
	return d
}

// without returns the other rows of d.
func without(d models.Data, rows []int) models.Data {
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

// pick returns the values at some places. nil stays nil.
func pick[T any](values []T, places []int) []T {
	if values == nil {
		return nil
	}
	picked := make([]T, len(places))
	for k, i := range places {
		picked[k] = values[i]
	}
	return picked
}

// sampleOf returns the places of a fair sample of n things, in their order: all, if they are not more than most.
func sampleOf(n, most int) []int {
	random, places := rand.New(rand.NewPCG(0, 0)), make([]int, 0, min(n, most))
	for i := range n {
		if random.IntN(n-i) < most-len(places) {
			places = append(places, i)
		}
	}
	return places
}
