package table

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// evidence is what the cells of a column say about its form, in little memory.
type evidence struct {
	bounds  int // cells such as <5
	marks   int // cells such as "none", which are unknown only between numbers and dates
	numbers int // cells that are numbers, without a unit or with one
	points  int // of them, those that need a decimal point
	commas  int // those that need a decimal comma
	either  int // those such as 1.234, which is a bit more than one or more than a thousand
	small   int // those below 1000 without any mark
	large   int // those above
	units   map[string]int
	few     []string // the first different numbers
	dates   int      // cells that are dates
	orders  []order  // the ways that read all of them
	odd     int      // cells that are neither
	fewOdd  []string // the first different ones

	percents   int                 // numbers with a %
	sumOfUnits float64             // of the numbers with a unit
	words      []string            // the first different odd cells that are words; X among 1 to 22 is none
	wordUses   [fewWords]int       // cells that have each of them
	withWords  int                 // cells that have one of them
	notations  [len(notations)]int // cells that each can read
	fewNotated []string            // the first different ones

	anEither, aDate, aBound, anInfinite, aUnit string // examples
}

func (e *evidence) known() int { return e.numbers + e.dates + e.odd + e.marks }

const fewNumbers, fewWords = 20, 5

// see looks at one more cell.
func (e *evidence) see(cell string) {
	if whole, behind, ok := isPlain(cell, '.'); ok {
		e.seeNumber(cell)
		switch {
		case isEither(cell, whole, behind):
			e.seeEither(cell)
		case behind >= 0:
			e.points++
		case whole > 3:
			e.large++
		default:
			e.small++
		}
		return
	}
	if i := slices.Index(e.words, cell); i >= 0 { // most cells of a column of words
		e.odd++
		e.withWords++
		e.wordUses[i]++
		return
	}
	if whole, behind, ok := isPlain(cell, ','); ok && behind > 0 {
		e.seeNumber(cell)
		if isEither(cell, whole, behind) {
			e.seeEither(cell)
		} else {
			e.commas++
		}
		return
	}
	if IsUnknown(cell) {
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

// seeOther looks at a cell that is neither unknown nor a plain number.
func (e *evidence) seeOther(cell string) {
	if e.dates > fewNumbers && e.numbers == 0 && e.seeDate(cell) { // the likely case first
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
		e.seeEither(cell)
	case !comma:
		e.points++
	case !point:
		e.commas++
	}
	e.seeNumber(cell)
	if n.unit != "" && len(e.units) < fewNumbers {
		if e.units == nil {
			e.units, e.aUnit = map[string]int{}, strings.Clone(cell)
		}
		e.units[unitKey(n.unit)]++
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
	switch {
	case len(e.words) < fewWords && len(cell) > 1 && len(cell) <= 40 && !strings.ContainsAny(cell, digits+"@"):
		e.wordUses[len(e.words)] = 1
		e.words = append(e.words, strings.Clone(cell))
		e.withWords++
	default:
		e.seeNotation(cell)
	}
}

func (e *evidence) seeNotation(cell string) {
	for i, n := range notations {
		if e.notations[i] == 0 && e.known() > firstRows { // it takes time
			continue
		}
		if _, ok := n.read(cell); ok {
			e.notations[i]++
			collect(&e.fewNotated, cell)
		}
	}
}

func (e *evidence) seeEither(cell string) {
	if e.either++; e.either == 1 {
		e.anEither = strings.Clone(cell)
	}
}

// An order is one way to read the dates of a column.
type order struct {
	layout          string
	last, low, high float64
	step            float64 // the longest one from a row to the next
	rising, falling bool    // all rows until now
}

// seeDate looks at a cell that may be a date. What only some of the orders can read decides for
// the whole column.
func (e *evidence) seeDate(cell string) bool {
	if len(cell) > 40 || !hasDigit(cell) || e.odd > 20 && e.odd > e.dates {
		return false
	}
	if e.orders == nil {
		for _, layout := range layouts {
			if x, ok := parseDate(layout, cell); ok {
				e.orders = append(e.orders, order{layout: layout, last: x, low: x, high: x, rising: true, falling: true})
			}
		}
		e.aDate = strings.Clone(cell)
		return e.orders != nil
	}
	left := e.orders[:0]
	for _, o := range e.orders {
		if x, ok := parseDate(o.layout, cell); ok {
			o.step, o.low, o.high = max(o.step, math.Abs(x-o.last)), min(o.low, x), max(o.high, x)
			o.rising, o.falling = o.rising && x >= o.last, o.falling && x <= o.last
			o.last = x
			left = append(left, o)
		}
	}
	if len(left) == 0 {
		_, ok := Form{Date: e.orders[0].layout}.days(cell)
		return ok
	}
	e.orders = left
	return true
}
