package table

import (
	"slices"
	"strconv"
	"strings"
)

// Bool returns a JSON Boolean: the text True or False, as Python writes it into a CSV file, with the original true or false.
// No cell parses like that, so a Boolean stays distinct from a word wherever its original goes.
func Bool(b bool) Value {
	if b {
		return jsonTrue
	}
	return jsonFalse
}

var jsonTrue, jsonFalse = Text("True").WithOriginal("true"), Text("False").WithOriginal("false")

// Bool returns v's truth value, and whether v was given as a JSON Boolean. The word true in a file or a URL is none.
func (v Value) Bool() (value, ok bool) { return v == jsonTrue, v == jsonTrue || v == jsonFalse }

// ParseBool reads the words true and false, in any case.
func ParseBool(s string) (value, ok bool) {
	value = strings.EqualFold(s, "true")
	return value, value || strings.EqualFold(s, "false")
}

// IsBool reports whether ParseBool reads s.
func IsBool(s string) bool {
	_, ok := ParseBool(s)
	return ok
}

// AreBools reports whether a column with these categories is Boolean to pandas.read_csv.
func AreBools(categories []string) bool {
	return len(categories) > 0 && !slices.ContainsFunc(categories, func(s string) bool { return !IsBool(s) })
}

// Original returns the text that v was parsed from, such as 01067, 60 months or NA. Without one, it returns v.String().
func (v Value) Original() string {
	if v.originalLen == 0 {
		return v.String()
	}
	return v.text[len(v.text)-int(v.originalLen):]
}

// HasOriginal reports whether v holds more than its parsed value. If so, v.Parsed().WithOriginal(v.Original()) restores it.
func (v Value) HasOriginal() bool { return v.originalLen > 0 }

// TextSize returns how many bytes of text v holds, its original included.
func (v Value) TextSize() int { return len(v.text) }

// Parsed returns v without its original.
func (v Value) Parsed() Value {
	s, _ := v.Text()
	return Value{text: s, number: v.number, kind: v.kind}
}

// WithOriginal returns v with cell as the text that it was parsed from.
func (v Value) WithOriginal(cell string) Value {
	v = v.Parsed()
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

// ParseCell is like Parse, but the value keeps cell as its original.
func ParseCell(cell string) Value {
	whole, behind, ok := isPlain(cell, '.')
	if ok && whole+behind < exactDigits && !isAmbiguous(cell, whole, behind) {
		return Form{}.Cell(cell) // twice as fast
	}
	return Parse(cell).WithOriginal(cell)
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
