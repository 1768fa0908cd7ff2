package formats

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// A schema holds the parts of a JSON Schema that describe an input.
type schema struct {
	Ref          string `json:"$ref"`
	Type         any
	Enum         []any
	Items        *schema
	Properties   Fields
	AnyOf, AllOf []schema
	Required     []string
	Values       any `json:"additionalProperties"` // the schema of a map's values, or a Boolean

	Default, Example                   any
	MinLength, MaxLength               any
	Minimum, Maximum                   any
	ExclusiveMinimum, ExclusiveMaximum any
}

// allowed adjusts a synthetic value as Fields.Fit describes.
func (s schema) allowed(v ml.Value, large bool) ml.Value {
	x, isNumber := v.Number()
	if s.Type == "boolean" {
		s.Enum = []any{0, 1}
	}
	switch {
	case len(s.Enum) > 0 && large:
		return wire.ValueOf(s.Enum[len(s.Enum)-1])
	case len(s.Enum) > 0:
		return wire.ValueOf(s.Enum[0])
	case s.Type == "string":
		return cmp.Or(wire.ValueOf(s.Example), wire.ValueOf(s.Default), ml.Text(s.withAllowedLength(v.Original())))
	case !isNumber && s.Type == nil:
		return v
	}
	low, high := limit(-1, s.Minimum, s.ExclusiveMinimum), limit(1, s.Maximum, s.ExclusiveMaximum)
	if s.Type == "integer" {
		x = math.Round(x)
		low = math.Ceil(low)
		high = math.Floor(high)
	}
	if large && x < low && !math.IsInf(high, 0) {
		x = high
	}
	return ml.Number(min(max(x, low), high))
}

// withAllowedLength repeats or cuts a text.
func (s schema) withAllowedLength(text string) string {
	const maxPadded = 10_000
	letters := []rune(text)
	for float64(len(letters)) < min(limit(-1, s.MinLength, nil), maxPadded) {
		letters = append(letters, []rune(" "+text)...)
	}
	length := min(float64(len(letters)), max(0, limit(1, s.MaxLength, nil)))
	return string(letters[:int(length)])
}

// categories returns the strings among the allowed values.
func (s schema) categories() (list []string) {
	for _, value := range s.Enum {
		if category, ok := value.(string); ok {
			list = append(list, category)
		}
	}
	return list
}

// limit returns a schema's lowest (side -1) or highest (side 1) allowed number, given its inclusive and exclusive bound.
func limit(side int, inclusive, exclusive any) float64 {
	if x, ok := exclusive.(float64); ok {
		return x - float64(side)/1000
	}
	if x, ok := inclusive.(float64); ok {
		return x
	}
	return math.Inf(side)
}

// A Field is a named input of a server.
type Field struct {
	Name, In string
	Required bool
	Schema   schema
}

// Fields holds a schema's properties in document order, which a map would lose.
type Fields []Field

// UnmarshalJSON implements json.Unmarshaler.
func (f *Fields) UnmarshalJSON(b []byte) error {
	d := json.NewDecoder(bytes.NewReader(b))
	_, err := d.Token()
	for err == nil && d.More() {
		var name json.Token
		if name, err = d.Token(); err == nil {
			next := Field{Name: fmt.Sprint(name)}
			err = d.Decode(&next.Schema)
			*f = append(*f, next)
		}
	}
	return err
}

// Names returns the name of each field.
func (f Fields) Names() (names []string) {
	for _, field := range f {
		names = append(names, field.Name)
	}
	return names
}

// columns converts the fields to columns. It omits numeric bounds, which don't reflect the range of the training data.
func (f Fields) columns() (columns []ml.Column) {
	hasWords := func(name string) bool { return strings.TrimRight(name, "0123456789") == name && name != "" }
	if !slices.ContainsFunc(f.Names(), hasWords) { // treat names such as x1 and x2 as placeholders
		return naming.Placeholders(len(f))
	}
	for _, field := range f {
		categories := field.Schema.categories()
		isText := field.Schema.Type == "string" || categories != nil
		columns = append(columns, ml.Column{Name: field.Name, Text: isText, Values: categories})
	}
	return columns
}

// MissingFields returns the fields that an error of FastAPI lists as missing.
func MissingFields(no *wire.Refusal) (missing Fields) {
	var failure struct {
		Detail []struct {
			Loc  []any // such as ["body", "petal_length"]
			Type string
		}
	}
	_ = json.Unmarshal(no.Body, &failure) // most servers are not FastAPI
	for _, d := range failure.Detail {
		if len(d.Loc) == 2 && strings.HasSuffix(d.Type, "missing") {
			missing = append(missing, Field{Name: fmt.Sprint(d.Loc[1]), In: fmt.Sprint(d.Loc[0]), Required: true})
		}
	}
	return missing
}

// Fit changes the values of a synthetic row so that they satisfy the schema. If large is set, it prefers the last or
// highest option.
func (f Fields) Fit(row ml.Row, large bool) {
	for j, field := range f {
		row[j] = field.Schema.allowed(row[j], large)
	}
}
