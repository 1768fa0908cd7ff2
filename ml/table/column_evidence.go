package table

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// evidence holds counts and a few examples of a column's cells, from which its type and number format are inferred.
type evidence struct {
	bounds     int // cells that give a limit instead of a value, such as <5 or 65+
	marks      int // cells such as "none", which mean missing only in a numeric or date column
	numbers    int // cells that are numbers, without a unit or with one
	points     int // numbers that parse only with a decimal point
	commas     int // numbers that parse only with a decimal comma
	ambiguous  int // numbers such as 1.234, where the point may also separate thousands
	small      int // plain integers below 1000
	large      int // plain integers of four or more digits
	units      map[string]int
	moreUnits  int             // numbers whose unit found no room in units
	few        []string        // the first few distinct numbers
	dates      int             // cells that are dates
	candidates []dateCandidate // date layouts that fit all dates so far
	order      orderEvidence   // of the dates that fitted several candidates
	odd        int             // cells that are neither numbers nor dates
	fewOdd     []string        // the first few distinct cells that are neither numbers nor dates

	percents   int                 // numbers with a %
	sumOfUnits float64             // sum of the numbers that have a unit
	words      []string            // the first few distinct words, such as Refused; single letters (chromosome X) don't count
	wordUses   [fewWords]int       // number of cells with each entry of words
	withWords  int                 // sum of wordUses
	notations  [len(notations)]int // number of cells in each multi-part format, such as 1h 30m or 5'11"
	fewNotated []string            // the first few distinct cells in such a multi-part format

	hasCodes   bool // see Column.HasCodes
	hasSymbols bool // some number has a unit, a currency or the like

	anAmbiguous, aDate, aBound, anInfinite, aUnit string // example cells, for messages

	anAmbiguousDate string // the first date that depends on the order of day and month, unlike 1/1/2023
}

func (e *evidence) known() int { return e.numbers + e.dates + e.odd + e.marks }

const fewNumbers, fewWords = 20, 5

// see adds one cell to the counts.
func (e *evidence) see(cell string) {
	if whole, behind, ok := isPlain(cell, '.'); ok {
		e.seeNumber(cell)
		if behind < 0 && (whole > exactDigits || IsCode(cell)) {
			e.hasCodes = true
		}
		switch {
		case isAmbiguous(cell, whole, behind):
			e.seeAmbiguous(cell)
		case behind >= 0:
			e.points++
		case whole > 3:
			e.large++
		default:
			e.small++
		}
		return
	}
	if i := slices.Index(e.words, cell); i >= 0 { // fast path for a categorical column
		e.odd++
		e.withWords++
		e.wordUses[i]++
		return
	}
	if whole, behind, ok := isPlain(cell, ','); ok && behind > 0 {
		e.seeNumber(cell)
		if isAmbiguous(cell, whole, behind) {
			e.seeAmbiguous(cell)
		} else {
			e.commas++
		}
		return
	}
	if IsMissingNumber(cell) {
		if IsMissing(cell) {
			return
		}
		if e.marks++; e.anInfinite == "" && IsInfinite(cell) {
			e.anInfinite = strings.Clone(cell)
		}
		return
	}
	e.seeOther(cell)
}

// seeOther counts a cell that is neither unknown nor a plain number.
func (e *evidence) seeOther(cell string) {
	if e.dates > fewNumbers && e.numbers == 0 && e.seeDate(cell) { // fast path for a date column
		e.dates++
		return
	}
	n, ok := split(cell)
	x, point := n.value(false)
	y, comma := x, point
	if strings.ContainsAny(n.digits, ".,") {
		y, comma = n.value(true)
	}
	switch {
	case !ok || !point && !comma:
		if e.seeDate(cell) {
			e.dates++
		} else {
			e.seeOdd(cell)
		}
		return
	case point && comma && x != y:
		e.seeAmbiguous(cell)
	case !comma:
		e.points++
	case !point:
		e.commas++
	}
	e.seeNumber(cell)
	e.hasSymbols = e.hasSymbols || n.digits != strings.TrimPrefix(cell, "-")
	if n.unit != "" {
		if e.units == nil {
			e.units, e.aUnit = map[string]int{}, strings.Clone(cell)
		}
		if key := unitKey(n.unit); e.units[key] > 0 || len(e.units) < fewNumbers {
			e.units[key]++
		} else {
			e.moreUnits++
		}
		e.sumOfUnits += cmp.Or(x, y)
		e.seeNotation(cell)
	}
	if strings.HasSuffix(cell, "%") {
		e.percents++
	}
	if strings.ContainsAny(cell, "<>≤≥~") || strings.HasSuffix(cell, "+") {
		e.bounds++
		if e.aBound == "" {
			e.aBound = strings.Clone(cell)
		}
	}
}

func (e *evidence) seeNumber(cell string) {
	e.numbers++
	collect(&e.few, cell)
}

func collect(few *[]string, cell string) {
	if len(*few) <= fewNumbers && !slices.Contains(*few, cell) {
		*few = append(*few, strings.Clone(cell))
	}
}

func (e *evidence) seeOdd(cell string) {
	e.odd++
	collect(&e.fewOdd, cell)
	if len(e.words) < fewWords && len(cell) > 1 && len(cell) <= 40 && !strings.ContainsAny(cell, digits+"@") {
		e.wordUses[len(e.words)] = 1
		e.words = append(e.words, strings.Clone(cell))
		e.withWords++
	} else {
		e.seeNotation(cell)
	}
}

func (e *evidence) seeNotation(cell string) {
	const firstRows = 1000
	for i, n := range notations {
		if e.notations[i] == 0 && e.known() > firstRows { // save time: this notation matched none of the first rows
			continue
		}
		if _, ok := n.read(cell); ok {
			e.notations[i]++
			collect(&e.fewNotated, cell)
		}
	}
}

func (e *evidence) seeAmbiguous(cell string) {
	if e.ambiguous++; e.ambiguous == 1 {
		e.anAmbiguous = strings.Clone(cell)
	}
}

// A dateCandidate is a possible date layout for a column, with statistics of the dates that it yields.
type dateCandidate struct {
	layout          string
	last, low, high float64
	step            float64 // largest gap between consecutive rows, in days
	rising, falling bool    // whether the dates so far are in ascending or descending order
}

// seeDate reports whether cell is a date. If only some candidate layouts can parse it, the others are dropped.
func (e *evidence) seeDate(cell string) bool {
	if len(cell) > 40 || !hasDigit(cell) || e.odd > 20 && e.odd > e.dates {
		return false
	}
	if e.candidates == nil {
		for _, layout := range layouts {
			if x, ok := parseDate(layout, cell); ok {
				e.candidates = append(e.candidates, dateCandidate{layout: layout, last: x, low: x, high: x, rising: true, falling: true})
			}
		}
		e.aDate = strings.Clone(cell)
		e.seeOrder(cell)
		return e.candidates != nil
	}
	left := e.candidates[:0]
	for _, o := range e.candidates {
		if x, ok := parseDate(o.layout, cell); ok {
			o.step, o.low, o.high = max(o.step, math.Abs(x-o.last)), min(o.low, x), max(o.high, x)
			o.rising, o.falling = o.rising && x >= o.last, o.falling && x <= o.last
			o.last = x
			left = append(left, o)
		}
	}
	if len(left) == 0 {
		_, ok := Form{Date: e.candidates[0].layout}.days(cell)
		return ok
	}
	e.candidates = left
	e.seeOrder(cell)
	return true
}

// seeOrder notes what a date shows about the order of day and month. The candidates must have parsed it last.
func (e *evidence) seeOrder(cell string) {
	if len(e.candidates) < 2 {
		return
	}
	e.order.see(cell)
	differs := func(o dateCandidate) bool { return isDayFirst(o.layout) && o.last != e.candidates[0].last }
	if e.anAmbiguousDate == "" && slices.ContainsFunc(e.candidates, differs) {
		e.anAmbiguousDate = strings.Clone(cell)
	}
}
