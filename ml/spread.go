package ml

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
)

// A Spread says how far off a number is at most, in 9 of 10 rows. That may grow with the number.
type Spread struct {
	Base  float64 `json:"base"`
	Slope float64 `json:"slope"`
	Least float64 `json:"least"` // half of the mean spread
}

// At returns the spread for a number, or 0 if none was measured.
func (s Spread) At(number float64) float64 { return max(s.Base+s.Slope*number, s.Least) }

// NewSpread draws a line through the errors of some numbers, and stretches it until it is above 9 of 10. It is flat
// if the errors grow with the number no more than by chance.
func NewSpread(numbers, errors []float64) Spread {
	const tiny, standardErrors = 1e-12, 2
	usual := stat.Mean(errors, nil) + tiny
	line := Spread{Base: usual, Least: usual / 2}
	if r := stat.Correlation(numbers, errors, nil); math.Abs(r)*math.Sqrt(float64(len(errors))) > standardErrors {
		line.Base, line.Slope = stat.LinearRegression(numbers, errors, nil, false)
	}
	above := slices.Clone(errors)
	for k := range above {
		above[k] /= line.At(numbers[k])
	}
	times, sorted := Most(above), slices.Sorted(slices.Values(numbers))
	line = Spread{Base: times * line.Base, Slope: times * line.Slope, Least: times * line.Least}
	// Errors often grow faster than the line. So it turns about the median, until it holds for the highest quarter.
	var slopes []float64
	median := sorted[len(sorted)/2]
	for k, x := range numbers {
		if x >= sorted[len(sorted)*3/4] && x > median {
			slopes = append(slopes, (errors[k]-line.Base-line.Slope*median)/(x-median))
		}
	}
	if line.Slope > 0 && len(slopes) >= 20 {
		more := max(0, Most(slopes)-line.Slope)
		line.Base, line.Slope = line.Base-more*median, line.Slope+more
	}
	return line
}
