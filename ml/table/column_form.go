package table

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"caucus/internal/phrase"
)

// form infers the column's type and format. sure is false if the decimal mark or the order of day and month is ambiguous,
// and must be taken from other columns.
func (e *evidence) form() (f Form, sure bool) {
	f = Form{Comma: e.commas > e.points, Percent: 2*e.percents > e.numbers}
	unit, bare := e.unit()
	numbers, varied := bare+e.units[unit], len(e.few) > fewNumbers
	if f.Notation = e.notation(bare); f.Notation != "" {
		numbers, varied = bare+slices.Max(e.notations[:]), true
	} else {
		f.Unit = unit
	}
	odd := e.numbers + e.odd + e.dates - numbers
	if varied || len(e.few) >= 10 { // with this many distinct numbers the column is numeric, and words like Refused mean missing
		if odd -= e.unanswered(); f.Notation == "" && 4*bare > 3*e.numbers {
			odd -= e.numbers - numbers
		}
	}
	switch {
	case e.dates > 0 && (e.odd+e.numbers)*10 <= e.dates, e.dates > fewNumbers && (e.odd-e.unanswered()+e.numbers)*10 <= e.dates:
		return e.dateForm()
	case len(e.few) == 1 && bare == 0 && !strings.Contains(e.aUnit, " "): // a lone value like 5G is a name, not 5 in the unit G
		return Form{Text: true}, true
	case numbers == 0, 2*e.bounds > numbers, odd*10 > max(numbers, e.numbers) && (odd > 1 || numbers < 5),
		odd*50 > e.numbers && !varied && odd > max(1, len(e.fewOdd)): // repeated non-numbers suggest categories
		return Form{Text: true}, true
	}
	if e.ambiguous == 0 || e.commas != e.points {
		return f, true
	}
	// Decide whether 1.234 means 1234. It does if ten or more cells look like that, and the plain integers are all below 1000,
	// as in 870, 1.234, 2.050. Real decimals would hardly have exactly three digits after the mark in every row.
	between := e.large == 0 && e.small > 0 && e.ambiguous >= 10
	f.Comma = between == strings.Contains(e.anAmbiguous, ".")
	return f, between
}

// unanswered returns how many cells have a word such as Refused instead of a value. It returns 0 if several words fill over
// 80 % of the column, because they are then its categories.
func (e *evidence) unanswered() int {
	if len(e.words) > 1 && 5*e.withWords > 4*e.known() {
		return 0
	}
	return e.withWords
}

// unit returns the column's most common unit, such as kg, and how many numbers have no unit (bare). If most numbers are bare,
// the unit is "" in two cases: the suffixes are the letters of codes such as 136A and 12B, or the numbers with a unit are
// far from the bare ones, like "6 months" among ages in years.
func (e *evidence) unit() (unit string, bare int) {
	bare = e.numbers - e.moreUnits
	for u, n := range e.units {
		if bare -= n; n > e.units[unit] || n == e.units[unit] && u < unit {
			unit = u
		}
	}
	if unit == "" || 2*bare <= e.numbers {
		return unit, bare
	}
	if code.MatchString(e.aUnit) && len(e.units) > 1 {
		return "", bare
	}
	low, high := math.Inf(1), math.Inf(-1)
	for _, cell := range e.few {
		if x, ok := (Form{Comma: e.commas > e.points}).Number(cell); ok {
			low, high = min(low, x), max(high, x)
		}
	}
	if mean := e.sumOfUnits / float64(e.numbers-bare); low > 0 && low <= high && (mean < low/2 || mean > 2*high) {
		return "", bare
	}
	return unit, bare
}

// notation returns how the column writes a number in several parts, such as 2h 50m, or "" if it does not. It also returns
// "" if there are so few distinct values that they are categories, like the age bands 10-19 and 20-29.
func (e *evidence) notation(bare int) Notation {
	cells, oneUnit := slices.Max(e.notations[:]), 0
	for _, n := range e.units {
		oneUnit = max(oneUnit, n)
	}
	n := notations[slices.Index(e.notations[:], cells)]
	varied := len(e.fewNotated) > fewNumbers || 2*len(e.fewNotated) > cells
	switch {
	case !slices.ContainsFunc(e.fewNotated, func(cell string) bool { return !code.MatchString(cell) }):
	case n == ranges:
		if len(e.few) > fewNumbers || varied && cells > fewNumbers && areRanges(e.fewNotated) {
			return n
		}
	case cells > bare && 10*(cells-oneUnit) > cells && (varied || n != degrees && len(e.fewNotated) > fewWords):
		return n
	}
	return ""
}

// code matches identifiers such as ward 4N or seat 12D, which must not be read as degrees or days.
var code = regexp.MustCompile(`^\d+[A-Z]$`)

// areRanges reports whether cells such as 10-19 are ranges rather than phone numbers or ids. They are if written with spaces
// (10 - 19). They also are if many cells have equally long numbers on both sides (unlike 555-1234), with different first numbers.
func areRanges(cells []string) bool {
	beginnings := map[string]bool{}
	for _, cell := range cells {
		if from, to, _ := strings.Cut(strings.ReplaceAll(cell, "–", "-"), "-"); len(from) == len(to) {
			beginnings[from] = true
		}
	}
	return strings.Contains(cells[0], " ") || len(beginnings) > fewWords
}

// dateForm chooses the date layout. If both day-first and month-first fit, and the dates show neither, it guesses the one
// that makes them the months of a year, or else the one under which the rows are in chronological order.
func (e *evidence) dateForm() (f Form, sure bool) {
	best := e.candidates[0]
	sure = true
	i := slices.IndexFunc(e.candidates, func(o dateCandidate) bool { return isDayFirst(o.layout) })
	bothFit := i > 0 && isMonthFirst(best.layout)
	if bothFit && e.order.shown() == DayFirst {
		best = e.candidates[i]
	}
	isGuessed := bothFit && e.order.shown() == NoOrder
	if monthly := e.order.monthly(); isGuessed && monthly == DayFirst {
		best = e.candidates[i]
	} else if isGuessed && monthly == NoOrder {
		o := e.candidates[i]
		sure = e.dates > 5 && (best.inOrder() != o.inOrder() || best.inOrder() && max(best.step, o.step) > 3*min(best.step, o.step))
		if sure && (!best.inOrder() || o.inOrder() && o.step < best.step) {
			best = o
		}
	}
	births := best.high > today()+10*365 || best.high > today() && best.high > best.low+40*365
	return Form{Date: best.layout, Past: births && !strings.Contains(best.layout, "2006"), IsOrderGuessed: isGuessed}, sure
}

func (o dateCandidate) inOrder() bool { return o.rising || o.falling }

// dateLayout returns the layout of the dates with the day first, or with the month first.
func (e *evidence) dateLayout(dayFirst bool) string {
	i := slices.IndexFunc(e.candidates, func(o dateCandidate) bool { return isDayFirst(o.layout) == dayFirst })
	return e.candidates[max(0, i)].layout
}

// tooSmall matches what laboratories write for a value below the detection limit.
var tooSmall = regexp.MustCompile(`(?i)^(<|n[./]?[dq]\.?$|b\.?[dlq]\.?[dlq]\.?$|l?lo[dq]$|below |trace|neg(ative|\.)?$|(not?|non|un)[- ]?detect)`)

// notes adds messages for the user about how the column was parsed.
func (c *Column) notes(to *phrase.ColumnNotes) {
	note := func(format string, a ...any) {
		to.Add(format+string(c.Form.Notation), c.Name, c.Name+fmt.Sprintf(format, a...))
	}
	e := &c.evidence
	if c.Form.Text {
		return
	}
	if e.anInfinite != "" {
		note(" has infinite values (%s). They are treated as missing.", e.anInfinite)
	}
	kind, odd, example := "numbers", e.odd+e.dates, cmp.Or(cmp.Or(e.fewOdd...), e.aDate)
	if c.Form.Date != "" {
		kind, odd, example = DateWord(c.Form.Date)+"s", e.odd+e.numbers, cmp.Or(slices.Concat(e.fewOdd, e.few)...)
	}
	if n := c.Form.Notation; n != "" {
		i := slices.IndexFunc(e.fewNotated, func(cell string) bool { _, ok := n.read(cell); return ok })
		cell := e.fewNotated[max(0, i)]
		note(" is read as %s: %s becomes %v.", n, cell, c.Form.Read(cell))
		_, bare := e.unit()
		if odd += e.numbers - bare - slices.Max(e.notations[:]); odd > 0 {
			note(": %s in another format, and treated as missing.", phrase.Count(odd, "cell is", "cells are"))
		}
		return
	}
	areCodes := c.Form.Date == "" && c.Form.Unit == "" && code.MatchString(e.aUnit)
	if _, bare := e.unit(); areCodes {
		odd, example = odd+e.numbers-bare, e.aUnit
	}
	if i := slices.IndexFunc(e.fewOdd, tooSmall.MatchString); i >= 0 && c.Form.Date == "" {
		note(" has cells such as %.40q. They are treated as missing. If that means below the detection limit, write the limit, such as <1.", e.fewOdd[i])
	} else if odd > 0 {
		note(" holds %s, but %s something else, such as %.40q. They are treated as missing.", kind, phrase.Count(odd, "cell is", "cells are"), example)
	}
	for _, unit := range slices.Sorted(maps.Keys(e.units)) {
		if c.Form.Date == "" && unit != c.Form.Unit && !areCodes {
			note(" is in %s: cells in %s are treated as missing.", cmp.Or(c.Form.Unit, "an unnamed unit"), unit)
			break
		}
	}
	if x, ok := c.Form.Number(e.aBound); ok && e.aBound != "" {
		note(" has cells such as %s: they are read as %v.", e.aBound, Number(x))
	}
	if cell := e.anAmbiguousDate; c.unsure && c.Form.Date != "" && cell != "" {
		read, _ := c.Form.Number(cell)
		other, _ := Form{Date: e.dateLayout(!isDayFirst(c.Form.Date))}.Number(cell)
		note(": %s was read as %s, not as %s. If that is wrong, use ISO dates such as 2006-12-31.", cell, Date(read).Format("2 January 2006"), Date(other).Format("2 January 2006"))
	} else if c.unsure && c.Form.Date == "" {
		read, _ := c.Form.Number(e.anAmbiguous)
		other, _ := Form{Comma: !c.Form.Comma, Unit: c.Form.Unit}.Number(e.anAmbiguous)
		note(": %s was read as %v, not as %v. If that is wrong, write numbers without thousands separators.", e.anAmbiguous, Number(read), Number(other))
	}
}
