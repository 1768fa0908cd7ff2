// Package shapley estimates Shapley values by permutation sampling. It calls no model: a [Plan] lists the rows to predict,
// so that they can be sent in one batch.
//
// A walk starts at a background row, and takes on the explained row's values, one feature at a time, in a random order. Each
// step's change of the output is credited to that feature. The mean over all walks estimates its interventional Shapley value.
package shapley

import (
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// A Plan has one walk from each background row to the explained row.
type Plan struct {
	// Rows are the rows to predict. The first is the explained row, and each walk adds at most one for each feature.
	Rows  []ml.Row
	walks [][]step
}

// A step leaves Rows[from] by setting one feature. It arrives at the next step's row or, at last, at Rows[0].
type step struct{ from, feature int }

// NewPlan returns the plan for explaining row. The background rows must have its length. Equal arguments give equal plans.
func NewPlan(row ml.Row, background []ml.Row) Plan {
	p := Plan{Rows: []ml.Row{row}}
	random := rand.New(rand.NewPCG(1, 1))
	var order []int
	for i, current := range background {
		if i%2 == 0 {
			order = random.Perm(len(row))
		} else {
			slices.Reverse(order) // antithetic sampling lowers the variance
		}
		var walk []step
		for _, feature := range order {
			if current[feature] == row[feature] {
				continue
			}
			walk = append(walk, step{from: len(p.Rows), feature: feature})
			p.Rows = append(p.Rows, current)
			current = slices.Clone(current)
			current[feature] = row[feature]
		}
		p.walks = append(p.walks, walk)
	}
	return p
}

// Values explain each output of a model, such as the probability of each class. Base and all Contributions sum to it.
type Values struct {
	Base          []float64   // the mean output for the background
	Contributions [][]float64 // by feature, then by output
}

// Values returns the estimate, given the model's outputs for each of p.Rows. A row without a prediction has nil, and its
// walk is left out. If that leaves less than half of the walks, the estimate would be biased, and ok is false.
func (p Plan) Values(outputs [][]float64) (v Values, ok bool) {
	hasFailed := func(s step) bool { return outputs[s.from] == nil }
	walks := slices.DeleteFunc(slices.Clone(p.walks), func(walk []step) bool { return slices.ContainsFunc(walk, hasFailed) })
	if outputs[0] == nil || 2*len(walks) < max(1, len(p.walks)) {
		return Values{}, false
	}
	width := len(outputs[0])
	v.Base = make([]float64, width)
	for range p.Rows[0] {
		v.Contributions = append(v.Contributions, make([]float64, width))
	}
	share := 1 / float64(len(walks))
	change := make([]float64, width)
	for _, walk := range walks {
		after := outputs[0]
		for _, s := range slices.Backward(walk) {
			before := outputs[s.from]
			floats.AddScaled(v.Contributions[s.feature], share, floats.SubTo(change, after, before))
			after = before
		}
		floats.AddScaled(v.Base, share, after)
	}
	return v, true
}
