// Package ordering checks whether a model that reads its features by position gets them in the right order. It
// correlates the model's predictions with a reference, and tries whether another order fits clearly better.
package ordering

import (
	"cmp"
	"context"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

// Thresholds for the correlation of two models' predictions. A gain is how much a swap of columns raises that correlation.
// They were measured on 72 pairs of models on 8 tables. Even with the right column order, 18 pairs correlated below 0.6, and
// swaps gained up to 0.17 by chance. These thresholds detect 66 of 76 harmful orders.
const (
	MinCorrelation = 0.6  // a lower correlation does not confirm the column order
	minGain        = 0.08 // a smaller gain from reordering the columns is noise
	ClearGain      = 0.25 // a larger gain always counts; a smaller one must close 60% of the gap to a correlation of 1
	maxSwaps       = 3
)

// A Trial holds test rows and the reference answers that a model with the right column order should reproduce.
type Trial struct {
	Card    ml.Card
	Rows    []ml.Row
	Answers []ml.Prediction
}

// A Verdict is the result of checking a model's column order.
type Verdict int

// The verdicts.
const (
	Untried Verdict = iota // one of the models did not answer: try again later
	Unsure                 // there is no evidence for or against the order
	Right                  // the two models' predictions correlate
	Wrong                  // another order is clearly better
	Proven                 // the model predicts the true classes, so its features and its classes are in order
)

// Halves splits the rows.
func (t Trial) Halves() (first, second Trial) {
	half := len(t.Rows) / 2
	return Trial{t.Card, t.Rows[:half], t.Answers[:half]}, Trial{t.Card, t.Rows[half:], t.Answers[half:]}
}

// Budget returns how many rows and column swaps the order check may use for m.
func Budget(m ml.Model) (rows, swaps int) {
	card := m.Card()
	isSlow := card.Kind == wire.Query{}.Kind() || card.Kind == wire.Gradio{}.Kind() || len(card.Columns) > 200
	switch {
	case card.Asks != "": // a remote server may be behind a tunnel that limits requests
		return 60, 0
	case isSlow: // these models take long for each row
		return 100, 10
	}
	return 300, 120
}

// BetterOrder returns the correlation of m's predictions with the reference answers, and a permutation of the columns that
// clearly raises it, or nil.
func (t Trial) BetterOrder(ctx context.Context, m ml.Model) (baseline float64, order []int) {
	all := Indexes(len(t.Card.Columns))
	baseline = t.Correlation(ctx, m, all)
	return baseline, t.Improve(ctx, m, baseline, all, nil)
}

// Improve returns a permutation that clearly raises the correlation above baseline, or nil. It greedily applies the best swap
// of two movable columns, up to maxSwaps times. In the first step it also tries the guesses.
func (t Trial) Improve(ctx context.Context, m ml.Model, baseline float64, movable []int, guesses [][]int) []int {
	threshold := baseline + min(max(0.6*(1-baseline), minGain), ClearGain)
	if threshold >= 1 {
		return nil
	}
	_, budget := Budget(m)
	best := baseline
	order := Indexes(len(t.Card.Columns))
	for range maxSwaps {
		from := order
		for _, other := range append(swapsOf(from, movable, budget), guesses...) {
			if ctx.Err() != nil {
				break
			}
			if r := t.Correlation(ctx, m, other); r > best {
				best = r
				order = other
			}
		}
		if slices.Equal(from, order) || baseline >= MinCorrelation {
			break // if the order was plausible, more swaps would only fit noise
		}
		guesses = nil
	}
	if best <= threshold {
		return nil
	}
	return order
}

// swapsOf returns up to limit copies of order with two movable positions swapped, neighbours first.
func swapsOf(order, movable []int, limit int) (all [][]int) {
	for apart := 1; apart < len(movable); apart++ {
		for i := 0; i+apart < len(movable) && len(all) < limit; i++ {
			a, b := movable[i], movable[i+apart]
			swapped := slices.Clone(order)
			swapped[a], swapped[b] = order[b], order[a]
			all = append(all, swapped)
		}
	}
	return all
}

// Common returns orders that a few swaps would not reach: alphabetical, reversed, and shifted by one.
func Common(columns []ml.Column, movable []int) [][]int {
	n := len(columns)
	if len(movable) < n || n < 3 {
		return nil
	}
	sorted, reversed := Indexes(n), Indexes(n)
	slices.SortFunc(sorted, func(a, b int) int { return cmp.Compare(columns[a].Name, columns[b].Name) })
	slices.Reverse(reversed)
	return [][]int{sorted, reversed, append(Indexes(n)[1:], 0), append([]int{n - 1}, Indexes(n-1)...)}
}

// Indexes returns 0, 1, ..., n-1.
func Indexes(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}

// Correlation predicts the trial's rows with permuted columns, and correlates the result with the reference answers. It
// returns 0 if the correlation is negative or undefined, or if most rows get no answer.
func (t Trial) Correlation(ctx context.Context, m ml.Model, order []int) float64 {
	var rows []ml.Row
	for _, row := range t.Rows {
		rows = append(rows, table.Pick(row, order))
	}
	answers, err := m.Predict(ctx, rows)
	if err != nil {
		return 0
	}
	var own, other []ml.Prediction
	for i, p := range answers {
		if p.Abstain == "" && t.Answers[i].Abstain == "" {
			own = append(own, p)
			other = append(other, t.Answers[i])
		}
	}
	if 2*len(own) < len(rows) {
		return 0
	}
	var x, y []float64
	card := m.Card().Canonical()
	if card.Number != nil {
		x, y = centred(own, -1), centred(other, -1)
	}
	for i, label := range card.Labels {
		if j := contract.LabelIndex(t.Card.Labels, label); j >= 0 {
			x = append(x, centred(own, i)...)
			y = append(y, centred(other, j)...)
		}
	}
	if r := floats.Dot(x, y) / (floats.Norm(x, 2)*floats.Norm(y, 2) + 1e-12); r > 0 {
		return r
	}
	return 0
}

// centred returns each answer's probability for label, minus the mean. If label is -1, it uses the predicted numbers.
func centred(answers []ml.Prediction, label int) []float64 {
	list := make([]float64, len(answers))
	for i, p := range answers {
		switch {
		case label < 0:
			list[i] = p.Number
		case label < len(p.Probabilities):
			list[i] = p.Probabilities[label]
		case label == p.Label:
			list[i] = 1
		}
	}
	floats.AddConst(-stat.Mean(list, nil), list)
	return list
}

// IsGain reports whether one correlation on n rows exceeds another by two standard errors, after Fisher's transformation.
func IsGain(before, after float64, n int) bool {
	const limit = 0.999 // the transformation of 1 is infinite
	return math.Atanh(min(after, limit))-math.Atanh(min(before, limit)) > 2*math.Sqrt(2/float64(n-3))
}
