package contract

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/wire"
)

// A Form is a way to send the cells of a column where the server does not declare all that it expects.
type Form int

// The forms, with examples of what the server gets.
const (
	AsInTable Form = iota // true, "01067", "60 months", 11.9; see dataset.Inputs
	AsParsed              // "true", 1067, 60, 11.9; it wins without evidence for another
	AsText                // "11.9%", "3", "NA"
	AsTrimmed             // like AsInTable, but "pro" for " pro"
	WithPoint             // like AsInTable, but 1.0 for 1 in a float column: get_dummies puts that into its names
)

// An Input says how the cells of one feature are sent.
type Input struct {
	Column ml.Column
	Type   ml.Input
	Form   Form
}

// Values converts a row.
func (c Contract) Values(row ml.Row) ([]any, error) {
	if len(row) != len(c.Inputs) {
		return nil, wire.RefusePublicly("the model has %d features, not %d", len(c.Inputs), len(row))
	}
	values := make([]any, len(row))
	for j, v := range row {
		var err error
		if values[j], err = c.Inputs[j].Convert(v, c.Request); err != nil {
			return nil, wire.RefusePublicly("%.100s %v", c.Inputs[j].Column.Name, err)
		}
	}
	return values, nil
}

// Batch returns the content of a request with rows that Values has converted.
func (c Contract) Batch(rows ...[]any) wire.Batch {
	types := make([]ml.Input, len(c.Inputs))
	for j, in := range c.Inputs {
		types[j] = in.Type
	}
	return wire.Batch{Inputs: types, Rows: rows}
}

// Convert returns a cell as a request in this format has it.
func (in *Input) Convert(v ml.Value, format wire.Format) (any, error) {
	if in.Type.Type == ml.TypeAny && in.Form != AsParsed && parsesText(format) && table.IsCode(v.Original()) {
		return v.Original(), nil
	}
	value, err := in.Type.Convert(in.cell(v, format))
	if x, ok := value.(float64); ok && in.Form == WithPoint && x == math.Trunc(x) {
		return json.Number(fmt.Sprintf("%.1f", x)), nil
	}
	return value, err
}

// parsesText reports whether a server that takes this format parses a text itself if it needs a number.
func parsesText(format wire.Format) bool {
	traits := format.Traits()
	return traits.TextOnly || traits.SelfDescribing
}

// cell returns the part of v that is converted: its original text, its parsed value, or both.
func (in *Input) cell(v ml.Value, format wire.Format) ml.Value {
	_, isBool := v.Bool()
	isCaucus := format.Traits().SelfDescribing
	isTextual := parsesText(format) || in.Form == AsText
	switch {
	case in.Form == AsParsed, isBool && isTextual:
		return v.Parsed()
	case isCaucus && in.Column.Text && (!v.IsUnknown() || hasCategory(in.Column, v.Original())):
		return ml.Text(v.Original()) // only a notebook itself knows all its categories
	case in.Form == AsText && in.Column.Text:
		return ml.Text(v.Original())
	case in.Form == AsTrimmed && v.HasOriginal():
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

// withoutMarkers returns a batch of one row with missing values for texts such as NA, in columns that may be numeric. ok is false
// if it has none.
func withoutMarkers(b wire.Batch, columns []ml.Column) (_ wire.Batch, ok bool) {
	row := slices.Clone(b.Rows[0])
	for j, c := range columns[:min(len(columns), len(row))] {
		if text, isText := row[j].(string); isText && !c.Text && table.IsMissingNumber(text) {
			row[j], ok = nil, true
		}
	}
	return wire.Batch{Inputs: b.Inputs, Rows: [][]any{row}}, ok
}
