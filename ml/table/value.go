package table

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A Value is one cell of a table: a number, a text, or unknown. The zero Value is unknown.
//
// It may also keep the cell as the user gave it, for external models: see Original and Bool. All other methods ignore that,
// but == does not, so compare the results of Parsed.
type Value struct {
	text        string // the parsed text, followed by the original; sharing one string keeps a Value at 32 bytes
	number      float64
	originalLen uint32
	kind        valueKind
}

type valueKind byte

const (
	unknown valueKind = iota
	number
	text
)

// Number wraps x in a Value. NaN and infinities become the missing value.
func Number(x float64) Value {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return Value{}
	}
	return Value{number: x, kind: number}
}

// Text wraps s in a Value. The empty string becomes the missing value.
func Text(s string) Value {
	if s == "" {
		return Value{}
	}
	return Value{text: s, kind: text}
}

// Number returns v's number, or false if v is not a number.
func (v Value) Number() (float64, bool) { return v.number, v.kind == number }

// Text returns v's text, or false if v is not a text.
func (v Value) Text() (string, bool) {
	return v.text[:len(v.text)-int(v.originalLen)], v.kind == text
}

// IsUnknown reports whether v is neither a number nor a text.
func (v Value) IsUnknown() bool { return v.kind == unknown }

// String returns v as one would type it; unknown is empty.
func (v Value) String() string {
	if v.kind == number {
		return string(appendNumber(make([]byte, 0, 32), v.number))
	}
	s, _ := v.Text()
	return s
}

func appendNumber(b []byte, x float64) []byte {
	if math.Abs(x) < 1e15 {
		return strconv.AppendFloat(b, x, 'f', -1, 64) // other programs would not read 1e+06 as an integer
	}
	return strconv.AppendFloat(b, x, 'g', -1, 64)
}

// MarshalJSON writes the parsed value: a number, a string, or null.
func (v Value) MarshalJSON() ([]byte, error) {
	switch v.kind {
	case number:
		return appendNumber(nil, v.number), nil
	case text:
		return json.Marshal(v.String())
	}
	return []byte("null"), nil
}

// UnmarshalJSON reads a number, a string, true, false or null.
func (v *Value) UnmarshalJSON(b []byte) error {
	if len(b) > 1 && b[0] == '"' && bytes.IndexByte(b, '\\') < 0 && utf8.Valid(b) { // fast path for plain strings
		*v = Text(string(b[1 : len(b)-1]))
		return nil
	}
	if x, err := strconv.ParseFloat(string(b), 64); err == nil && b[0] <= '9' { // fast path for numbers
		*v = Number(x)
		if math.Abs(x) >= 1e15 { // a long id would lose digits
			*v = v.WithOriginal(string(b))
		}
		return nil
	}
	var x any
	if err := json.Unmarshal(b, &x); err != nil {
		return err
	}
	switch x := x.(type) {
	case nil:
		*v = Value{}
	case float64:
		*v = Number(x)
	case string:
		*v = Text(x)
	case bool:
		*v = Bool(x)
	default:
		return fmt.Errorf("a value must be a number, a string or null, not %.40s", b)
	}
	return nil
}

// Parse converts user input whose column is not known yet. The result is a number if that is unambiguous, and otherwise a
// text. 2.155 stays a text, because the point may be a thousands separator.
func Parse(s string) Value {
	s = strings.TrimSpace(s)
	x, err := strconv.ParseFloat(s, 64)
	if whole, behind, ok := isPlain(s, '.'); err != nil || math.IsInf(x, 0) || ok && isAmbiguous(s, whole, behind) || strings.ContainsAny(s, "_xX") {
		return Text(s)
	}
	return Number(x)
}

// Decimal formats x so that Parse reads it as a number. 1.125 becomes 1.1250, so the point cannot pass for a thousands
// separator.
func Decimal(x float64) string {
	s := Number(x).String()
	if looksGrouped(x) {
		s += "0"
	}
	return s
}
