package ml

import (
	"math"

	"caucus/ml/table"
)

// A Cycle is a periodic part of a date, such as the weekday.
type Cycle string

// The parts of a date from which models learn.
const (
	Hour    Cycle = "hour"
	Weekday Cycle = "weekday"
	Month   Cycle = "month"
)

// Cycles lists every Cycle.
var Cycles = []Cycle{Month, Weekday, Hour}

// Size returns the cycle's number of steps and its length in days: 24 and 1 for Hour.
func (c Cycle) Size() (steps int, days float64) {
	switch c {
	case Hour:
		return 24, 1
	case Weekday:
		return 7, 7
	}
	return 12, 365.25
}

// Step returns the hour, the weekday or the month of a date in UTC, counted from 0. NaN stays NaN.
func (c Cycle) Step(days float64) float64 {
	if !(math.Abs(days) < 1e7) {
		return math.NaN()
	}
	switch t := table.Date(days); c {
	case Hour:
		return float64(t.Hour())
	case Weekday:
		return float64((t.Weekday() + 6) % 7) // Monday is 0
	default:
		return float64(t.Month() - 1)
	}
}

// SinCos returns the sine and cosine encoding of a date, scaled to 0 to 1, so that 23:00 is next to 0:00.
func (c Cycle) SinCos(days float64) [2]float64 {
	steps, _ := c.Size()
	sin, cos := math.Sincos(2 * math.Pi * c.Step(days) / float64(steps))
	return [2]float64{math.Round(500+500*sin) / 1000, math.Round(500+500*cos) / 1000} // rounded so that all CPUs agree
}

// MoveTo is the inverse of SinCos: it shifts a date (days since 1970) to the nearest one with the hour, weekday or month
// that sinCos encodes. A change of hour stays within the day.
func (c Cycle) MoveTo(sinCos [2]float64, days float64) float64 {
	n, length := c.Size()
	steps := float64(n)
	to := math.Mod(math.Round(math.Atan2(sinCos[0]-0.5, sinCos[1]-0.5)/(2*math.Pi)*steps)+steps, steps)
	if c == Hour {
		return math.Floor(days) + to/steps
	}
	return days + math.Round(math.Remainder(to-c.Step(days), steps)*length/steps)
}

// encode appends a date's hour, weekday or month to x as four features: a number (for trees), its sine and cosine (for
// distances), and a category (so that a linear model can fit two rush hours).
func (c Cycle) encode(x []float64, days float64) []float64 {
	step, sinCos := c.Step(days), c.SinCos(days)
	return append(x, step, sinCos[0], sinCos[1], step)
}

// categoryCounts returns the number of categories of each feature that encode appends; 0 means numeric.
func (c Cycle) categoryCounts() []int {
	steps, _ := c.Size()
	return []int{0, 0, 0, steps}
}

// RepeatsIn reports whether a column's dates span most of a cycle. If not, the cycle adds nothing to the date itself.
func (c Cycle) RepeatsIn(column *Column) bool {
	_, days := c.Size()
	return column.Date != "" && column.Max-column.Min > 0.8*days
}

// UTCNote returns a note if v is a timestamp with a UTC offset and the column has Cycles, or else "". A date is stored as an
// instant, on which saved models and hashes depend, so its cycles cannot follow the time as written.
func (c *Column) UTCNote(v Value) string {
	if len(c.Cycles) == 0 || !table.HasOffset(v.Original()) {
		return ""
	}
	return c.Name + ": hour, weekday and month are taken in UTC, not as written. " +
		"For local time, remove the offsets (tz_localize(None) in pandas)"
}
