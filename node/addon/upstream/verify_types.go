package upstream

import (
	"context"
	"slices"

	"caucus/ml"
)

const (
	maxTypeRequests = 200 // for all columns together
	maxTypeValues   = 4   // distinct values that are tried in one column
)

// A typeTrial finds out which form of a column an app understands: "01067" or 1067, true or "True", "60 months" or 60. An app
// often accepts the wrong form, and takes every value for an unknown category. Its prediction then ignores the column.
type typeTrial struct {
	server *Server
	format *candidate
	rows   []ml.Row
	budget int // requests that are left
}

// verifyTypes sets f.parsedColumns. A column gets the table's type if the server reacts to that, and else its parsed value if
// the server reacts to that. Otherwise it stays as format detection has left it.
func (s *Server) verifyTypes(ctx context.Context, f *candidate) {
	card := s.cardOf(f)
	t := typeTrial{server: s, format: f, rows: s.probeRows(card), budget: maxTypeRequests}
	f.parsedColumns = map[string]bool{}
	for j, c := range card.Columns {
		if c.Date != "" || j < len(f.fields) && f.fields[j].Schema.Type != nil {
			continue
		}
		typed, parsed := t.values(j, c, false), t.values(j, c, true)
		switch {
		case slices.Equal(toJSON(typed), toJSON(parsed)):
		case t.reactsTo(ctx, j, typed):
			f.parsedColumns[c.Name] = false
		case t.reactsTo(ctx, j, parsed):
			f.parsedColumns[c.Name] = true
		}
	}
}

// values returns a few distinct values of column j in one of the two forms.
func (t *typeTrial) values(j int, c ml.Column, parsed bool) (values []any) {
	in := t.server.input(t.format, j, c, parsed)
	for _, row := range t.rows {
		value, err := in.Convert(t.format.cell(c, row[j], parsed))
		if err == nil && value != nil && len(values) < maxTypeValues && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// reactsTo reports whether the prediction for some row depends on which of the values it has in column j.
func (t *typeTrial) reactsTo(ctx context.Context, j int, values []any) bool {
	c := t.server.converter(t.format)
	for _, row := range t.rows {
		sent, err := c.row(row)
		if err != nil {
			continue
		}
		var answers []answer
		for _, value := range values {
			if t.budget == 0 || ctx.Err() != nil {
				return false
			}
			t.budget--
			sent[j] = value
			a, err := t.server.sendOne(ctx, t.format, batch{c.inputs, [][]any{sent}})
			if err != nil {
				answers = nil // a form that the server partly refuses is not the right one
				break
			}
			answers = append(answers, a)
		}
		if !allEqual(answers) {
			return true
		}
	}
	return false
}
