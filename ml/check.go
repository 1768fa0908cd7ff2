package ml

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml/table"
)

const (
	MaxCategories = 100    // maximum categories per column; rarer ones count as missing
	MaxColumns    = 10_000 // maximum columns on a card received from another node
)

// Check reports what is wrong with a card that came from another node.
func (c Card) Check() error {
	switch {
	case len(c.Columns) > MaxColumns || len(c.Labels) > MaxColumns:
		return fmt.Errorf("it has %d features and %d classes; the limit is %d", len(c.Columns), len(c.Labels), MaxColumns)
	case c.IsImageModel() && !c.TakesFile() && slices.ContainsFunc(c.Columns, isFileColumn):
		return errors.New("it asks for both an image's embedding and its file")
	case c.Number != nil && len(c.Labels) > 0:
		return errors.New("it claims both regression and classification")
	case !c.Number.IsValid():
		return errors.New("its target range is too large")
	case !c.Facts.IsValid():
		return errors.New("its validation scores are out of range")
	case !c.Later.IsValid():
		return errors.New("its scores from a time-based split are out of range")
	}
	return CheckRanges(c.Columns)
}

// CheckRanges reports what is wrong with the numbers and lists of columns that came from another node.
func CheckRanges(columns []Column) error {
	for _, c := range columns {
		if !(max(math.Abs(c.Min), math.Abs(c.Max), math.Abs(c.Typical)) < maxNumber) || !c.isValid() {
			return fmt.Errorf("the values of the feature %.60q are too large", c.Name)
		}
		if c.IsOverfull() {
			return fmt.Errorf("the feature %.60q has too many date parts or missing-value markers", c.Name)
		}
	}
	return nil
}

// IsOverfull reports whether the column lists more date parts (Cycles) or words for "missing" (Unknown) than training can
// produce. Such lists would slow every prediction.
func (c Column) IsOverfull() bool {
	return len(c.Cycles) > len(Cycles) || len(c.Unknown) > MaxCategories
}

// Find returns the index of the column with that name, in any spelling, or -1.
func (c Card) Find(name string) int { return FindName(Names(c.Columns), name) }

// Indexes returns the index of each of the card's columns in a row of n values. The row must have either exactly the card's
// columns or all feature columns of the training file. For any other n, the result is nil.
func (c Card) Indexes(n int) (indexes []int) {
	leftOut := c.LeftOut
	if n == len(c.Columns) {
		leftOut = nil
	}
	if n != len(c.Columns)+len(leftOut) {
		return nil
	}
	for i := range n {
		if len(leftOut) > 0 && leftOut[0] == i {
			leftOut = leftOut[1:]
		} else if len(indexes) < len(c.Columns) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// Names returns the names of columns.
func Names(columns []Column) []string {
	names := make([]string, len(columns))
	for i, column := range columns {
		names[i] = column.Name
	}
	return names
}

// UnknownColumnNote returns the message for a column name that c does not have, with a suggestion if possible.
func (c Card) UnknownColumnNote(name string) string {
	names := Names(c.Columns)
	if like := phrase.Similar(name, names); like != "" {
		return fmt.Sprintf("unknown feature %.100q: did you mean %s?", name, like)
	}
	return fmt.Sprintf("unknown feature %.100q%s", name, oneOf(names))
}

// A Checker finds likely mistakes among the values of one column.
type Checker struct {
	*Column
	encoder *Encoder // built for the first category that the column does not list as it is
}

// Check returns a warning for the user if v looks like a mistake, or "" if it looks fine.
func (c *Checker) Check(v Value) string {
	if v.IsUnknown() || c.IsFreeText() {
		return ""
	}
	if c.Text {
		mayLackCategories := len(c.Values) == MaxCategories || c.Hidden > 0
		if mayLackCategories || slices.Contains(c.Values, v.String()) || c.listsDate(v) {
			return ""
		}
		if c.encoder == nil {
			c.encoder = NewEncoder([]Column{*c.Column})
		}
		if k, ok := c.encoder.category(0, v); ok && !math.IsNaN(k) {
			return ""
		}
		return fmt.Sprintf("unknown category %.100q for %s%s", v, c.Name, oneOf(c.Values))
	}
	switch x, ok := c.number(v); {
	case math.IsNaN(x) && table.IsInfinite(v.String()):
		return fmt.Sprintf("%s is infinite (%v), and is treated as missing", c.Name, v)
	case !ok && c.Date != "":
		return fmt.Sprintf("%s must be a %s, such as %s, not %.100q", c.Name, table.DateWord(c.Date), c.Example(), v)
	case c.Date != "" && c.isAmbiguousDate(v, x):
		return fmt.Sprintf("%s: %v was read as %s. ISO dates such as 2006-12-31 are unambiguous", c.Name, v, table.Date(x).Format("2 January 2006"))
	case !ok:
		return fmt.Sprintf("%s must be a number, not %.100q", c.Name, v)
	case c.IsOutOfBounds(x):
		return fmt.Sprintf("%s %v is far outside the training range (%v to %v)", c.Name, v, Number(c.Min), Number(c.Max))
	}
	return ""
}

// isAmbiguousDate reports whether the date v, parsed as day number x, may have been misread. Either day and month could be
// swapped, as in 03/04/2020, or v is a plain number and x is over 20 years outside the training dates.
func (c *Column) isAmbiguousDate(v Value, x float64) bool {
	const years = 20 * 365
	if _, isNumber := v.Number(); isNumber {
		return c.Max > c.Min && (x < c.Min-years || x > c.Max+years)
	}
	return table.Form{Date: c.Date}.IsAmbiguousDate(v.String())
}

func oneOf(words []string) string {
	if len(words) <= 8 {
		return ": choose one of " + strings.Join(words, ", ")
	}
	return ""
}
