package table

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// A Form says how the cells of a column are written. It is decided over all of them, and can be
// saved. The zero Form is numbers as programs write them.
type Form struct {
	Text  bool   `json:"text,omitempty"`  // words, also where they look like numbers
	Comma bool   `json:"comma,omitempty"` // 1,5 is one and a half, and 1.500 is fifteen hundred
	Unit  string `json:"unit,omitempty"`  // behind the numbers, such as kg
	Date  string `json:"date,omitempty"`  // the layout of dates, in the way of package time
	Past  bool   `json:"past,omitempty"`  // years have two digits, and none is in the future

	Notation  Notation `json:"notation,omitempty"`  // of numbers that have several parts
	Percent   bool     `json:"percent,omitempty"`   // 12 is written as 12%
	Fractions bool     `json:"fractions,omitempty"` // and a spreadsheet has stored it as 0.12
}

// Read reads one cell. A date is a text in the form 2006-01-02, which every model understands. What
// does not fit the column stays a text.
func (f Form) Read(cell string) Value {
	cell = strings.TrimSpace(cell)
	if IsMissing(cell) {
		return Value{}
	}
	if !f.Text {
		x, ok := f.Number(cell)
		switch {
		case ok && f.Date != "":
			return Text(isoDate(Date(x), IsClock(f.Date)))
		case ok:
			return Number(x)
		case IsUnknown(cell) && !IsInfinite(cell): // which is worth a note
			return Value{}
		}
	}
	return Text(tidy(cell))
}

// Number reads a cell of a column of numbers or dates, which are days since 1 January 1970.
func (f Form) Number(cell string) (float64, bool) {
	if f.Date != "" {
		return f.days(cell)
	}
	if _, _, ok := isPlain(cell, f.point()); ok { // the usual case, and it is quick
		if f.Comma {
			cell = strings.Replace(cell, ",", ".", 1)
		}
		x, err := strconv.ParseFloat(cell, 64)
		return x, err == nil
	}
	if x, ok := f.Notation.read(cell); ok {
		return x, true
	}
	n, ok := split(cell)
	if !ok || n.unit != "" && unitKey(n.unit) != f.Unit {
		return 0, false
	}
	x, ok := n.value(f.Comma)
	if !ok { // such as 1.25 in a column with commas
		x, ok = n.value(!f.Comma)
	}
	return x, ok
}

// point returns the decimal mark.
func (f Form) point() byte {
	if f.Comma {
		return ','
	}
	return '.'
}

// marks are what programs and people write for a value that they don't know: true in any column,
// false only between numbers or dates. Among words, none is a word.
var marks = map[string]bool{
	"": true, "?": true, "na": true, "n/a": true, "nan": true, "-nan": true, "null": true, `\n`: true,
	"<na>": true, "#n/a": true, "#na": true, "#n/a n/a": true, "#value!": true, "#ref!": true, "#div/0!": true, "#name?": true, "#num!": true, "#null!": true,
	"#calc!": true, "#spill!": true, "#field!": true, "#error!": true, "#nv": true, "#wert!": true,

	"-": false, "--": false, "---": false, "–": false, "—": false, ".": false, "..": false, "...": false, "none": false, "nil": false, "nat": false,
	"unknown": false, "missing": false, "not available": false, "not known": false, "tbd": false, "n.a.": false, "n. a.": false, "n.a": false,
	"k.a.": false, "k. a.": false, "unbekannt": false, "inconnu": false, "desconocido": false,
	"prefer not to say": false, "prefer not to answer": false, "no answer": false, "don't know": false, "not applicable": false,
	"1.#ind": false, "-1.#ind": false, "1.#qnan": false, "-1.#qnan": false,
}

// findMark looks a cell up in marks, in any case. Each cell of a file comes here, so it takes no memory.
func findMark(s string) (inAnyColumn, found bool) {
	var small [20]byte // no mark is longer
	if len(s) > len(small) {
		return false, false
	}
	for i, b := range []byte(s) {
		if small[i] = b; 'A' <= b && b <= 'Z' {
			small[i] += 'a' - 'A'
		}
	}
	inAnyColumn, found = marks[string(small[:len(s)])]
	return inAnyColumn, found
}

// IsMissing reports whether a cell says, in any column, that its value is not known.
func IsMissing(s string) bool {
	inAnyColumn, _ := findMark(s)
	return inAnyColumn
}

// IsUnknown reports whether a cell says so between numbers or dates.
func IsUnknown(s string) bool {
	_, found := findMark(s)
	return found || IsInfinite(s)
}

// IsInfinite reports whether a cell is an infinite number, with which no model can count.
func IsInfinite(s string) bool {
	s = strings.TrimLeft(s, "+-")
	return strings.EqualFold(s, "inf") || strings.EqualFold(s, "infinity") || s == "∞"
}

// tidy gives the same text for what looks the same: with accents in one part or two, 1 for 1.0, and +ve for
// '+ve, which a spreadsheet shows without its guard.
func tidy(s string) string {
	s = WithoutGuard(s)
	if whole, behind, ok := isPlain(s, '.'); ok && whole > 0 && behind >= 0 {
		if short := strings.TrimRight(s, "0"); strings.HasSuffix(short, ".") {
			return short[:len(short)-1]
		}
	}
	return norm.NFC.String(s)
}

// Key returns the same key for all spellings of a text: Yes, yes, "YES " and yes. are one, and so are
// TRUE and True, or 1 and 1.0. Single letters stay as they are: e and E may be two classes.
func Key(text string) string {
	text = tidy(strings.Join(strings.Fields(norm.NFKC.String(strings.ReplaceAll(text, "\u200b", ""))), " "))
	if utf8.RuneCountInString(text) == 1 || len(text) == 2 && strings.EqualFold(text[:1], text[1:]) {
		return text
	}
	return strings.ToLower(strings.TrimSuffix(text, "."))
}
