package dataset

import (
	"fmt"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// Values of Options.As: whether a numeric target means regression or classification.
const (
	AsNumber = "number"
	AsLabels = "labels" // each distinct number is a class
)

// numbers puts the numbers to predict into t, and leaves out rows without one.
func (f *file) numbers(t *Dataset, c *table.Column) error {
	if c.Form.Text || c.Form.Date != "" {
		return fmt.Errorf("%s cannot be predicted as a number: it holds %s", c.Name, map[bool]string{true: "texts", false: "dates"}[c.Form.Text])
	}
	c.Read(c.Form)
	t.form = table.Form{Percent: c.Form.Percent, Fractions: c.Form.Fractions, Notation: c.Form.Notation}
	keep := make([]bool, f.Rows)
	for i, x := range c.Numbers {
		if keep[i] = !math.IsNaN(x); keep[i] {
			t.Numbers = append(t.Numbers, x)
		}
	}
	if len(t.Numbers) < 2 || slices.Min(t.Numbers) == slices.Max(t.Numbers) {
		return fmt.Errorf("%s cannot be predicted: at least two different numbers are needed", c.Name)
	}
	f.keepRows(t, c, keep)
	return nil
}

// NumberCard describes the target of a regression. It returns nil for classification.
func (t *Dataset) NumberCard() *ml.NumberCard {
	if t.Numbers == nil {
		return nil
	}
	sorted := slices.Sorted(slices.Values(t.Numbers))
	return &ml.NumberCard{Min: sorted[0], Max: sorted[len(sorted)-1], Typical: sorted[len(sorted)/2], Form: t.form}
}

// Answer returns the right answer of a row as text.
func (t *Dataset) Answer(i int) string {
	if t.Numbers != nil {
		return ml.Number(t.Numbers[i]).String()
	}
	return t.Labels[t.Y[i]]
}
