package ml

import (
	"math"
	"regexp"
	"slices"
	"strings"

	"caucus/ml/table"
)

// One model may have learnt 12% as 12, and another as 0.12 (as pandas reads it from a spreadsheet). So a
// percentage is passed around as the text "12%", and each model converts it to the scale of its own training data.

func isPercent(s string) bool { return strings.HasSuffix(s, "%") }

// Percent returns x as a text with a % sign, so that it cannot be mistaken for a fraction.
func Percent(x float64) Value { return Text(table.Decimal(x) + "%") }

func (c *Column) largest() float64 { return max(math.Abs(c.Min), math.Abs(c.Max), math.Abs(c.Typical)) }

// isFraction reports whether x is so small for this column of percentages that it must be a fraction (0.12 for 12%).
func (c *Column) isFraction(x float64) bool {
	most := c.largest() / 100
	return x != 0 && math.Abs(x) <= max(min(1, 3*most), 1.2*most)
}

// hasFractionOf guesses from the column's training data whether the input "x%" should be read as x/100 rather than as x.
func (c *Column) hasFractionOf(x float64) bool {
	if c.Form.Percent || c.Max <= c.Min {
		return false
	}
	if c.storesFractions {
		return true
	}
	if c.largest() <= 1 {
		return !c.isSmallPercentage(x)
	}
	return c.largest() < 5 && c.IsOutOfBounds(x)
}

var percentName = regexp.MustCompile(`(?i)%|pct|per ?cent|pro[cz]ent|pourcent|porcent`)

// isSmallPercentage reports whether "x%" means x, although the column has no value above 1. Either its name says so and
// x is near its range, or x is in that range and x/100 far below it.
func (c *Column) isSmallPercentage(x float64) bool {
	if percentName.MatchString(c.Name) {
		return math.Abs(x) <= 1.5*c.largest()
	}
	return x > 0 && x <= 1.1*c.Max && x/100 < c.Min/3
}

// forPercentages returns a copy of c that reads every percentage on the same scale: "12%" is always 12, or always 0.12. It
// picks the scale that hasFractionOf guesses for most of the cells rows[i][index].
func (c Column) forPercentages(rows []Row, index int) *Column {
	fractions := 0 // cells that suggest fractions, minus cells that do not
	for _, row := range rows {
		if s, _ := row.At(index).Text(); isPercent(s) {
			if x, _ := c.Form.Number(s); c.hasFractionOf(x) {
				fractions++
			} else if x != 0 {
				fractions--
			}
		}
	}
	c.storesFractions, c.Form.Percent = fractions > 0, fractions <= 0
	return &c
}

// Value converts x to a cell of this column. A small percentage gets a % sign: a bare 0.5 would be read back as 50%.
func (c *Column) Value(x float64) Value {
	if c.Form.Fractions && c.isFraction(x) {
		return Percent(x)
	}
	return Number(x)
}

// WithPercentSigns adds a % sign to the percentages in row, in place, so that every member reads them on the right scale.
func WithPercentSigns(row Row, columns []Column) Row {
	for j := range columns {
		if x, ok := row[j].Number(); ok && columns[j].Form.Percent {
			row[j] = Percent(x)
		}
	}
	return row
}

// AsStored returns a copy of columns in which percentages from a spreadsheet are scaled to fractions (12% becomes 0.12).
// That is how the file stores them, and so how other programs read them.
func AsStored(columns []Column) []Column {
	columns = slices.Clone(columns)
	for i := range columns {
		if c := &columns[i]; c.Form.Fractions {
			c.Min, c.Max, c.Typical = table.Shift(c.Min, -2), table.Shift(c.Max, -2), table.Shift(c.Typical, -2)
			c.extremes = c.extremes.shifted(-2)
			c.Form.Percent, c.Form.Fractions, c.storesFractions = false, false, true
		}
	}
	return columns
}

// AsSeen undoes AsStored: a column known to store 12% as 0.12 is scaled back to percentages.
func (c Column) AsSeen() Column {
	if c.storesFractions {
		c.Min, c.Max, c.Typical = 100*c.Min, 100*c.Max, 100*c.Typical
		c.Form.Percent, c.Form.Fractions, c.storesFractions = true, true, false
	}
	return c
}

// answer converts a true target value, such as 12% or 1,5, to the scale and format of the training targets.
func (card *NumberCard) answer(text string) string {
	c := card.Column()
	if _, plain := ReadNumber(text); plain && !card.Form.Fractions && !isPercent(text) {
		return text
	}
	x, ok := c.Read(Parse(text))
	if !ok {
		return text
	}
	// The comma in 1,752 has two readings. A handed-out table has decimal points, even if its owner's file has commas.
	if c.Form.Comma = true; c.IsOutOfBounds(x) {
		if other, ok := c.Read(Parse(text)); ok && !c.IsOutOfBounds(other) {
			x = other
		}
	}
	return c.Value(x).String()
}
