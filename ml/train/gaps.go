package train

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/ml/algorithms"
)

// A gapTest measures how much worse a regression model is on held-out rows when one feature is missing.
type gapTest struct {
	total   float64         // the sum of the absolute errors on the rows as they are
	without map[int]float64 // the same with one column blanked, by its index
}

// try adds model c's errors on the rows of d. tried has the indexes of the columns to blank.
func (g *gapTest) try(c algorithms.Classifier, d algorithms.Data, columns []ml.Column, tried []int) {
	if d.Numbers == nil {
		return
	}
	if g.without == nil {
		g.without = map[int]float64{}
	}
	g.total += floats.Sum(errorsOf(c.Predict(d.X, d.Words), d))
	for _, column := range tried {
		blanked := withMissing(d, inputsOf(columns, []int{column}))
		if columns[column].IsFreeText() {
			blanked.Words = make([][]string, len(d.X))
		}
		g.without[column] += floats.Sum(errorsOf(c.Predict(blanked.X, blanked.Words), d))
	}
}

// withMissing returns a copy of d in which these inputs are missing.
func withMissing(d algorithms.Data, inputs []int) algorithms.Data {
	d.X = slices.Clone(d.X)
	for i := range d.X {
		d.X[i] = slices.Clone(d.X[i])
		for _, j := range inputs {
			d.X[i][j] = math.NaN()
		}
	}
	return d
}

// writeTo sets GapCost in the columns that were tried.
func (g *gapTest) writeTo(columns []ml.Column) {
	const maxCost, tiny = 1000, 1e-300
	for j, total := range g.without {
		if rise := 100 * (total - g.total) / max(g.total, tiny); rise > 0 {
			columns[j].GapCost = int(ml.RoundSignificant(math.Round(min(rise, maxCost)), 2))
		}
	}
}
