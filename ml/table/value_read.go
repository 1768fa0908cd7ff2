package table

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// A Form is the format of a column's cells. It is inferred from all of them, and can be saved with a model. The zero Form
// means plain numbers such as -12.5.
type Form struct {
	Text  bool   `json:"text,omitempty" description:"cells are text, even if they look like numbers"`
	Comma bool   `json:"comma,omitempty" description:"decimal comma: 1,5 is one and a half, and 1.500 is fifteen hundred"`
	Unit  string `json:"unit,omitempty" description:"suffix of the numbers, such as kg"`
	Date  string `json:"date,omitempty" description:"Go time layout of a date column"`
	Past  bool   `json:"past,omitempty" description:"two-digit years are in the past, as for birthdays: 55 is 1955"`

	IsOrderGuessed bool `json:"order_guessed,omitempty" description:"the dates do not show their order, so day and month may be the other way round"`
	MayBeJanuary   bool `json:"may_be_january,omitempty" description:"only for a file to predict: its dates are the months of one year, or the first days of its January"`

	Notation  Notation `json:"notation,omitempty" description:"for multi-part numbers: minutes (2h 50m), inches (5ft 10in), degrees (37.89S) or ranges (882 - 1002)"`
	Percent   bool     `json:"percent,omitempty" description:"12 is written as 12%"`
	Fractions bool     `json:"fractions,omitempty" description:"the percentages come from a spreadsheet, which stores 12% as 0.12"`
}

// Read parses one cell. A date becomes an ISO text such as 2006-01-02. A cell that does not match f stays a text.
func (f Form) Read(cell string) Value {
	cell = strings.TrimSpace(cell)
	if IsMissing(cell) {
		return Value{}
	}
	if !f.Text {
		x, ok := f.Number(cell)
		switch {
		case ok && f.Date != "":
			return Text(ISODate(Date(x), IsClock(f.Date)))
		case ok:
			return Number(x)
		case IsMissingNumber(cell) && !IsInfinite(cell): // infinity stays a text, so that the user can be warned
			return Value{}
		}
	}
	return Text(tidy(cell))
}

// Number parses a cell of a numeric or date column. A date is returned as days since 1 January 1970.
func (f Form) Number(cell string) (float64, bool) {
	if f.Date != "" {
		return f.days(cell)
	}
	if _, _, ok := isPlain(cell, f.point()); ok { // fast path for plain numbers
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
	if !ok { // try the other decimal mark, as for 1.25 in a column with commas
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

// missingMarkers lists the texts that mean a missing value. The map value is true if the text means that in every column, and
// false if only in numeric and date columns: in a text column, "none" can be a real category.
var missingMarkers = map[string]bool{
	"": true, "?": true, "na": true, "n/a": true, "nan": true, "-nan": true, "null": true, `\n`: true,
	"<na>": true, "#n/a": true, "#na": true, "#n/a n/a": true, "#value!": true, "#ref!": true, "#div/0!": true, "#name?": true, "#num!": true, "#null!": true,
	"#calc!": true, "#spill!": true, "#field!": true, "#error!": true, "#nv": true, "#wert!": true,

	"-": false, "--": false, "---": false, "–": false, "—": false, ".": false, "..": false, "...": false, "none": false, "nil": false, "nat": false,
	"unknown": false, "missing": false, "not available": false, "not known": false, "tbd": false, "n.a.": false, "n. a.": false, "n.a": false,
	"k.a.": false, "k. a.": false, "unbekannt": false, "inconnu": false, "desconocido": false,
	"prefer not to say": false, "prefer not to answer": false, "no answer": false, "don't know": false, "not applicable": false,
	"1.#ind": false, "-1.#ind": false, "1.#qnan": false, "-1.#qnan": false,
}

// beginsMarker has the first bytes of missingMarkers, in both cases. It spares most cells the look-up.
var beginsMarker = func() (begins [256]bool) {
	for marker := range missingMarkers {
		if marker != "" {
			begins[marker[0]] = true
			begins[strings.ToUpper(marker)[0]] = true
		}
	}
	return begins
}()

// findMissingMarker looks s up in missingMarkers, ignoring case. It runs for every cell, so it avoids allocating.
func findMissingMarker(s string) (inAnyColumn, found bool) {
	var small [20]byte // fits the longest marker
	if len(s) > len(small) || s != "" && !beginsMarker[s[0]] {
		return false, false
	}
	for i, b := range []byte(s) {
		if small[i] = b; 'A' <= b && b <= 'Z' {
			small[i] += 'a' - 'A'
		}
	}
	inAnyColumn, found = missingMarkers[string(small[:len(s)])]
	return inAnyColumn, found
}

// IsMissing reports whether s marks a missing value in any kind of column, like NA or null.
func IsMissing(s string) bool {
	inAnyColumn, _ := findMissingMarker(s)
	return inAnyColumn
}

// IsMissingNumber reports whether s marks a missing value in a numeric or date column, where "none" and "-" count too.
func IsMissingNumber(s string) bool {
	_, found := findMissingMarker(s)
	return found || IsInfinite(s)
}

// IsInfinite reports whether s spells infinity, which no model can use.
func IsInfinite(s string) bool {
	s = strings.TrimLeft(s, "+-")
	return strings.EqualFold(s, "inf") || strings.EqualFold(s, "infinity") || s == "∞"
}

// tidy normalises a text cell: it composes accents (NFC), turns 1.0 into 1, and removes the apostrophe with which
// spreadsheets escape a cell such as '+ve.
func tidy(s string) string {
	s = UnescapeFormula(s)
	if whole, behind, ok := isPlain(s, '.'); ok && whole > 0 && behind >= 0 {
		if short := strings.TrimRight(s, "0"); strings.HasSuffix(short, ".") {
			return short[:len(short)-1]
		}
	}
	return norm.NFC.String(s)
}

// Key returns the same key for all spellings of a text, such as "Yes", "YES " and "yes.", or 1 and 1.0. Single and doubled
// letters keep their case: e and E, or Aa and AA, may be different classes.
func Key(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') }) {
		return text
	}
	text = tidy(strings.Join(strings.Fields(norm.NFKC.String(strings.ReplaceAll(text, "\u200b", ""))), " "))
	if utf8.RuneCountInString(text) == 1 || len(text) == 2 && strings.EqualFold(text[:1], text[1:]) {
		return text
	}
	return strings.ToLower(strings.TrimSuffix(text, "."))
}
