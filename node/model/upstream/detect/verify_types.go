package detect

import (
	"context"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

const (
	maxTypeRequests   = 200 // for all columns together
	maxTypeValues     = 4   // distinct cells that are tried in one column
	maxSearchRequests = 200 // in addition, for the search on a server on this machine
	searchRows        = 100
	typeSampleRows    = 500 // training rows from which these cells are chosen
)

// A typeTrial finds out which form of a column an app understands. An app often accepts the wrong form, and takes the value
// for an unknown category. It then predicts the same as for nonsense.
type typeTrial struct {
	probe    *probe
	training Training
	budget   int  // requests that are left
	isOver   bool // the server is busy, or the time is up
}

// A columnTrial is the state of one column in a typeTrial.
type columnTrial struct {
	ml.Column
	index         int
	cells         []ml.Value
	forms         []contract.Form // those that have scored best so far, the most likely one first
	isCategorical bool            // the column is numeric, but the server accepts any text in it
	hasEffect     bool            // some cell has changed a prediction

	// gains says by how much each form lowers the error on training rows. It is nil until the search finds a difference.
	gains map[contract.Form]float64
}

// verifyTypes sets p.forms and p.untyped. Without evidence, a column goes AsParsed if the server accepts that.
// Unless maySend, it only sets p.untried.
func (p *probe) verifyTypes(ctx context.Context, maySend bool) {
	card := p.Card()
	t := typeTrial{probe: p, training: p.known.Training, budget: maxTypeRequests}
	if !maySend || !card.HasTarget() { // without a task no reply is a vote, so no request could tell two forms apart
		t.budget = 0
		t.isOver = true
	}
	rows := p.known.probeRows(card)
	sample := append(t.training.trainingTrial(card, typeSampleRows).Rows, rows...)
	detected := map[string]contract.Form{}
	for j, c := range card.Columns {
		if table.AreBools(c.Values) { // formOf has another default once p.forms is set
			detected[c.Name] = p.formOf(j, c)
		}
	}
	p.forms = detected
	var columns []*columnTrial
	for j, column := range card.Columns {
		c := &columnTrial{Column: column, index: j}
		c.cells = t.chooseCells(c, sample)
		c.forms = t.chooseForms(ctx, c)
		if len(c.forms) > 1 || c.isCategorical {
			columns = append(columns, c)
		}
	}
	for _, c := range columns {
		if !maySend {
			p.untried = append(p.untried, c.Name)
		}
		t.preferParsed(ctx, c, samples(card.Columns)[0], rows[0])
	}
	if columns != nil && t.isDeterministic(ctx, columns[0], rows[0]) {
		for _, row := range rows { // rows first, so that a column without any effect cannot use up the budget
			for _, c := range columns {
				t.narrow(ctx, c, row)
			}
		}
		t.search(ctx, columns)
	}
	for _, c := range columns {
		mayLoseText := c.Max >= 100 // a card does not tell whether codes are zero-padded
		if t.training.hasUnit(c.Column) {
			mayLoseText = !c.hasEffect
		}
		if t.training.table == nil && c.isCategorical && c.forms[0] == contract.AsParsed && mayLoseText {
			p.forms[c.Name] = contract.AsParsed
			p.untyped = append(p.untyped, c.Name)
		}
	}
}

// assumeTypes stands in for verifyTypes on a slow server. The columns without a declared type go AsParsed if it accepts that.
func (p *probe) assumeTypes(ctx context.Context) {
	card := p.Card()
	t := typeTrial{probe: p, training: p.known.Training}
	rows := p.known.probeRows(card)
	parsed := p.clone()
	parsed.forms = map[string]contract.Form{}
	for j, column := range card.Columns {
		c := &columnTrial{Column: column, index: j}
		c.cells = t.chooseCells(c, rows)
		if t.training.table != nil && !p.Declares(j) && c.Date == "" && len(t.distinct(c, t.form(c), contract.AsParsed)) > 1 {
			parsed.forms[c.Name] = contract.AsParsed
		}
	}
	if len(parsed.forms) == 0 {
		return
	}
	p.unfinished = "which value types the server expects"
	if _, err := parsed.vote(ctx, rows[0]); err == nil {
		p.forms = parsed.forms
	}
}

// chooseCells returns a few distinct cells of a column. It prefers those whose spelling depends on the form.
func (t *typeTrial) chooseCells(c *columnTrial, rows []ml.Row) []ml.Value {
	var special, plain []ml.Value
	if t.training.table == nil && c.Form.Unit != "" { // a card has the unit in the singular
		for _, x := range []float64{c.Typical, c.Max} {
			for _, unit := range []string{c.Form.Unit + "s", c.Form.Unit} {
				special = append(special, ml.Number(x).WithOriginal(fmt.Sprint(ml.Number(x), " ", unit)))
			}
		}
	}
	for _, row := range rows {
		v := row[c.index]
		list := &plain
		if t.training.table == nil && c.Values != nil && !table.AreBools(c.Values) {
			v = v.WithOriginal(" " + v.String()) // as after a comma and a space; a card has no such spaces
		}
		if v.HasOriginal() {
			list = &special
		}
		if v.Original() != "" && (c.Text || !v.IsUnknown()) && len(*list) < maxTypeValues && !slices.Contains(*list, v) {
			*list = append(*list, v)
		}
	}
	cells := append(special, plain...)
	return cells[:min(len(cells), maxTypeValues)]
}

// chooseForms returns the forms that the server may expect for a column. It also sets c.isCategorical.
func (t *typeTrial) chooseForms(ctx context.Context, c *columnTrial) []contract.Form {
	forms := []contract.Form{contract.AsInTable, contract.AsParsed}
	switch {
	case c.Date != "" || t.probe.Declares(c.index) && !c.Text:
		return nil
	case c.Text && t.training.table == nil:
		return t.distinct(c, contract.AsTrimmed, contract.AsInTable, contract.AsParsed)
	case c.Text:
		return t.distinct(c, contract.AsInTable, contract.AsParsed, contract.AsText)
	case t.training.table == nil:
		forms = []contract.Form{contract.AsParsed}
	}
	all := t.distinct(c, append(forms, contract.WithPoint, contract.AsText)...)
	mayMatter := t.training.table == nil || len(all) > 1
	if mayMatter && t.mayBeCategorical(c.Column) && t.budget > maxTypeRequests/2 {
		_, c.isCategorical = t.ask(ctx, samples(t.probe.Card().Columns)[0], c, probeText)
	}
	if c.isCategorical || t.training.hasUnit(c.Column) || t.form(c) == contract.AsText {
		return all
	}
	return t.distinct(c, forms...)
}

// mayBeCategorical reports whether a model may take the numbers in c for categories.
func (t *typeTrial) mayBeCategorical(c ml.Column) bool {
	return t.training.mayBeText(c) || c.Min < c.Max && c.Min == math.Trunc(c.Min) && c.Max == math.Trunc(c.Max)
}

// distinct returns the forms without those in which the server would get the same as in an earlier one.
func (t *typeTrial) distinct(c *columnTrial, forms ...contract.Form) (kept []contract.Form) {
	seen := map[string]bool{}
	for _, form := range forms {
		if sent := t.spell(t.values(c, form, c.cells...)); !seen[sent] {
			seen[sent] = true
			kept = append(kept, form)
		}
	}
	return kept
}

// spell returns values as the server gets them.
func (t *typeTrial) spell(values []any) (sent string) {
	for _, value := range values {
		if t.probe.Traits().TextOnly {
			value = wire.TextOf(value)
		}
		sent += fmt.Sprintf("%s,", wire.ToJSON(value))
	}
	return sent
}

// form returns the form in which c is sent at present.
func (t *typeTrial) form(c *columnTrial) contract.Form {
	return t.probe.formOf(c.index, c.Column)
}

// preferParsed makes AsParsed the first form of a column without a declared type, if the server accepts it in one of the rows.
func (t *typeTrial) preferParsed(ctx context.Context, c *columnTrial, rows ...ml.Row) {
	i := slices.Index(c.forms, contract.AsParsed)
	if i <= 0 || t.probe.Declares(c.index) {
		return
	}
	for _, row := range rows {
		isRefused := func(value any) bool {
			if value == nil { // many apps take no missing value in any form
				return false
			}
			_, ok := t.ask(ctx, row, c, value)
			return !ok
		}
		if !slices.ContainsFunc(t.values(c, contract.AsParsed, c.cells...), isRefused) {
			c.forms = slices.Insert(slices.Delete(c.forms, i, i+1), 0, contract.AsParsed)
			t.probe.forms[c.Name] = contract.AsParsed
			return
		}
	}
}

// values returns cells of c in one form.
func (t *typeTrial) values(c *columnTrial, form contract.Form, cells ...ml.Value) (values []any) {
	in := t.probe.input(c.index, c.Column, form)
	for _, cell := range cells {
		if value, err := in.Convert(cell, t.probe.Format); err == nil {
			values = append(values, value)
		}
	}
	return values
}

// isDeterministic reports whether the server repeats its prediction. Otherwise a difference proves nothing.
func (t *typeTrial) isDeterministic(ctx context.Context, c *columnTrial, row ml.Row) bool {
	value, _ := t.probe.request().Inputs[c.index].Convert(row[c.index], t.probe.Format) // after an error, ask fails too
	var all []ml.Prediction
	for range 5 {
		if p, ok := t.ask(ctx, row, c, value); ok {
			all = append(all, p)
		}
	}
	return len(slices.CompactFunc(all, isSamePrediction)) <= 1
}

// narrow tries the remaining forms of a column in one row, and keeps the best.
func (t *typeTrial) narrow(ctx context.Context, c *columnTrial, row ml.Row) {
	if len(c.forms) == 1 && (c.hasEffect || !c.isCategorical) {
		return
	}
	best := t.bestForms(ctx, c, row)
	if best == nil || !c.hasEffect && len(best) == len(c.forms) {
		return
	}
	if best[0] != t.form(c) && !slices.Equal(best, t.bestForms(ctx, c, row)) {
		return // a passing error has decided
	}
	c.forms = best
	t.probe.forms[c.Name] = best[0]
}

// bestForms returns the forms of c with the highest score in one row, or nil if the trial has ended.
func (t *typeTrial) bestForms(ctx context.Context, c *columnTrial, row ml.Row) (best []contract.Form) {
	var unknown *ml.Prediction
	if p, ok := t.ask(ctx, row, c, probeText); ok {
		unknown = &p
	}
	bestScore := math.MinInt
	for _, form := range c.forms {
		score := t.score(ctx, c, row, form, unknown)
		if score > bestScore {
			best = nil
			bestScore = score
		}
		if score == bestScore {
			best = append(best, form)
		}
		if score == len(c.cells) { // no form can do better
			break
		}
	}
	if t.budget == 0 {
		return nil
	}
	return best
}

// score returns how many cells of c the server recognises in a form, or -1 if it refuses one. unknown is its prediction for
// nonsense in that column. If it refuses nonsense, the score is the number of distinct predictions.
func (t *typeTrial) score(ctx context.Context, c *columnTrial, row ml.Row, form contract.Form, unknown *ml.Prediction) int {
	var recognised []ml.Prediction
	for _, value := range t.values(c, form, c.cells...) {
		p, ok := t.ask(ctx, row, c, value)
		if !ok && value != nil {
			p, ok = t.ask(ctx, row, c, value)
		}
		isSame := func(other ml.Prediction) bool { return isSamePrediction(p, other) }
		switch {
		case !ok && value != nil:
			return -1
		case !ok: // many apps take no missing value in any form
		case unknown != nil && !isSame(*unknown), unknown == nil && !slices.ContainsFunc(recognised, isSame):
			recognised = append(recognised, p)
		}
	}
	c.hasEffect = c.hasEffect || len(recognised) > 1 || len(recognised) == 1 && unknown != nil
	return len(recognised)
}

// isSamePrediction ignores rounding errors, which vary if a model sums in parallel.
func isSamePrediction(a, b ml.Prediction) bool {
	numbers := func(p ml.Prediction) []float64 { return append([]float64{p.Number}, p.Probabilities...) }
	return a.Label == b.Label && floats.EqualApprox(numbers(a), numbers(b), 1e-6)
}

// ask sends row with another value in column c. A timeout or a rate limit ends the trial.
func (t *typeTrial) ask(ctx context.Context, row ml.Row, c *columnTrial, value any) (_ ml.Prediction, ok bool) {
	request := t.probe.request()
	sent, err := request.Values(row)
	if err != nil || t.budget == 0 {
		return ml.Prediction{}, false
	}
	t.budget--
	sent[c.index] = value
	reply, err := t.probe.send(ctx, request.Batch(sent))
	if no := wire.AsRefusal(err); ctx.Err() != nil || no != nil && no.Busy {
		t.budget = 0
		t.isOver = true
	}
	if err != nil {
		return ml.Prediction{}, false
	}
	vote, err := t.probe.reading().vote(reply)
	return vote, err == nil
}
