package onnx

import (
	"context"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/dataset"
)

// regressor returns an operator that computes one number for each row. work is what a row costs. If there are trees,
// compute also gets the sum of their scores.
func regressor(work int, trees *forest, compute func(row []float64, sum float64) float64) operator {
	return func(c *call) *tensor {
		rows, width := c.in[0].shape[0], c.width(1)
		numbers := c.empty(rows, 1)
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

// checkPlainNumber refuses a regressor that predicts several numbers, or transforms its number.
func (n *node) checkPlainNumber() {
	if targets := int(n.number("targets", n.number("n_targets", 1))); targets != 1 {
		fail("This model predicts %d columns at once. Caucus needs one that predicts a single number", targets)
	}
	if name := n.text("post_transform", "NONE"); name != "NONE" {
		unsupported(n.op + " with " + name)
	}
}

func linearRegressor(n *node) operator {
	weights, start := n.list("coefficients"), n.number("intercepts", 0)
	n.checkPlainNumber()
	return regressor(len(weights), nil, func(row []float64, _ float64) float64 {
		checkWidth(len(weights) == len(row))
		return start + dot(row, weights)
	})
}

func supportVectorRegressor(n *node) operator {
	weights, vectors, start := n.list("coefficients"), n.list("support_vectors"), n.number("rho", 0)
	kernel := n.kernel()
	if n.number("n_supports", 0) == 0 || n.number("one_class", 0) != 0 {
		unsupported(n.op + " without support vectors")
	}
	n.checkPlainNumber()
	return regressor(len(vectors)+len(weights), nil, func(row []float64, _ float64) float64 {
		checkWidth(len(vectors) == len(weights)*len(row))
		sum := start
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
		unsupported("trees of which the " + how + " counts")
	}
	start := n.number("base_values", 0)
	return f.regressor(func(sum float64) float64 { return start + sum/count })
}

// counted returns the model with how many rows of a table have each of its words.
func (m *Model) counted(t *dataset.Dataset) *Model {
	counted := *m
	counted.card.Columns = slices.Clone(m.card.Columns)
	for i, c := range m.card.Columns {
		if j := ml.FindName(ml.Names(t.Columns), c.Name); j >= 0 && c.Uses != nil && t.Columns[j].Uses != nil {
			counted.card.Columns[i].Uses = t.Columns[j].Uses
		}
	}
	return &counted
}

// Measured returns the model with what a table says: between which numbers its columns and its answers are, how far
// off it is there, and the names that the file lacks. The table must have all columns.
func (m *Model) Measured(ctx context.Context, t *dataset.Dataset) (*Model, error) {
	if m = m.counted(t); !m.file.number || t.Numbers == nil {
		return m, nil
	}
	named := m.Named(ml.Card{Target: t.Target, Columns: t.Columns}).(*Model)
	columns := slices.Clone(named.card.Columns)
	places := make([]int, len(columns))
	for i, c := range columns {
		if places[i] = (ml.Card{Columns: t.Columns}).Find(c.Name); places[i] < 0 {
			return m, nil
		}
		if known := t.Columns[places[i]]; known.Text == c.Text && len(c.Values) == 0 {
			columns[i], columns[i].Name = known, c.Name
		}
	}
	named.card.Columns = columns
	rows := make([]ml.Row, t.Len())
	for i := range rows {
		all := t.Row(i)
		for _, place := range places {
			rows[i] = append(rows[i], all[place])
		}
	}
	answers, err := m.Predict(ctx, rows)
	if err != nil {
		return nil, err
	}
	var numbers, errors []float64
	number := t.NumberCard()
	for i, p := range answers {
		if p.Abstain == "" {
			x := number.Clamp(p.Number)
			numbers, errors = append(numbers, x), append(errors, math.Abs(x-t.Numbers[i]))
		}
	}
	if len(errors) > 0 {
		number.Measure(numbers, errors)
	}
	named.card.Number = number
	return named, nil
}

// regressions are XGBoost's objectives for numbers, and what makes a number of the sum of all trees.
var regressions = map[string]func(float64) float64{
	"reg:squarederror":     same,
	"reg:squaredlogerror":  same,
	"reg:absoluteerror":    same,
	"reg:pseudohubererror": same,
	"reg:gamma":            math.Exp,
	"reg:tweedie":          math.Exp,
	"count:poisson":        math.Exp,
}

func same(x float64) float64 { return x }

// regressor makes a file of a model that predicts a number.
func (l *learner) regressor() *file {
	f, final := l.forest(), regressions[l.Objective.Name]
	start := l.base()[0]
	if final(0) == 1 { // the file has it as a number, not as a sum
		start = math.Log(start)
	}
	n := &node{op: "trees", in: []string{"X"}, out: []string{"number"}}
	n.operate = f.regressor(func(sum float64) float64 { return final(start + sum) })
	file := l.file(n)
	file.number = true
	return file
}

// regressor adds up the scores of all trees. final makes a number of the sum.
func (f *forest) regressor(final func(sum float64) float64) operator {
	if slices.ContainsFunc(f.leaves, func(s share) bool { return s.label != 0 }) {
		panic(errMisfit)
	}
	return regressor(len(f.nodes), f, func(_ []float64, sum float64) float64 { return final(sum) })
}
