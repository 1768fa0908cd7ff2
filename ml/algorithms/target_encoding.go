package algorithms

import (
	"math"
	"slices"
)

// targetEncoding lets a model treat categories as numbers. Each category is replaced by the share of
// its rows that have one chosen label or, for regression, by its mean target.
type targetEncoding [][]float64 // indexed by column and category; nil for a numeric column

func newTargetEncoding(d Data) targetEncoding {
	p := make(targetEncoding, len(d.Categories))
	for j, n := range d.Categories {
		if n > 0 {
			p[j] = encodeCategories(d, j)
		}
	}
	return p
}

// encodeCategories returns a number for each category of a column: its mean target or, in classification, the fraction of
// its rows that have one chosen label. It chooses the label whose fraction varies most between categories.
func encodeCategories(d Data, column int) []float64 {
	const prior = 10 // smoothing, in rows: pulls rare categories towards the mean
	rows := make([]float64, d.Categories[column])
	counts := grid[float64](max(1, d.Labels), len(rows)) // rows per label and category, or target sums for regression
	known := 0.0
	for i, row := range d.X {
		if v := row[column]; v >= 0 && v < float64(len(rows)) {
			rows[int(v)]++
			known++
			if d.Numbers != nil {
				counts[0][int(v)] += d.Numbers[i]
			} else {
				counts[d.Y[i]][int(v)]++
			}
		}
	}
	var best []float64
	maxSpread := -1.0
	for _, shares := range counts {
		total := 0.0
		for _, n := range shares {
			total += n
		}
		mean, spread := total/max(known, 1), 0.0
		for c, n := range shares {
			shares[c] = (n + prior*mean) / (rows[c] + prior)
			spread += rows[c] * (shares[c] - mean) * (shares[c] - mean)
		}
		if spread > maxSpread {
			best, maxSpread = shares, spread
		}
	}
	return best
}

// value returns the encoding of category v, or NaN if it is unseen. In a numeric column it returns v.
func (p targetEncoding) value(column int, v float64) float64 {
	if p[column] == nil {
		return v
	}
	if v >= 0 && v < float64(len(p[column])) {
		return p[column][int(v)]
	}
	return math.NaN()
}

// transform returns the rows with each category replaced by its encoding.
func (p targetEncoding) transform(x [][]float64) [][]float64 {
	if !slices.ContainsFunc(p, func(numbers []float64) bool { return numbers != nil }) {
		return x
	}
	out := grid[float64](len(x), len(p))
	for i, row := range x {
		for j, v := range row {
			out[i][j] = p.value(j, v)
		}
	}
	return out
}
