package ml

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"caucus/ml/table"
)

// A Value is one cell of a table: a number, a text, or unknown.
type Value = table.Value

// Number wraps x in a Value. NaN and infinities become the missing value.
func Number(x float64) Value { return table.Number(x) }

// Text wraps s in a Value. The empty string becomes the missing value.
func Text(s string) Value { return table.Text(s) }

// Parse converts user input to a number if that is unambiguous, and otherwise to a text.
func Parse(s string) Value { return table.Parse(s) }

// ParseCell is like Parse, but keeps s as the value's original. Use it for values that are on their way to a model.
func ParseCell(s string) Value { return table.ParseCell(s) }

// Read parses v as a number in this column's format. It returns false if v is missing or not numeric.
func (c *Column) Read(v Value) (float64, bool) {
	x, ok := c.number(v)
	return x, ok && !math.IsNaN(x)
}

// number parses v in the format of the column's training data. A missing value gives NaN and true.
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
		if form.Comma = false; c.IsOutOfBounds(x) { // with a decimal comma, 1.003 is 1003; if that is out of bounds, try 1.003
			if other, _ := form.Number(s); !c.IsOutOfBounds(other) {
				x = other
			}
		}
		return c.number(Number(x))
	case table.IsBool(s):
		return boolNumber(s), true
	case c.Date != "":
		x, ok = table.Form{}.Number(s)
		return c.day(x), ok
	case c.Min > 10_000 && c.Max < 60_000: // the training data may be dates stored as Excel serial numbers
		x, ok = table.Form{Date: time.DateOnly}.Number(s)
		return x + excelDays, ok
	}
	return 0, false
}

// meansUnknown reports whether s marks a missing value in a numeric or date column.
func (c *Column) meansUnknown(s string) bool {
	return table.IsMissingNumber(s) || slices.ContainsFunc(c.Unknown, func(word string) bool { return strings.EqualFold(word, s) })
}

// WithPeerFormats returns c with its number format completed from others, the same column in teammates' tables. It adopts
// their unit, such as kg, if they agree on one. If they have percentages and c's numbers are over 20 times smaller, it
// records that c stores 12% as 0.12. If the numbers of both are about equally small, c stores 0.3% as 0.3.
func (c Column) WithPeerFormats(others []*Column) Column {
	unit, same := c.Form.Unit, true
	for _, other := range others {
		if other.Form.Unit != "" {
			unit = cmp.Or(unit, other.Form.Unit)
			same = same && unit == other.Form.Unit
		}
		switch {
		case !other.Form.Percent || c.Form.Percent || c.storesFractions || c.Max <= c.Min:
		case 20*c.largest() < other.largest():
			c.storesFractions = true
		case c.largest() <= 1 && other.largest() < 3*c.largest() && c.largest() < 3*other.largest():
			c.Form.Percent = true
		}
	}
	if same {
		c.Form.Unit = unit
	}
	return c
}

// IsUnparsable reports whether v is a text that a column of numbers or dates cannot read.
func (c *Column) IsUnparsable(v Value) bool {
	if c.Text {
		return false
	}
	_, ok := c.number(v)
	return !ok
}

// MayBeCategory reports whether a model server may know the text v, although its card does not list it. A card never lists a
// missing-value marker such as NA, and may have nothing but the column's name.
func (c *Column) MayBeCategory(v Value) bool {
	s, isText := v.Text()
	return isText && (c.Text && table.IsMissing(s) || c.IsUntyped() && !table.IsInfinite(s))
}

// IsUntyped reports whether the column has neither a type nor a range. That of a model server may then hold anything.
func (c *Column) IsUntyped() bool { return !c.Text && c.Date == "" && !c.HasRange() && c.Support == 0 }

// MayHoldText reports whether the card knows so little of a numeric column's values that a text is no sure mistake.
func (c *Column) MayHoldText() bool { return c.Min == c.Max && c.Support == 0 }

// ForDecimals returns c, with a decimal comma if the cells rows[i][index], such as 1,887, are all out of bounds without.
func (c *Column) ForDecimals(rows []Row, index int) *Column {
	if c.Form.Comma || !c.IsBounded() || len(rows) < MinRows {
		return c
	}
	count := 0
	for _, row := range rows {
		if row.At(index).IsUnknown() {
			continue
		}
		s, _ := row.At(index).Text()
		x, err := strconv.ParseFloat(strings.Replace(s, ",", ".", 1), 64)
		if err != nil || !strings.Contains(s, ",") || c.IsOutOfBounds(x) {
			return c
		}
		if asThousands, _ := c.Form.Number(s); !c.IsOutOfBounds(asThousands) {
			return c
		}
		count++
	}
	withComma := *c
	withComma.Form.Comma = count >= MinRows
	return &withComma
}

// ReadTexts converts texts such as 2.155, 12% and 85 kg to numbers, using the formats of the card's columns. Not every
// model can parse them itself. It also writes dates as a notebook has them. The input is not modified.
func (c Card) ReadTexts(rows []Row) []Row {
	out, copied := rows, false
	set := func(i, j int, v Value) {
		if !copied {
			out, copied = CloneRows(rows), true
		}
		out[i][j] = v
	}
	for j := range c.Columns {
		for i := 0; c.Columns[j].TextDate != "" && i < len(rows); i++ {
			if date, ok := c.Columns[j].dateAsText(rows[i].At(j)); ok && date != rows[i][j] {
				set(i, j, date)
			}
		}
		if c.Columns[j].Text {
			continue
		}
		var column *Column // set when the first text cell is found
		for i, row := range rows {
			s, isText := row.At(j).Text()
			if !isText {
				continue
			}
			if column == nil {
				column = c.Columns[j].ForDecimals(rows, j).forPercentages(rows, j)
			}
			if column.Date != "" && !column.meansUnknown(s) || Parse(s) != row[j].Parsed() || table.IsBool(s) {
				continue // leave dates, plain numeric strings and booleans: an external model may expect text
			}
			if column.meansUnknown(s) && column.MayBeCategory(row[j]) && c.IsServer() {
				continue
			}
			if x, ok := column.readText(s); ok {
				set(i, j, column.Value(x).WithOriginal(row[j].Original()))
			}
		}
	}
	return out
}

// CloneRows returns a deep copy of rows.
func CloneRows(rows []Row) []Row {
	out := make([]Row, len(rows))
	for i, row := range rows {
		out[i] = slices.Clone(row)
	}
	return out
}

const excelDays = 25569 // Excel's number for 1 January 1970

// day converts a plain number in a date column to days since 1970. It reads x as days since 1970, as an Excel serial date,
// as Unix seconds and as Unix milliseconds, and returns the date that is nearest to the range of the training dates.
func (c *Column) day(x float64) float64 {
	best, least := x, math.Inf(1)
	dates := c.Extent()
	for _, day := range []float64{x, x - excelDays, x / 86_400, x / 86_400_000} {
		if far := max(dates.Low-day, day-dates.High, 0); far < least {
			best, least = day, far
		}
	}
	return best
}

// Bounds returns the values that a model accepts: the Extent, and 5 times its width on each side. A value outside is
// probably a mistake, such as a wrong unit. Dates are unbounded.
func (c *Column) Bounds() Span {
	if !c.IsBounded() {
		return Span{math.Inf(-1), math.Inf(1)}
	}
	extent := c.Extent()
	return Span{extent.Low - 5*extent.Width(), extent.High + 5*extent.Width()}
}

// IsBounded reports whether Bounds is finite.
func (c *Column) IsBounded() bool { return !c.Text && c.Date == "" && c.Max > c.Min && !c.Unbounded }

// A Span is the closed interval from Low to High.
type Span struct{ Low, High float64 }

// Width returns the length of s.
func (s Span) Width() float64 { return s.High - s.Low }

// Clip returns the value in s that is nearest to x.
func (s Span) Clip(x float64) float64 { return min(max(x, s.Low), s.High) }

// PassThroughRange returns the range in which a number can be passed to the model as it is. The range is empty if the
// column's values may need converting: text, dates, and percentages that may be written as fractions.
func (c *Column) PassThroughRange() Span {
	if c.Text || c.Date != "" || len(c.Cycles) > 0 || c.Form.Fractions {
		return Span{Low: 1}
	}
	return c.Bounds()
}

// IsOutOfBounds reports whether x lies outside of Bounds.
func (c *Column) IsOutOfBounds(x float64) bool {
	bounds := c.Bounds()
	return x < bounds.Low || x > bounds.High
}
