package dataset

import (
	"slices"

	"caucus/ml"
)

// findExtremes prepares the ranges of t's columns for trimming. Call it once t.Individuals are known.
func (t *Dataset) findExtremes() {
	for j, c := range t.Columns {
		if !c.Text {
			t.Columns[j] = c.WithExtremes(t.cells[j].Numbers, t.Individuals)
		}
	}
}

// NumberCard describes the target of a regression. It returns nil for classification.
func (t *Dataset) NumberCard() *ml.NumberCard {
	if t.Numbers == nil {
		return nil
	}
	sorted := slices.Sorted(slices.Values(t.Numbers))
	card := &ml.NumberCard{Min: sorted[0], Max: sorted[len(sorted)-1], Typical: sorted[len(sorted)/2], Form: t.form}
	return card.WithRange(card.Column().WithExtremes(t.Numbers, t.Individuals))
}
