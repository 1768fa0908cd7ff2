package upstream

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/question"
)

// This file finds the type that a server expects for each column, and converts rows to these types.

// A batch is the content of one request.
type batch struct {
	inputs []ml.Input // one for each column
	rows   [][]any    // values as ml.Input.Convert returns them
}

func (b batch) slice(start, end int) batch { return batch{b.inputs, b.rows[start:end]} }

// A cellForm is a way to send the cells of a column where the server does not declare all that it expects.
type cellForm int

const (
	asInTable cellForm = iota // true, "01067", "60 months", 11.9; see dataset.Inputs
	asParsed                  // "true", 1067, 60, 11.9; as up to release 0.7.0, so it wins without evidence for another
	asText                    // "11.9%", "3", "NA"
	asTrimmed                 // like asInTable, but "pro" for " pro"
	withPoint                 // like asInTable, but 1.0 for 1 in a float column: get_dummies puts that into its names
)

// A converter converts rows for one request format.
type converter struct {
	format  *candidate
	columns []ml.Column
	inputs  []ml.Input
	forms   []cellForm
}

func (s *Server) converter(f *candidate) converter {
	c := converter{format: f, columns: s.cardOf(f).Columns}
	for j, column := range c.columns {
		c.forms = append(c.forms, s.formOf(f, j, column))
		c.inputs = append(c.inputs, s.input(f, j, column, c.forms[j]))
	}
	return c
}

// input returns the type that the server declares for column j. Otherwise it follows from form.
func (s *Server) input(f *candidate, j int, column ml.Column, form cellForm) ml.Input {
	var in ml.Input
	if !is[caucus](f) {
		in = s.inferredInput(column)
	}
	switch {
	case form == asText, in.Type == ml.TypeBool && (form == asParsed || is[query](f)): // a Boolean as a word, in the table's spelling
		in.Type = ml.TypeString
	case form == asParsed:
		in = ml.Input{}
	}
	return f.declaredInput(j, in)
}

func (s *Server) formOf(f *candidate, j int, c ml.Column) cellForm {
	if form, ok := f.forms[c.Name]; ok {
		return form
	}
	switch {
	case f.form == asParsed, f.form == asText && s.mayBeText(c):
		return f.form
	case s.table == nil && table.AreBools(c.Values) && f.forms != nil && !f.declares(j): // the names came after the type trial
		return asParsed
	case s.table == nil && c.Values != nil: // as the teammate's card spells its categories
		return asTrimmed
	}
	return asInTable
}

// mayBeText reports whether the numbers of c have a unit, or so few values in the table that they may be categories.
func (s *Server) mayBeText(c ml.Column) bool {
	return !c.Text && (s.hasUnit(c) || s.inferredInput(c).Categories() != nil)
}

// hasUnit reports whether the numbers of c are written like 85 kg, 12% or $1,200.
func (s *Server) hasUnit(c ml.Column) bool {
	if j := s.tableIndex(c); j >= 0 {
		return s.table.HasSymbols(j)
	}
	return !c.Text && (c.Form.Unit != "" || c.Form.Percent && !c.Form.Fractions)
}

// inferredInput returns a column's type in the training table or, without one, in the model card.
func (s *Server) inferredInput(c ml.Column) ml.Input {
	if j := s.tableIndex(c); j >= 0 {
		return s.tableInputs()[j]
	}
	switch {
	case c.Text && table.AreBools(c.Values):
		return ml.NewInput(ml.TypeBool, c.Values)
	case c.Text:
		return ml.Input{Type: ml.TypeString}
	}
	return ml.Input{}
}

// tableIndex returns the index of c in the training table, or -1.
func (s *Server) tableIndex(c ml.Column) int {
	if s.table == nil || c.Picture {
		return -1
	}
	return ml.Card{Columns: s.table.Columns}.Find(c.Name)
}

var schemaTypes = map[string]ml.Type{"boolean": ml.TypeBool, "integer": ml.TypeInteger, "number": ml.TypeFloat, "string": ml.TypeString}

// declares reports whether the server declares a type for column j.
func (f *candidate) declares(j int) bool { return f.declaredInput(j, ml.Input{}).Type != ml.TypeAny }

// declaredInput overrides in with what the server declares for column j.
func (f *candidate) declaredInput(j int, in ml.Input) ml.Input {
	if m, ok := f.format.(openInference); ok {
		in.Type = cmp.Or(m.declaredType(j), in.Type)
	}
	if j >= len(f.fields) {
		return in
	}
	s := f.fields[j].Schema
	if categories := s.categories(); categories != nil && len(categories) == len(s.Enum) {
		return ml.NewInput(ml.TypeString, categories)
	}
	name, _ := s.Type.(string)
	in.Type = cmp.Or(schemaTypes[name], in.Type)
	return in
}

func (c converter) row(row ml.Row) ([]any, error) {
	if len(row) != len(c.columns) {
		return nil, refuse("the model has %d features, not %d", len(c.columns), len(row))
	}
	values := make([]any, len(row))
	for j, v := range row {
		var err error
		if values[j], err = c.value(j, v); err != nil {
			return nil, refuse("%.100s %v", c.columns[j].Name, err)
		}
	}
	return values, nil
}

func (c converter) value(j int, v ml.Value) (any, error) {
	return c.format.convert(c.inputs[j], c.columns[j], v, c.forms[j])
}

func (f *candidate) convert(in ml.Input, c ml.Column, v ml.Value, form cellForm) (any, error) {
	if in.Type == ml.TypeAny && form != asParsed && (is[query](f) || is[caucus](f)) && table.IsCode(v.Original()) {
		return v.Original(), nil // these parse the text themselves if they need a number
	}
	value, err := in.Convert(f.cell(c, v, form))
	if x, ok := value.(float64); ok && form == withPoint && x == math.Trunc(x) {
		return json.Number(fmt.Sprintf("%.1f", x)), nil
	}
	return value, err
}

// cell returns the part of v that this format converts: its original text, its parsed value, or both.
func (f *candidate) cell(c ml.Column, v ml.Value, form cellForm) ml.Value {
	_, isBool := v.Bool()
	isTextual := is[query](f) || is[caucus](f) || form == asText
	switch {
	case form == asParsed, isBool && isTextual:
		return v.Parsed()
	case is[caucus](f) && c.Text && (!v.IsUnknown() || hasCategory(c, v.Original())):
		return ml.Text(v.Original()) // only a notebook itself knows all its categories
	case form == asText && c.Text:
		return ml.Text(v.Original())
	case form == asTrimmed && v.HasOriginal():
		return v.WithOriginal(strings.TrimSpace(v.Original()))
	}
	return v
}

// hasCategory reports whether a notebook's model was trained with a cell such as NA as a category.
func hasCategory(c ml.Column, cell string) bool {
	for category := range c.Uses {
		if strings.EqualFold(strings.TrimSpace(category), strings.TrimSpace(cell)) {
			return true
		}
	}
	return slices.Contains(c.Values, cell)
}

// askOne converts a row, and returns the server's answer to it.
func (s *Server) askOne(ctx context.Context, f *candidate, row ml.Row) (answer, error) {
	c := s.converter(f)
	values, err := c.row(row)
	if err != nil {
		return answer{}, err
	}
	return s.sendOne(ctx, f, batch{c.inputs, [][]any{values}})
}

func (s *Server) sendOne(ctx context.Context, f *candidate, b batch) (answer, error) {
	s.Add(1)
	replies, err := f.ask(ctx, s.base, b)
	if err != nil {
		return answer{}, err
	}
	return f.style.parse(replies[0], s.cardOf(f))
}

// withForm returns variants of the formats that send cells in another form. asText applies only where mayBeText.
func withForm(form cellForm, formats []candidate) []candidate {
	formats = slices.Clone(formats)
	for i := range formats {
		formats[i].form = form
	}
	return formats
}

// isSentAsParsed reports whether asParsed would make no difference for row.
func (s *Server) isSentAsParsed(row ml.Row) bool {
	for j, c := range s.Card().Columns {
		value, _ := s.inferredInput(c).Convert(row[j]) // an error gives nil, which differs
		if !slices.Equal(toJSON(value), toJSON(row[j])) {
			return false
		}
	}
	return true
}

// withoutMarkers returns a batch of one row with missing values for texts such as NA, in columns that may be numeric. ok is false
// if it has none.
func withoutMarkers(b batch, columns []ml.Column) (_ batch, ok bool) {
	row := slices.Clone(b.rows[0])
	for j, c := range columns[:min(len(columns), len(row))] {
		if text, isText := row[j].(string); isText && !c.Text && table.IsUnknown(text) {
			row[j], ok = nil, true
		}
	}
	return batch{b.inputs, [][]any{row}}, ok
}

// Withheld returns a note that lists the table's columns which the server does not get although it may read them, or "".
func (s *Server) Withheld() string {
	f := s.format.Load()
	if s.table == nil || s.ordered || f != nil && (f.fields != nil || is[caucus](f) || isNumbered(f.columns)) {
		return ""
	}
	var names []string
	for _, c := range s.table.Unused {
		if s.Card().Find(c.Name) < 0 {
			names = append(names, c.Name)
		}
	}
	if names == nil {
		return ""
	}
	const text = "the server does not receive %s. If it reads such a column, list all its features with --feature-names"
	return fmt.Sprintf(text, question.WithAnd(names))
}

// textOf formats a value for a URL or a form.
func textOf(value any) string {
	switch value.(type) {
	case string, int64, json.Number:
		return fmt.Sprint(value)
	}
	return valueOf(value).String()
}
