package labels

import (
	"encoding/json"

	"caucus/ml"
)

// A Packed is a Row with its features encoded as JSON. A node holds its rows in this form and unpacks only the sample that
// it learns from: as a map, the 220 numbers of a picture take six times the memory.
type Packed struct {
	Label string

	key       string // the features as JSON; equals Row.Key
	apart     string // the value of apartColumn, or ""
	isPicture bool
}

func (r Row) Pack() Packed {
	return Packed{Label: r.Label, key: r.Key(), apart: r.Features[apartColumn].String(), isPicture: r.isPicture()}
}

func (p Packed) unpack() Row {
	row := Row{Label: p.Label}
	_ = json.Unmarshal([]byte(p.key), &row.Features) // cannot fail: Pack wrote the JSON
	return row
}

// Key returns the same key as Row.Key.
func (p Packed) Key() string { return p.key }

func (p Packed) label() string { return p.Label }
func (r Row) label() string    { return r.Label }

// A labelled is a Row or a Packed.
type labelled interface {
	Key() string
	label() string
}

// withApart returns the row with this value in apartColumn.
func (p Packed) withApart(value ml.Value) Packed {
	row := p.unpack()
	if row.Features == nil {
		row.Features = map[string]ml.Value{}
	}
	row.Features[apartColumn] = value
	return row.Pack()
}
