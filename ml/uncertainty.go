package ml

import (
	"cmp"
	"math"
	"slices"
)

// Later is a model's quality on dates after its training data. It comes from a time-based split: the model is fitted
// without the newest rows, and tested on them.
type Later struct {
	Column   string  `json:"column" description:"name of the date column, or of a pair such as year and month"`
	Days     float64 `json:"days" description:"forecast horizon: how many days ahead the test rows reached"`
	Until    float64 `json:"until,omitempty" description:"end of the training dates without their extremes, in days since 1970"`
	Accuracy float64 `json:"accuracy,omitempty" description:"accuracy on the newest rows, from 0 to 1"`
	Error    float64 `json:"error,omitempty" description:"regression: MAE on the newest rows"`
	Most     float64 `json:"most,omitempty" description:"regression: 90th percentile of the absolute error there"`
}

// ErrorBoundFor returns the 90 % error bound of the prediction for row, or 0 if it is unknown. Beyond the tested forecast
// horizon the bound grows linearly with time, like the error from a missed trend.
func (c *Card) ErrorBoundFor(row Row) float64 {
	if c.Number == nil {
		return 0
	}
	if days := c.daysAhead(row); days > 0 {
		ahead := days / (0.9 * c.Later.Days) // if errors grow linearly, Later.Most (90th percentile) is the error at 0.9 × Days
		return max(c.Number.Most, c.Later.Most*min(max(1, ahead), 1000))
	}
	return c.Number.Most
}

// daysAhead returns how many days row lies after the newest training row. The result is not positive if the date is
// unknown, or without Later.
func (c *Card) daysAhead(row Row) float64 {
	if c.Later == nil {
		return 0
	}
	dateOf := DateReader(c.Columns, c.Later.Column)
	if dateOf == nil {
		return 0
	}
	if j := slices.IndexFunc(c.Columns, func(column Column) bool { return column.Name == c.Later.Column }); j >= 0 {
		return dateOf(row) - c.Later.lastDay(&c.Columns[j])
	}
	return dateOf(row) - c.Later.Until
}

// DateReader returns a function that gives a row's date in days since 1970, or NaN if it is unknown. name is that of a
// column or a Period. The result is nil if columns has neither.
func DateReader(columns []Column, name string) func(Row) float64 {
	for j := range columns {
		if columns[j].Name != name {
			continue
		}
		return func(row Row) float64 {
			if day, ok := columns[j].Read(row.At(j)); ok {
				return day
			}
			return math.NaN()
		}
	}
	if p, ok := FindPeriod(columns); ok && p.Name == name {
		return func(row Row) float64 { return p.Day(row.At(p.Year), row.At(p.Part)) }
	}
	return nil
}

// lastDay returns where the training dates end. Both candidates are rounded up for privacy, Max maybe by months.
func (l *Later) lastDay(dates *Column) float64 {
	if !dates.HasRange() {
		return l.Until
	}
	return min(dates.Max, cmp.Or(l.Until, dates.Max))
}

// AccuracyInterval returns the 95 % confidence interval of the accuracy as {low, high}, or nil if the accuracy is
// unknown.
func (c *Card) AccuracyInterval() []float64 {
	rows := cmp.Or(c.Tested, c.Rows) // a card need not have Tested
	if rows <= 0 || c.Accuracy <= 0 || c.Accuracy > 1 {
		return nil
	}
	low, high := Wilson(c.Accuracy, float64(rows))
	return []float64{low, high}
}

// AccuracyRange is like AccuracyInterval, but also returns nil if the interval lies within 5 percentage points of the
// accuracy, and so is not worth a mention in a sentence.
func (c *Card) AccuracyRange() []float64 {
	interval := c.AccuracyInterval()
	if interval == nil || max(c.Accuracy-interval[0], interval[1]-c.Accuracy) <= 0.05 {
		return nil
	}
	return interval
}

// Wilson returns the 95 % Wilson confidence interval of a proportion, such as an accuracy, measured on n rows.
func Wilson(share, n float64) (low, high float64) {
	const z = 1.96
	centre := (share + z*z/(2*n)) / (1 + z*z/n)
	margin := z / (1 + z*z/n) * math.Sqrt(share*(1-share)/n+z*z/(4*n*n))
	return max(0, centre-margin), min(1, centre+margin)
}

// IsValid reports whether all figures of l, which may be nil, are in range.
func (l *Later) IsValid() bool {
	if l == nil {
		return true
	}
	isFinite := max(l.Error, l.Most, math.Abs(l.Until)) < maxNumber
	return isFinite && l.Days > 0 && min(l.Accuracy, l.Most) >= 0 && l.Accuracy <= 1
}
