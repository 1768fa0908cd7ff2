// Package goal prints the figures of "make bench" beside their goals, and decides what counts as a regression.
package goal

import (
	"fmt"
	"slices"
	"strconv"
)

// AtLeast prints a figure beside its lower limit, and reports whether it is met. The unit may include details.
func AtLeast(what string, figure float64, unit string, limit float64) (isMet bool) {
	return report(what, figure, unit, "goal at least "+format(limit), figure >= limit)
}

// AtMost is like AtLeast, for an upper limit.
func AtMost(what string, figure float64, unit string, limit float64) (isMet bool) {
	return report(what, figure, unit, "goal at most "+format(limit), figure <= limit)
}

// RequireAtMost is like AtMost, for a limit whose miss fails the benchmark.
func RequireAtMost(what string, figure float64, unit string, limit float64) (isMet bool) {
	return report(what, figure, unit, "required at most "+format(limit), figure <= limit)
}

// Print prints a figure that has no limit.
func Print(what string, figure float64, unit string) {
	fmt.Printf("%-58s %s %s\n", what, format(figure), unit)
}

func report(what string, figure float64, unit, limit string, isMet bool) bool {
	verdict := "missed"
	if isMet {
		verdict = "met"
	}
	Print(what, figure, fmt.Sprintf("%s; %s: %s", unit, limit, verdict))
	return isMet
}

// format rounds to three significant digits, or to a whole number.
func format(x float64) string {
	if x >= 100 {
		return strconv.FormatFloat(x, 'f', 0, 64)
	}
	return strconv.FormatFloat(x, 'g', 3, 64)
}

// Ratios compare two programs that were measured in turn, with one ratio for each round.
type Ratios []float64

// Median returns the middle ratio of an odd number of rounds.
func (r Ratios) Median() float64 { return slices.Sorted(slices.Values(r))[len(r)/2] }

// Unit returns the text that follows the median, with the range.
func (r Ratios) Unit() string {
	return fmt.Sprintf("times (%.2f to %.2f)", slices.Min(r), slices.Max(r))
}

// IsRegression takes ratios of new to old costs. It reports whether the median is over a tenth higher, and the new
// program costs more in all rounds but one at most. Of 11 rounds, noise alone does the latter once in 170 (sign test).
func (r Ratios) IsRegression() bool {
	return r.Median() > 1.1 && slices.Sorted(slices.Values(r))[1] > 1
}
