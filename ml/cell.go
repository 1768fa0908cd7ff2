package ml

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"caucus/ml/table"
)

// Read returns the number that v is in this column, or false if it is unknown or no number.
func (c *Column) Read(v Value) (float64, bool) {
	x, ok := c.number(v)
	return x, ok && !math.IsNaN(x)
}

// number reads v as the column was read that the model learnt from; NaN if it is unknown.
func (c *Column) number(v Value) (float64, bool) {
	x, ok := v.Number()
	switch {
	case !ok:
		return c.readText(v.String())
	case c.Date != "":
		return c.day(x), true
	case c.Form.Fractions && c.isFraction(x):
		return table.Shift(x, 2), true
	}
	return x, true
}

func (c *Column) readText(s string) (float64, bool) {
	if c.meansUnknown(s) {
		return math.NaN(), true
	}
	form := c.Form
	form.Date = c.Date
	x, ok := form.Number(s)
	switch {
	case ok && c.Date != "":
		return x, true
	case ok && isPercent(s):
		if c.hasFractionOf(x) {
			x = table.Shift(x, -2)
		}
		return x, true
	case ok:
		if form.Comma = false; c.isFar(x) { // 1.003 may be typed with a point where the table has commas
			if other, _ := form.Number(s); !c.isFar(other) {
				x = other
			}
		}
		return c.number(Number(x))
	case strings.EqualFold(s, "true"):
		return 1, true
	case strings.EqualFold(s, "false"):
		return 0, true
	case c.Date != "":
		x, ok = table.Form{}.Number(s)
		return c.day(x), ok
	case c.Min > 10_000 && c.Max < 60_000: // Excel may have written dates as its numbers
		x, ok = table.Form{Date: time.DateOnly}.Number(s)
		return x + excelDays, ok
	}
	return 0, false
}

// meansUnknown reports whether a text is no value in a column of numbers or dates.
func (c *Column) meansUnknown(s string) bool {
	return table.IsUnknown(s) || slices.ContainsFunc(c.Unknown, func(word string) bool { return strings.EqualFold(word, s) })
}

// Among returns c with what the same column of teammates says about its bare numbers: their unit, if all
// name the same one, and whether they are fractions of percentages.
func (c Column) Among(others []*Column) Column {
	unit, same := c.Form.Unit, true
	for _, other := range others {
		if other.Form.Unit != "" {
			unit = cmp.Or(unit, other.Form.Unit)
			same = same && unit == other.Form.Unit
		}
		if other.Form.Percent && !c.Form.Percent && c.Max > c.Min && 20*c.largest() < other.largest() {
			c.hundredths = true
		}
	}
	if same {
		c.Form.Unit = unit
	}
	return c
}

// IsOdd reports whether v is a text that a column of numbers or dates cannot read.
func (c *Column) IsOdd(v Value) bool {
	if c.Text {
		return false
	}
	_, ok := c.number(v)
	return !ok
}

// ReadTexts returns rows in which texts such as 2.155, 12% and 85 kg are numbers, as the columns of the card
// are written. Not every model reads them itself.
func (c Card) ReadTexts(rows []Row) []Row {
	out, copied := rows, false
	for j := range c.Columns {
		if c.Columns[j].Text {
			continue
		}
		var column *Column // at its first text
		for i, row := range rows {
			s, isText := row.At(j).Text()
			if !isText {
				continue
			}
			if column == nil {
				column = c.Columns[j].forPercentages(rows, j)
			}
			if column.Date != "" && !column.meansUnknown(s) || Parse(s) != row[j] || strings.EqualFold(s, "true") || strings.EqualFold(s, "false") {
				continue // a program may want them as they are
			}
			if x, ok := column.readText(s); ok {
				if !copied {
					out, copied = CloneRows(rows), true
				}
				out[i][j] = column.Value(x)
			}
		}
	}
	return out
}

// CloneRows returns rows that can be changed.
func CloneRows(rows []Row) []Row {
	out := make([]Row, len(rows))
	for i, row := range rows {
		out[i] = slices.Clone(row)
	}
	return out
}

const excelDays = 25569 // Excel's number for 1 January 1970

// day reads a bare number in a column of dates. It can be days since 1970, days as Excel counts them,
// seconds or milliseconds: whatever is nearest to the training data.
func (c *Column) day(x float64) float64 {
	best, least := x, math.Inf(1)
	for _, day := range []float64{x, x - excelDays, x / 86_400, x / 86_400_000} {
		if far := max(c.Min-day, day-c.Max, 0); far < least {
			best, least = day, far
		}
	}
	return best
}

// Bounds returns between which values a model answers. What is further from the training data must be a
// mistake, such as another unit. Dates go on, so they are never too far. With 5 ranges, that is at most
// 0.5 % of the new rows of six real tables, even for a model of only 30 rows.
func (c *Column) Bounds() Span {
	if c.Text || c.Date != "" || c.Max <= c.Min {
		return Span{math.Inf(-1), math.Inf(1)}
	}
	return Span{c.Min - 5*(c.Max-c.Min), c.Max + 5*(c.Max-c.Min)}
}

// A Span is the numbers from Low to High.
type Span struct{ Low, High float64 }

// Plain returns the numbers that a model takes as they are. Words, dates and fractions must be read first, so
// their columns have none.
func (c *Column) Plain() Span {
	if c.Text || c.Date != "" || len(c.Cycles) > 0 || c.Form.Fractions {
		return Span{Low: 1}
	}
	return c.Bounds()
}

func (c *Column) isFar(x float64) bool {
	bounds := c.Bounds()
	return x < bounds.Low || x > bounds.High
}
