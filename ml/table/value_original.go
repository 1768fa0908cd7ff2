package table

import (
	"strconv"
	"strings"
)

// Bool returns the text True or False, as Python writes it into a CSV file, marked as a Boolean.
func Bool(b bool) Value {
	if b {
		return Value{text: "True", kind: boolean}
	}
	return Value{text: "False", kind: boolean}
}

// Bool returns v's truth value, and whether v was given as a Boolean. The JSON string "true" is none.
func (v Value) Bool() (value, ok bool) {
	return v.kind == boolean && strings.EqualFold(v.String(), "true"), v.kind == boolean
}

// Original returns the text that v was parsed from, such as 01067, 60 months or NA. Without one, it returns v.String().
func (v Value) Original() string {
	if v.originalLen == 0 {
		return v.String()
	}
	return v.text[len(v.text)-int(v.originalLen):]
}

// HasOriginal reports whether v holds more than its parsed value. If so, v.Parsed().WithOriginal(v.Original()) restores it.
func (v Value) HasOriginal() bool { return v.originalLen > 0 || v.kind == boolean }

// TextSize returns how many bytes of text v holds, its original included.
func (v Value) TextSize() int { return len(v.text) }

// Parsed returns v without its original.
func (v Value) Parsed() Value {
	s, _ := v.Text()
	return Value{text: s, number: v.number, kind: min(v.kind, text)}
}

// WithOriginal returns v with cell as the text that it was parsed from. The words true and false, in any case, become
// Booleans, as in pandas.read_csv.
func (v Value) WithOriginal(cell string) Value {
	v = v.Parsed()
	if isBoolean(v.text) {
		v.kind = boolean
	}
	if !v.isSpelled(cell) {
		v.text += cell
		v.originalLen = uint32(len(cell))
	}
	return v
}

// Cell is like Read, but the value keeps cell as its original.
func (f Form) Cell(cell string) Value {
	whole, behind, ok := isPlain(cell, '.')
	if !ok || f != (Form{}) || whole > exactDigits {
		return f.Read(cell).WithOriginal(cell)
	}
	// A plain number shows whether it has spare digits. Formatting it, as WithOriginal does, takes longer than parsing it.
	x, _ := strconv.ParseFloat(cell, 64)
	v := Number(x)
	isPadded := whole > 1 && strings.TrimPrefix(cell, "-")[0] == '0' || behind > 0 && strings.HasSuffix(cell, "0")
	if isPadded || whole == 0 || behind == 0 {
		v.text, v.originalLen = cell, uint32(len(cell))
	}
	return v
}

func isBoolean(s string) bool {
	return len(s) == 4 && strings.EqualFold(s, "true") || len(s) == 5 && strings.EqualFold(s, "false")
}

// exactDigits is how many decimal digits always survive a round trip through a float64.
const exactDigits = 15

// isSpelled reports whether v.String() is cell.
func (v Value) isSpelled(cell string) bool {
	if v.kind != number {
		return v.text == cell
	}
	var buffer [32]byte
	return string(appendNumber(buffer[:0], v.number)) == cell
}

// IsCode reports whether s is a zero-padded code, such as the postcode 01067. Two digits, as in the month 03, are a number.
func IsCode(s string) bool {
	return len(s) > 2 && s[0] == '0' && strings.TrimLeft(s, digits) == ""
}

// IsNA reports whether an external model gets a cell as missing, unless it has such a category. Unlike IsMissing it is false
// for "?", which pandas.read_csv keeps as a string.
func IsNA(cell string) bool {
	cell = strings.TrimSpace(cell)
	return cell != "?" && IsMissing(cell)
}
