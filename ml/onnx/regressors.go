package onnx

import (
	"context"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

// regressor returns an operator that predicts one number per row by calling compute. compute gets the row, and the sum of
// the trees' outputs (0 without trees). The parameter work is the cost per row, which counts towards the limit maxWork.
func regressor(work int, trees *forest, compute func(row []float64, sum float64) float64) operator {
	return func(c *call) *tensor {
		rows, width := c.in[0].shape[0], c.width(1)
		numbers := c.zeros(rows, 1)
		c.spend(rows * work)
		if trees != nil {
			trees.add(c.in[0].nums, width, numbers.nums, 1)
		}
		for i, sum := range numbers.nums {
			numbers.nums[i] = c.round(compute(c.in[0].nums[i*width:(i+1)*width], sum))
		}
		return numbers
	}
}

// checkPlainNumber rejects a regressor that has several targets or a post_transform.
func (n *node) checkPlainNumber() {
	if targets := int(n.number("targets", n.number("n_targets", 1))); targets != 1 {
		fail("This model has %d outputs. Caucus supports only single-output regression", targets)
	}
	if name := n.text("post_transform", "NONE"); name != "NONE" {
		unsupported(n.op + " with " + name)
	}
}

func linearRegressor(n *node) operator {
	weights, intercept := n.list("coefficients"), n.number("intercepts", 0)
	n.checkPlainNumber()
	return regressor(len(weights), nil, func(row []float64, _ float64) float64 {
		checkWidth(len(weights) == len(row))
		return intercept + dot(row, weights)
	})
}

func supportVectorRegressor(n *node) operator {
	weights, vectors, intercept := n.list("coefficients"), n.list("support_vectors"), n.number("rho", 0)
	kernel := n.kernel()
	if n.number("n_supports", 0) == 0 || n.number("one_class", 0) != 0 {
		unsupported(n.op + " without support vectors")
	}
	n.checkPlainNumber()
	return regressor(len(vectors)+len(weights), nil, func(row []float64, _ float64) float64 {
		checkWidth(len(vectors) == len(weights)*len(row))
		sum := intercept
		for i, weight := range weights {
			sum += weight * kernel(row, vectors[i*len(row):(i+1)*len(row)])
		}
		return sum
	})
}

func treeRegressor(n *node) operator {
	n.checkPlainNumber()
	f, count := n.forest("target"), 1.0
	switch how := n.text("aggregate_function", "SUM"); how {
	case "SUM":
	case "AVERAGE":
		count = float64(len(f.roots))
	default:
		unsupported("trees aggregated by " + how)
	}
	intercept := n.number("base_values", 0)
	return f.regressor(func(sum float64) float64 { return intercept + sum/count })
}

// withCategoryCounts returns a copy of the model whose card has the category frequencies of t.
func (m *Model) withCategoryCounts(t *dataset.Dataset) *Model {
	counted := *m
	counted.card.Columns = slices.Clone(m.card.Columns)
	find := ml.NameFinder(ml.Names(t.Columns))
	for i, c := range m.card.Columns {
		if j := find(c.Name); j >= 0 && c.Uses != nil && t.Columns[j].Uses != nil {
			counted.card.Columns[i].Uses = t.Columns[j].Uses
		}
	}
	return &counted
}

// withBooleanClasses returns the model with the classes False and True if t has those. Model files store them as 0 and 1.
func (m *Model) withBooleanClasses(t *dataset.Dataset) *Model {
	no, yes := ml.MatchLabel(t.Labels, "False"), ml.MatchLabel(t.Labels, "True")
	if m.namedLabels || len(m.labels) != 2 || len(t.Labels) != 2 || no < 0 || yes < 0 {
		return m
	}
	named := *m
	named.card.Labels = []string{t.Labels[no], t.Labels[yes]}
	return &named
}

// Measured returns a copy of the model with its model card completed from the table t. Every model gets category
// frequencies. A regressor whose columns are all in t also gets value ranges, any names that it lacks, and its error on t.
func (m *Model) Measured(ctx context.Context, t *dataset.Dataset) (*Model, error) {
	m = m.withCategoryCounts(t).withBooleanClasses(t)
	if !m.file.number || t.Numbers == nil {
		return m, nil
	}
	named := m.Named(ml.Card{Target: t.Target, Columns: t.Columns}).(*Model)
	columns := slices.Clone(named.card.Columns)
	indexes := make([]int, len(columns))
	find := ml.NameFinder(ml.Names(t.Columns))
	for i, c := range columns {
		if indexes[i] = find(c.Name); indexes[i] < 0 {
			return m, nil
		}
		if known := t.Columns[indexes[i]]; known.Text == c.Text && len(c.Values) == 0 {
			columns[i], columns[i].Name = known, c.Name
		}
	}
	named.card.Columns = columns
	rows := make([]ml.Row, t.Len())
	for i := range rows {
		rows[i] = table.Pick(t.Cells(i), indexes)
	}
	answers, err := m.Predict(ctx, rows)
	if err != nil {
		return nil, err
	}
	var numbers, errors []float64
	number := t.NumberCard()
	for i, p := range answers {
		if p.Abstain == "" {
			numbers = append(numbers, p.Number)
			errors = append(errors, math.Abs(p.Number-t.Numbers[i]))
		}
	}
	if len(errors) > 0 {
		number.Measure(numbers, errors)
	}
	named.card.Number = number
	return named, nil
}

// regressor returns an operator that sums the scores of all trees and applies final to the sum.
func (f *forest) regressor(final func(sum float64) float64) operator {
	if slices.ContainsFunc(f.leaves, func(s leafScore) bool { return s.label != 0 }) {
		panic(errUnsupported)
	}
	return regressor(len(f.nodes), f, func(_ []float64, sum float64) float64 { return final(sum) })
}
