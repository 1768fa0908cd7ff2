package ml

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
)

// A Spread is the 90 % error bound of a regression model, as a linear function of the predicted number.
type Spread struct {
	Base  float64 `json:"base"`
	Slope float64 `json:"slope"`
	Least float64 `json:"least"` // lower limit of the bound: half of its mean
}

// At returns the error bound for a predicted number, or 0 if none was measured.
func (s Spread) At(number float64) float64 { return max(s.Base+s.Slope*number, s.Least) }

// NewSpread fits a line to the absolute errors of predicted numbers, and scales it until it covers 90 % of them. The line
// is flat unless errors and numbers are significantly correlated.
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
	times, sorted := ErrorBound(above), slices.Sorted(slices.Values(numbers))
	line = Spread{Base: times * line.Base, Slope: times * line.Slope, Least: times * line.Least}
	// Errors often grow faster than linearly. Pivot the line about the median until it covers 90 % of the top quartile too.
	var slopes []float64
	median := sorted[len(sorted)/2]
	for k, x := range numbers {
		if x >= sorted[len(sorted)*3/4] && x > median {
			slopes = append(slopes, (errors[k]-line.Base-line.Slope*median)/(x-median))
		}
	}
	if line.Slope > 0 && len(slopes) >= 20 {
		more := max(0, ErrorBound(slopes)-line.Slope)
		line.Base, line.Slope = line.Base-more*median, line.Slope+more
	}
	return line
}
