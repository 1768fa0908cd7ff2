package upstream

import (
	"context"
	"math"
	"slices"

	"caucus/ml"
)

const (
	maxTypeRequests = 200 // for all columns together
	maxTypeValues   = 4   // distinct values that are tried in one column
)

// A typeTrial finds out which form of a column an app understands. An app often accepts the wrong form, and takes every
// value for an unknown category. Its prediction then ignores the column.
type typeTrial struct {
	server  *Server
	format  *candidate
	columns []ml.Column
	rows    []ml.Row
	budget  int // requests that are left
}

// verifyTypes sets f.forms and f.untyped. A column gets the first form that the server reacts to. If there is none, it stays
// as format detection has left it.
func (s *Server) verifyTypes(ctx context.Context, f *candidate) {
	card := s.cardOf(f)
	t := typeTrial{server: s, format: f, columns: card.Columns, rows: s.probeRows(card), budget: maxTypeRequests}
	f.forms = map[string]cellForm{}
	open := make([][]cellForm, len(t.columns)) // for each column, the forms to choose from
	isCategorical := make([]bool, len(t.columns))
	for j, c := range t.columns {
		isDeclared := j < len(f.fields) && f.fields[j].Schema.Type != nil
		if c.Date == "" && !isDeclared {
			isCategorical[j] = t.mayBeCategorical(c) && t.acceptsAnyText(ctx, j)
			open[j] = t.choices(j, isCategorical[j])
		}
	}
	for _, row := range t.rows { // rows first, so that a column without any effect cannot use up the budget
		for j, forms := range open {
			if i := slices.IndexFunc(forms, func(form cellForm) bool { return t.reactsTo(ctx, row, j, form) }); i >= 0 {
				f.forms[t.columns[j].Name] = forms[i]
				open[j] = nil
			}
		}
	}
	for j, c := range t.columns {
		if open[j] == nil || !isCategorical[j] || s.table != nil {
			continue
		}
		f.untyped = append(f.untyped, c.Name)
		if s.hasUnit(c) {
			f.forms[c.Name] = asText
		}
	}
}

// choices returns the forms of column j that differ in what the server gets, or nil if there is only one.
func (t *typeTrial) choices(j int, isCategorical bool) (forms []cellForm) {
	c, all := t.columns[j], []cellForm{asInTable, asParsed}
	if !c.Text && t.server.table == nil {
		all = []cellForm{asParsed}
	}
	if isCategorical || t.server.hasUnit(c) {
		all = append(all, asText)
	}
	seen := map[string]bool{}
	for _, form := range all {
		if values := string(toJSON(t.values(j, form))); !seen[values] {
			seen[values] = true
			forms = append(forms, form)
		}
	}
	if len(forms) < 2 {
		return nil
	}
	return forms
}

// mayBeCategorical reports whether a model may take the numbers in c for categories.
func (t *typeTrial) mayBeCategorical(c ml.Column) bool {
	switch {
	case c.Text:
		return false
	case t.server.hasUnit(c):
		return true
	case is[query](t.format): // a URL has no types
		return false
	case t.server.table != nil:
		return t.server.inferredInput(c).Categories() != nil
	}
	return c.Min < c.Max && c.Min == math.Trunc(c.Min) && c.Max == math.Trunc(c.Max)
}

// values returns a few distinct values of column j in one form.
func (t *typeTrial) values(j int, form cellForm) (values []any) {
	in := t.server.input(t.format, j, t.columns[j], form)
	for _, row := range t.rows {
		value, err := in.Convert(t.format.cell(t.columns[j], row[j], form))
		if err == nil && value != nil && len(values) < maxTypeValues && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// reactsTo reports whether the prediction for row depends on column j, if that is sent in the given form.
func (t *typeTrial) reactsTo(ctx context.Context, row ml.Row, j int, form cellForm) bool {
	var answers []answer
	for _, value := range t.values(j, form) {
		a, ok := t.ask(ctx, row, j, value)
		if !ok {
			return false // a form that the server partly refuses is not the right one
		}
		answers = append(answers, a)
	}
	return !allEqual(answers)
}

// acceptsAnyText reports whether the server answers a row with nonsense in column j, so that it reads no number there.
func (t *typeTrial) acceptsAnyText(ctx context.Context, j int) bool {
	_, ok := t.ask(ctx, samples(t.columns)[0], j, probeText)
	return ok
}

// ask sends row with another value in column j.
func (t *typeTrial) ask(ctx context.Context, row ml.Row, j int, value any) (_ answer, ok bool) {
	if t.budget == 0 || ctx.Err() != nil {
		return answer{}, false
	}
	c := t.server.converter(t.format)
	sent, err := c.row(row)
	if err != nil {
		return answer{}, false
	}
	t.budget--
	sent[j] = value
	a, err := t.server.sendOne(ctx, t.format, batch{c.inputs, [][]any{sent}})
	return a, err == nil
}
