package ml

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"caucus/ml/table"
)

// A Type is the data type that an external model declares for a feature.
type Type string

// The types that Input.Convert produces.
const (
	TypeAny     Type = "" // the model declares none
	TypeBool    Type = "bool"
	TypeInteger Type = "integer"
	TypeFloat   Type = "float"
	TypeString  Type = "string"
)

// An Input is what an external model declares for one feature: in its signature, schema, tensor type, encoder or training
// table. The zero Input declares nothing. It may hold rare categories, so it is no part of a Card.
type Input struct {
	Type Type
	Date *Column // set if the strings are dates, as this column of the training table writes them

	categories   []string
	exact, loose map[string]int // indexes into categories
}

// NewInput returns an input of type t. categories are all that the model knows, in its own spelling, or nil.
func NewInput(t Type, categories []string) Input {
	in := Input{Type: t, categories: categories, exact: map[string]int{}, loose: map[string]int{}}
	unit := commonUnit(categories)
	for i, category := range slices.Backward(categories) { // of two similar categories, the first wins
		in.exact[category] = i
		in.loose[LabelKey(category)] = i
		if unit != "" { // a teammate may have 60 for "60 months"
			in.loose[LabelKey(strings.TrimSuffix(category, unit))] = i
		}
	}
	return in
}

// commonUnit returns the text that follows the number in each of the categories, or "".
func commonUnit(categories []string) (unit string) {
	for i, category := range categories {
		suffix := strings.TrimLeft(category, " .0123456789")
		if i > 0 && suffix != unit {
			return ""
		}
		unit = suffix
	}
	return unit
}

// Categories returns the categories that were passed to NewInput.
func (in Input) Categories() []string { return in.categories }

// Category returns the index of v among the categories. An exact match of the original text wins, even for a cell such as NA
// that was parsed as missing. Otherwise another spelling matches. An empty cell matches nothing.
func (in Input) Category(v Value) (int, bool) {
	original := v.Original()
	if original == "" || len(in.categories) == 0 {
		return 0, false
	}
	if i, ok := in.exact[original]; ok {
		return i, true
	}
	if i, ok := in.exact[strings.TrimSpace(original)]; ok {
		return i, true
	}
	if key := LabelKey(original); key != "" {
		if i, ok := in.loose[key]; ok {
			return i, true
		}
	}
	i, ok := in.exact[v.String()]
	return i, ok && !v.IsUnknown()
}

// Convert returns v in the declared type: a bool, an int64, a float64 or a string, or nil if v is missing. It never rounds:
// 2.9 stays a float64 for TypeInteger. An unseen category stays as it was written. The error continues a sentence that
// begins with the feature's name.
func (in Input) Convert(v Value) (any, error) {
	if in.Type == TypeString {
		return in.toString(v), nil
	}
	if v.IsUnknown() {
		return nil, nil
	}
	if in.Type == TypeAny {
		return asGiven(v), nil
	}
	text, isText := v.Text()
	if isText && table.IsMissingNumber(strings.TrimSpace(text)) {
		return nil, nil
	}
	x, ok := toFloat(v)
	switch {
	case in.Type == TypeBool:
		return toBool(v)
	case !ok:
		return nil, fmt.Errorf("must be a number, not %.100q", v.Original())
	case in.Type == TypeInteger:
		return toInteger(v, x), nil
	}
	return x, nil
}

// pandasNone is a category to built-in models, but missing to read_csv since pandas 2.
const pandasNone = "None"

func (in Input) toString(v Value) any {
	if i, ok := in.Category(v); ok {
		return in.categories[i]
	}
	if v.IsUnknown() && table.IsNA(v.Original()) {
		return nil
	}
	if v.IsUnknown() && len(in.categories) > 0 && table.IsMissing(strings.TrimSpace(v.Original())) {
		return nil
	}
	if len(in.categories) > 0 && v.Original() == pandasNone {
		return nil
	}
	if in.Date != nil {
		return in.Date.spellDate(v)
	}
	if _, isBool := v.Bool(); isBool {
		return v.String()
	}
	return v.Original()
}

// asGiven converts a value that is not missing for a model that declares no type. Only a JSON Boolean becomes a Boolean.
func asGiven(v Value) any {
	if b, ok := v.Bool(); ok {
		return b
	}
	x, isNumber := v.Number()
	switch {
	case !isNumber:
		return v.String()
	case math.Abs(x) >= maxExactInteger:
		return toInteger(v, x)
	}
	return x
}

// toFloat reads a number as Python does, where True is 1.
func toFloat(v Value) (float64, bool) {
	if x, ok := v.Number(); ok {
		return x, true
	}
	text := strings.TrimSpace(v.String())
	if table.IsBool(text) {
		return boolNumber(text), true
	}
	x, err := strconv.ParseFloat(text, 64)
	return x, err == nil
}

// boolNumber returns 1 for the word true, and 0 for false.
func boolNumber(word string) float64 {
	if isTrue, _ := table.ParseBool(word); isTrue {
		return 1
	}
	return 0
}

func toBool(v Value) (any, error) {
	switch LabelKey(v.String()) {
	case "true", "t", "yes", "y", "on", "1":
		return true, nil
	case "false", "f", "no", "n", "off", "0":
		return false, nil
	}
	return nil, fmt.Errorf("must be True or False, not %.100q", v.Original())
}

// maxExactInteger is where a float64 begins to skip integers.
const maxExactInteger = 1 << 53

// toInteger returns x, the number in v, as an int64 if that loses nothing.
func toInteger(v Value, x float64) any {
	if math.Abs(x) >= maxExactInteger {
		if n, err := strconv.ParseInt(strings.TrimSpace(v.Original()), 10, 64); err == nil {
			return n
		}
	}
	if x != math.Trunc(x) || math.Abs(x) >= math.MaxInt64 {
		return x
	}
	return int64(x)
}
