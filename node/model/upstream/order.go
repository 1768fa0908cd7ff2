package upstream

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

// This file checks whether a model without column names expects its columns in the same order as a teammate's model.

// Thresholds for the correlation of two models' predictions. A gain is how much a swap of columns raises that correlation.
// They were measured on 72 pairs of models on 8 tables. Even with the right column order, 18 pairs correlated below 0.6, and
// swaps gained up to 0.17 by chance. These thresholds detect 66 of 76 harmful orders.
const (
	minCorrelation = 0.6  // a lower correlation does not confirm the column order
	minGain        = 0.08 // a smaller gain from reordering the columns is noise
	clearGain      = 0.25 // a larger gain always counts; a smaller one must close 60% of the gap to a correlation of 1
	maxSwaps       = 3
	provenFit      = 0.9 // with the true Iris classes; allows two errors in 30 rows
)

// A trial holds test rows and the reference answers that a model with the right column order should reproduce.
type trial struct {
	card    ml.Card
	rows    []ml.Row
	answers []ml.Prediction
}

// A verdict is the result of checking a model's column order.
type verdict int

const (
	untried    verdict = iota // one of the models did not answer: try again later
	unsure                    // there is no evidence for or against the order
	rightOrder                // the two models' predictions correlate
	wrongOrder                // another order is clearly better
	proven                    // the model predicts the true classes, so its features and its classes are in order
)

// compare checks m's column order by comparing its predictions with mate's on synthetic rows. No real row is sent.
func compare(ctx context.Context, m ml.Model, mate Teammate) verdict {
	if mate.Predict == nil || mate.Card.MaxRows > 0 { // don't spend the quota of a rate-limited or paid model
		return unsure
	}
	rows, _ := trialBudget(m)
	t := trial{card: mate.Card, rows: syntheticRows(mate, rows)}
	var err error
	if t.answers, err = mate.Predict(ctx, t.rows); err != nil || len(t.answers) != len(t.rows) {
		return untried
	}
	switch baseline, better := t.betterOrder(ctx, m); {
	case ctx.Err() != nil:
		return untried
	case better != nil:
		return wrongOrder
	case baseline < minCorrelation:
		return unsure
	}
	return rightOrder
}

// asIris gives a model with four unnamed columns the Iris names in their standard order, and checks that order. It returns
// nil if the team or the model does not predict Iris.
func asIris(ctx context.Context, own ml.Nameless, team ml.Card) (ml.Model, verdict) {
	if columns := own.Card().Columns; !team.IsIris() || len(columns) != 4 || !isNumbered(columns) {
		return nil, untried
	}
	iris := dataset.Iris()
	t := trial{card: ml.Card{Target: iris.Target, Labels: iris.Labels, Columns: iris.Columns}}
	named := own.Named(t.card)
	if !named.Card().Canonical().IsIris() {
		return nil, untried
	}
	for i := 0; i < iris.Len(); i += 5 {
		t.rows, t.answers = append(t.rows, iris.Row(i)), append(t.answers, ml.Prediction{Label: iris.Y[i]})
	}
	// Skip the check for a model that knows only some of the Iris species, since it is often wrong in any column order. Skip
	// it for a remote model too, since tunnels limit the number of requests.
	if c := named.Card(); len(c.Labels) == len(iris.Labels) && c.Asks == "" && isPositional(ctx, named) {
		switch fit, better := t.betterOrder(ctx, named); {
		case better != nil || ctx.Err() != nil:
			return named, wrongOrder
		case fit >= provenFit:
			return named, proven
		}
	}
	return named, rightOrder
}

// trialBudget returns how many rows and column swaps the order check may use for m.
func trialBudget(m ml.Model) (rows, swaps int) {
	switch card := m.Card(); {
	case card.Asks != "": // a remote server may be behind a tunnel that limits requests
		return 60, 0
	case card.Kind == wire.Query{}.Kind() || card.Kind == wire.Gradio{}.Kind() || len(card.Columns) > 200: // these models take long for each row
		return 100, 10
	}
	return 300, 120
}

// betterOrder returns the correlation of m's predictions with the reference answers, and a permutation of the columns that
// clearly raises it, or nil.
func (t trial) betterOrder(ctx context.Context, m ml.Model) (baseline float64, order []int) {
	all := indexes(len(t.card.Columns))
	baseline = t.correlation(ctx, m, all)
	return baseline, t.improve(ctx, m, baseline, all, nil)
}

// improve returns a permutation that clearly raises the correlation above baseline, or nil. It greedily applies the best swap
// of two movable columns, up to maxSwaps times. In the first step it also tries the guesses.
func (t trial) improve(ctx context.Context, m ml.Model, baseline float64, movable []int, guesses [][]int) []int {
	threshold := baseline + min(max(0.6*(1-baseline), minGain), clearGain)
	if threshold >= 1 {
		return nil
	}
	_, budget := trialBudget(m)
	best, order := baseline, indexes(len(t.card.Columns))
	for range maxSwaps {
		from := order
		for _, other := range append(swapsOf(from, movable, budget), guesses...) {
			if ctx.Err() != nil {
				break
			}
			if r := t.correlation(ctx, m, other); r > best {
				best, order = r, other
			}
		}
		if slices.Equal(from, order) || baseline >= minCorrelation { // if the order was plausible, more swaps would only fit noise
			break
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

// indexes returns 0, 1, ..., n-1.
func indexes(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}

// correlation predicts the trial's rows with permuted columns, and correlates the result with the reference answers. It
// returns 0 if the correlation is negative or undefined, or if most rows get no answer.
func (t trial) correlation(ctx context.Context, m ml.Model, order []int) float64 {
	var rows []ml.Row
	for _, row := range t.rows {
		rows = append(rows, table.Pick(row, order))
	}
	answers, err := m.Predict(ctx, rows)
	if err != nil {
		return 0
	}
	var own, other []ml.Prediction
	for i, p := range answers {
		if p.Abstain == "" && t.answers[i].Abstain == "" {
			own, other = append(own, p), append(other, t.answers[i])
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
		if j := contract.LabelIndex(t.card.Labels, label); j >= 0 {
			x, y = append(x, centred(own, i)...), append(y, centred(other, j)...)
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

// syntheticRows returns n random rows near a teammate's cluster means or, lacking those, near its columns' typical values.
func syntheticRows(mate Teammate, n int) []ml.Row {
	random := rand.New(rand.NewPCG(1, 2))
	rows := make([]ml.Row, n)
	for i := range rows {
		rows[i] = make(ml.Row, len(mate.Card.Columns))
		if g := mate.Groups; g != nil && g.Columns == nil && len(g.Means) > 0 {
			rows[i] = g.MeanRow(mate.Card.Columns, random.IntN(len(g.Means)))
		}
		for j, c := range mate.Card.Columns {
			if c.Text {
				continue
			}
			x, ok := rows[i][j].Number()
			if c.Date != "" {
				x, ok = c.Read(rows[i][j])
			}
			step := random.Float64() * random.Float64() / 2
			if !ok {
				x, step = c.Typical, 2*step
			}
			x += step * ([]float64{c.Min, c.Max}[random.IntN(2)] - x)
			if c.Min == math.Round(c.Min) && c.Max == math.Round(c.Max) && c.Typical == math.Round(c.Typical) {
				x = math.Round(x)
			}
			if rows[i][j] = ml.Number(x); c.Date != "" {
				rows[i][j] = c.DateValue(x)
			}
		}
	}
	return rows
}
