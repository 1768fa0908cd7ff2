package ml

import (
	"cmp"
	"math"
)

// Later says how good a model is for dates after those that it has learnt from. It was fitted without the newest
// rows, and measured on them.
type Later struct {
	Column   string  `json:"column"`          // of the dates, or the Name of a Period
	Days     float64 `json:"days"`            // how far ahead these rows were at most
	Until    float64 `json:"until,omitempty"` // no row is later; rounded up to whole weeks. Since 0.5.0
	Accuracy float64 `json:"accuracy,omitempty"`
	Error    float64 `json:"error,omitempty"` // as in NumberCard
	Most     float64 `json:"most,omitempty"`
}

// OffAtMost returns how far off the number for such a row is at most, in 9 of 10 cases, or 0 if that is not known.
// Further ahead than was measured, it grows with the time, as the error of a missed trend does.
func (c *Card) OffAtMost(row Row) float64 {
	if c.Number == nil {
		return 0
	}
	if days := c.daysAhead(row); days > 0 {
		ahead := days / (0.9 * c.Later.Days) // a missed trend reached Later.Most after nine tenths of the days
		return max(c.Number.Most, c.Later.Most*min(max(1, ahead), 1000))
	}
	return c.Number.Most
}

// daysAhead returns how many days a row is later than the last one of the table. It is not positive if that is not
// known, or if the model is as good for later dates.
func (c *Card) daysAhead(row Row) float64 {
	if c.Later == nil {
		return 0
	}
	for j := range c.Columns {
		if dates := &c.Columns[j]; dates.Name == c.Later.Column {
			day, ok := dates.Read(row.At(j))
			if !ok {
				return 0
			}
			return day - min(dates.Max, cmp.Or(c.Later.Until, dates.Max)) // Max may have been rounded up by months
		}
	}
	if p, ok := FindPeriod(c.Columns); ok && p.Name == c.Later.Column {
		return p.Day(row.At(p.Year), row.At(p.Part)) - c.Later.Until
	}
	return 0
}

// AccuracyRange returns between which values the true accuracy is (Wilson's interval for 95 %), if it was measured
// on so few rows that it may be over 5 points off. Else it returns nil.
func (c *Card) AccuracyRange() []float64 {
	const z = 1.96
	n, p := float64(cmp.Or(c.Tested, c.Rows)), c.Accuracy // older cards don't say how many were held out
	if n <= 0 || p <= 0 || p > 1 {
		return nil
	}
	middle := (p + z*z/(2*n)) / (1 + z*z/n)
	margin := z / (1 + z*z/n) * math.Sqrt(p*(1-p)/n+z*z/(4*n*n))
	if math.Abs(middle-p)+margin <= 0.05 {
		return nil
	}
	return []float64{max(0, middle-margin), min(1, middle+margin)}
}

// IsSound reports whether all figures of l, which may be nil, are in range.
func (l *Later) IsSound() bool {
	return l == nil || l.Days > 0 && min(l.Accuracy, l.Most) >= 0 && l.Accuracy <= 1 && max(l.Error, l.Most, math.Abs(l.Until)) < mostNumber
}
