package shapley

import (
	"cmp"
	"slices"

	"caucus/ml"
)

// Alternatives returns n values that represent those of the background that differ from given, so a common one repeats.
// If none differs, they are missing values.
func (s Source) Alternatives(c ml.Column, given ml.Value, n int) []ml.Value {
	const draws = 500 // enough to meet a category that 1% of the rows have
	var others []ml.Value
	for _, row := range s.Background(ml.Row{given}, []Feature{{Column: c}}, draws) {
		if row[0] != given {
			others = append(others, row[0])
		}
	}
	slices.SortFunc(others, func(a, b ml.Value) int {
		if c.Text {
			return cmp.Compare(a.String(), b.String())
		}
		x, _ := c.Read(a)
		y, _ := c.Read(b)
		return cmp.Compare(x, y)
	})
	quantiles := make([]ml.Value, n)
	for i := 0; i < n && others != nil; i++ {
		quantiles[i] = others[(2*i+1)*len(others)/(2*n)]
	}
	return quantiles
}
