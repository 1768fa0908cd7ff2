package table

import (
	"cmp"
	"iter"
	"math/bits"
	"strconv"
	"strings"
)

// IsAmbiguousDate reports whether a date such as 04/03/2024 can be read in two ways, and the column does not
// say which one is right.
func (f Form) IsAmbiguousDate(cell string) bool {
	if f.Date == "" || isDayFirst(f.Date) || isMonthFirst(f.Date) {
		return false
	}
	if _, _, ok := DayAndMonth(cell); !ok { // all layouts are slow to try
		return false
	}
	a, _ := Form{Date: monthFirstLayout}.days(cell)
	b, _ := Form{Date: dayFirstLayout}.days(cell)
	return a != b
}

const monthFirstLayout, dayFirstLayout = "1/2/2006", "2/1/2006"

// DayAndMonth returns the first two numbers of a date such as 04/03/2024 or 4-3-24, whose order depends on the country.
func DayAndMonth(cell string) (first, second int, ok bool) {
	first, second, _, ok = splitDate(cell)
	return first, second, ok
}

// splitDate is like DayAndMonth, but also returns the rest of the cell, which begins with the year.
func splitDate(cell string) (first, second int, rest string, ok bool) {
	end := strings.IndexAny(cell, "/-")
	if end != 1 && end != 2 {
		return 0, 0, "", false
	}
	middle, rest, hasYear := strings.Cut(cell[end+1:], cell[end:end+1])
	first, errFirst := strconv.Atoi(cell[:end])
	second, errSecond := strconv.Atoi(middle)
	return first, second, rest, hasYear && errFirst == nil && errSecond == nil
}

// A DateOrder says whether a date such as 04/03/2024 begins with its day or with its month.
type DateOrder int

// The orders. ISO dates, months without a day, and months with a name have none.
const (
	NoOrder DateOrder = iota
	DayFirst
	MonthFirst
)

// Order returns the order in which f reads dates, even if that is a guess.
func (f Form) Order() DateOrder {
	switch {
	case strings.Contains(f.Date, "Jan"), strings.HasSuffix(f.Date, "1/2006") && !isDayFirst(f.Date): // 02-Jan-06, 1/2006
		return NoOrder
	case isDayFirst(f.Date):
		return DayFirst
	case isMonthFirst(f.Date):
		return MonthFirst
	}
	return NoOrder
}

// KnownOrder is like Order, but returns NoOrder for a guess.
func (f Form) KnownOrder() DateOrder {
	if f.IsOrderGuessed {
		return NoOrder
	}
	return f.Order()
}

// ForDates returns the form in which to read cells that were given for the date column f. Their order is that of f, unless
// days over 12 show the other one. Monthly dates count only if f has no order: the cells may be one batch of a table that is
// sorted as text, which begins with the first days of each January.
func (f Form) ForDates(cells iter.Seq[string]) Form {
	var e orderEvidence
	for cell := range cells {
		e.see(cell)
	}
	order := e.shown()
	if f.KnownOrder() != NoOrder {
		order = e.shownByDays()
	}
	switch order {
	case NoOrder, f.KnownOrder():
		return f
	case DayFirst:
		return Form{Date: dayFirstLayout, Past: f.Past}
	}
	return Form{Date: monthFirstLayout, Past: f.Past}
}

// orderEvidence collects what a column's dates show about their order of day and month.
type orderEvidence struct {
	firsts, seconds numberSet
	year            string // of the first date
	hasSeveralYears bool
}

// A numberSet has a bit for each number from 0 to 12, and one for all above.
type numberSet uint16

const overTwelve numberSet = 1 << 13

func setOf(n int) numberSet { return 1 << min(max(n, 0), 13) }

func (e *orderEvidence) see(cell string) {
	first, second, rest, isDate := splitDate(cell)
	if !isDate {
		return
	}
	e.firsts |= setOf(first)
	e.seconds |= setOf(second)
	year := strings.TrimSuffix(rest, strings.TrimLeft(rest, digits))
	if e.year == "" {
		e.year = strings.Clone(year)
	}
	e.hasSeveralYears = e.hasSeveralYears || year != e.year
}

// shown returns the order that the dates show, or NoOrder if they show neither or both.
func (e *orderEvidence) shown() DateOrder {
	if !e.hasSeveralYears {
		return e.shownByDays()
	}
	return cmp.Or(e.shownByDays(), e.monthly())
}

// monthly returns the order that makes the dates the firsts of months or quarters. Read the other way round, they would all
// be in the first twelve days of January. Within one year that is possible, so the order is then only a guess.
func (e *orderEvidence) monthly() DateOrder {
	return orderOf(areMonthly(e.firsts, e.seconds), areMonthly(e.seconds, e.firsts))
}

// shownByDays is like shown, but counts only days over 12.
func (e *orderEvidence) shownByDays() DateOrder {
	return orderOf(e.firsts >= overTwelve, e.seconds >= overTwelve)
}

func orderOf(isDayFirst, isMonthFirst bool) DateOrder {
	switch {
	case isDayFirst == isMonthFirst:
		return NoOrder
	case isDayFirst:
		return DayFirst
	}
	return MonthFirst
}

// areMonthly needs a month in autumn, since a few days at New Year are as likely as a few months.
func areMonthly(days, months numberSet) bool {
	const quarters, october = 4, 10
	reachesAutumn := setOf(october) <= months && months < overTwelve
	return days == setOf(1) && bits.OnesCount16(uint16(months)) >= quarters && reachesAutumn
}
