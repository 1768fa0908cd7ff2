package detect

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/sniff"
)

// search looks for rows in which the form of an undecided column matters. If a server returns only a class, those are the few
// rows near its decision boundary. Of the forms that the server seems to recognise alike, the best on the training rows wins.
func (t *typeTrial) search(ctx context.Context, columns []*columnTrial) {
	ctx, cancel := context.WithTimeout(ctx, VerifyTimeout/3) // leave time for the other checks
	defer cancel()
	card := t.probe.Card()
	if card.Asks == "" && !t.isOver {
		t.budget += maxSearchRequests
	}
	known := t.training.trainingTrial(card, searchRows)
	for i, row := range known.Rows {
		t.compareForms(ctx, columns, row, &known.Answers[i])
	}
	if known.Rows == nil {
		for _, row := range typicalRows(card, columns) {
			t.compareForms(ctx, columns, row, nil)
		}
	}
	for _, c := range columns {
		best := t.form(c)
		for _, form := range c.forms {
			if c.gains[form] > c.gains[best] {
				best = form
				t.probe.forms[c.Name] = form
			}
		}
	}
}

// compareForms sends a row with one column at a time in its other forms. target is the row's true target, or nil.
func (t *typeTrial) compareForms(ctx context.Context, columns []*columnTrial, row ml.Row, target *ml.Prediction) {
	var askUnchanged func() (ml.Prediction, bool)
	for _, c := range columns {
		if len(c.forms) < 2 || t.budget == 0 {
			continue
		}
		cell := row[c.index]
		gains := map[contract.Form]float64{}
		sent := t.values(c, t.form(c), cell)
		if askUnchanged == nil && sent != nil {
			askUnchanged = sync.OnceValues(func() (ml.Prediction, bool) { return t.ask(ctx, row, c, sent[0]) })
		}
		for _, form := range c.forms {
			other := t.values(c, form, cell)
			if sent == nil || other == nil || t.spell(other) == t.spell(sent) {
				continue
			}
			before, ok := askUnchanged()
			if !ok {
				return
			}
			if after, ok := t.ask(ctx, row, c, other[0]); ok && !isSamePrediction(before, after) {
				gains[form] = sniff.Loss(before, target) - sniff.Loss(after, target)
			}
		}
		if len(gains) > 0 && t.record(ctx, c, row, gains) {
			return // the unchanged row is now another
		}
	}
}

// record takes in the gains of a row in which the form of c matters, and reports whether that has changed its form.
func (t *typeTrial) record(ctx context.Context, c *columnTrial, row ml.Row, gains map[contract.Form]float64) (isChanged bool) {
	if c.gains != nil {
		for form, gain := range gains {
			c.gains[form] += gain
		}
		return false
	}
	if !slices.Contains(c.cells, row[c.index]) {
		c.cells = append(c.cells, row[c.index])
	}
	before := t.form(c)
	t.narrow(ctx, c, row)
	if t.form(c) != before {
		return true
	}
	c.gains = gains
	return false
}

// typicalRows returns random rows near the card's typical values, with the cells of the columns on trial.
func typicalRows(card ml.Card, columns []*columnTrial) []ml.Row {
	rows := ordering.SyntheticRows(card, nil, searchRows)
	extremes := samples(card.Columns)
	random := rand.New(rand.NewPCG(1, 2))
	for _, row := range rows {
		for j, c := range card.Columns {
			if c.Min == c.Max || c.Date != "" {
				row[j] = extremes[random.IntN(2)][j]
			}
		}
		for _, c := range columns {
			if len(c.cells) > 0 {
				row[c.index] = c.cells[random.IntN(len(c.cells))]
			}
		}
	}
	return rows
}
