package algorithms

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
)

// missing is the bin of missing values. All other bins have lower numbers.
const missing = 255

// bins replace each value by the number of its quantile bin, one of at most 255 per column. Trees can then compare bytes, and
// need not sort values.
type bins struct {
	Places targetEncoding `json:"places"` // turns categories into numbers before binning
	Cuts   [][]float64    `json:"cuts"`   // for each column, the largest value of each bin but the last
}

func newBins(d Data, maxBins int) bins {
	const enough = 30_000 // sample size for finding the bin edges
	b := bins{newTargetEncoding(d), make([][]float64, len(d.Categories))}
	few := limitRows(d, enough, rand.New(rand.NewPCG(0, 0)))
	values := make([]float64, 0, len(few.X))
	for j := range d.Categories {
		values = values[:0]
		for _, row := range few.X {
			if v := b.Places.value(j, row[j]); !math.IsNaN(v) {
				values = append(values, v)
			}
		}
		slices.Sort(values)
		b.Cuts[j] = cuts(values, maxBins)
	}
	return b
}

// cuts returns the bin edges for sorted values, at their quantiles.
func cuts(values []float64, maxBins int) []float64 {
	out, different := []float64{}, slices.Compact(slices.Clone(values))
	if len(different) <= maxBins {
		values, maxBins = different, len(different)
	}
	for k := 1; k < maxBins; k++ {
		at := k * len(values) / maxBins
		cut := values[at-1]/2 + values[at]/2
		if cut < values[len(values)-1] && (len(out) == 0 || cut > out[len(out)-1]) {
			out = append(out, cut)
		}
	}
	return out
}

func (b *bins) bin(column int, v float64) uint8 {
	v = b.Places.value(column, v)
	if math.IsNaN(v) {
		return missing
	}
	cuts, below := b.Cuts[column], 0
	for n := len(cuts); n > 0; n /= 2 { // a binary search without a branch
		isAbove := 0
		if v > cuts[below+(n-1)/2] {
			isAbove = 1
		}
		below += isAbove * ((n + 1) / 2)
	}
	return uint8(below)
}

// grid returns rows of zeros that share one piece of memory.
func grid[T any](rows, width int) [][]T {
	out, all := make([][]T, rows), make([]T, rows*width)
	for i := range out {
		out[i] = all[i*width:][:width:width]
	}
	return out
}

// rows returns the bin of each value of x, indexed by row and column.
func (b *bins) rows(x [][]float64) [][]uint8 {
	out := grid[uint8](len(x), len(b.Cuts))
	for i, row := range x {
		for j, v := range row {
			out[i][j] = b.bin(j, v)
		}
	}
	return out
}

// columns returns the bin of each value of x, indexed by column and row.
func (b *bins) columns(x [][]float64) [][]uint8 {
	out := grid[uint8](len(b.Cuts), len(x))
	for j := range out {
		for i, row := range x {
			out[j][i] = b.bin(j, row[j])
		}
	}
	return out
}

func (b *bins) check(labels int) error {
	if len(b.Places) != len(b.Cuts) {
		return errors.New("its features are incomplete")
	}
	for _, cuts := range b.Cuts {
		if len(cuts) >= missing {
			return errors.New("a feature has too many bins")
		}
	}
	return checkSize(make([]int, len(b.Cuts)), labels)
}
