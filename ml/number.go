package ml

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/stat"

	"caucus/ml/table"
)

// A NumberCard describes a regression model. Its errors are measured on held-out rows, in the target's unit.
type NumberCard struct {
	Error float64 `json:"error" description:"mean absolute error (MAE); 0 if not measured"`
	Most  float64 `json:"most" description:"90th percentile of the absolute error"`
	// Min, Max and Typical summarise the training targets. All are 0 if unknown.
	Min     float64 `json:"min,omitempty" description:"lower end of the target's training range, without its extremes"`
	Max     float64 `json:"max,omitempty" description:"upper end of that range"`
	Typical float64 `json:"typical,omitempty" description:"median of the target"`
	Trimming

	UsualGaps int `json:"usual_gaps,omitempty" description:"95th percentile of how many features with has_gaps a training row lacks"`

	NonNegative bool `json:"non_negative,omitempty" description:"no training target is negative"`

	Form table.Form `json:"form,omitzero" description:"the target's format; only for percentages and notations such as 2h 50m"`

	Spread Spread `json:"spread,omitzero" description:"how the 90% error bound varies with the prediction; absent with few rows"`
}

// Measure sets the card's error figures from predicted numbers and their absolute errors.
func (card *NumberCard) Measure(numbers, errors []float64) {
	const minRows = 20
	card.Error, card.Most = stat.Mean(errors, nil), ErrorBound(errors)
	if len(errors) >= minRows && card.Most > 0 {
		card.Spread = NewSpread(numbers, errors)
	}
}

// ErrorBoundAt returns the 90 % error bound for a predicted number, or 0 if it is unknown.
func (card *NumberCard) ErrorBoundAt(number float64) float64 {
	return min(cmp.Or(card.Spread.At(number), card.Most), maxNumber)
}

// IsNonNegative reports whether it is known that no training target was negative.
func (card *NumberCard) IsNonNegative() bool {
	isExact := card.Support == 0 && card.Max > 0
	return card.NonNegative || isExact && card.Min >= 0
}

// KnowsSign reports whether the card tells if a training target was negative.
func (card *NumberCard) KnowsSign() bool {
	return card.NonNegative || card.Support > 0 || card.Min != 0 || card.Max != 0
}

// Clamp raises a negative prediction to 0 if no training target was negative.
func (card *NumberCard) Clamp(number float64) float64 {
	if card.IsNonNegative() {
		return max(number, 0)
	}
	return number
}

// IsValid reports whether all figures of the card, which may be nil, are in range.
func (card *NumberCard) IsValid() bool {
	if card == nil {
		return true
	}
	all := []float64{card.Min, card.Max, card.Error, card.Most, card.Spread.Base, card.Spread.Slope, card.Spread.Least}
	isTooLarge := func(x float64) bool { return !(math.Abs(x) < maxNumber) }
	return card.Spread.Least >= 0 && card.isValid() && !slices.ContainsFunc(all, isTooLarge)
}

// HasTarget reports whether the model's labels or numeric target are known. Some models only get their labels later, from
// the team.
func (c Card) HasTarget() bool { return c.Number != nil || len(c.Labels) > 0 }

// maxNumber is the upper limit for valid numbers. It is small enough that their sums stay finite.
const maxNumber = 1e100

// ReadNumber parses a numeric answer, ignoring a trailing %.
func ReadNumber(text string) (x float64, ok bool) {
	x, err := strconv.ParseFloat(strings.TrimSuffix(strings.TrimSpace(text), "%"), 64)
	return x, err == nil && math.Abs(x) < maxNumber
}

// ErrorBound returns a bound that the next error stays within in 9 of 10 cases (the conformal quantile of errors). With fewer
// than nine errors, it is the largest one.
func ErrorBound(errors []float64) float64 {
	n := len(errors)
	return slices.Sorted(slices.Values(errors))[min(n, int(math.Ceil(0.9*float64(n+1))))-1]
}

// A Spread is the 90 % error bound of a regression model, as a linear function of the predicted number.
type Spread struct {
	Base  float64 `json:"base" description:"intercept of the error bound"`
	Slope float64 `json:"slope" description:"its growth per unit of the predicted value"`
	Least float64 `json:"least" description:"its minimum: about half of the mean bound"`
}

// At returns the error bound for a predicted number, or 0 if none was measured.
func (s Spread) At(number float64) float64 { return max(s.Base+s.Slope*number, s.Least) }

// NewSpread learns an error bound from predictions (numbers) and their absolute errors. It regresses error on prediction,
// and scales the line until 90 % of the errors lie below it. The line is flat unless the correlation is significant.
func NewSpread(numbers, errors []float64) Spread {
	const tiny, standardErrors = 1e-12, 2
	meanError := stat.Mean(errors, nil) + tiny
	line := Spread{Base: meanError, Least: meanError / 2}
	if r := stat.Correlation(numbers, errors, nil); math.Abs(r)*math.Sqrt(float64(len(errors))) > standardErrors {
		line.Base, line.Slope = stat.LinearRegression(numbers, errors, nil, false)
	}
	ratios := slices.Clone(errors)
	for k := range ratios {
		ratios[k] /= line.At(numbers[k])
	}
	scale, sorted := ErrorBound(ratios), slices.Sorted(slices.Values(numbers))
	line = Spread{Base: scale * line.Base, Slope: scale * line.Slope, Least: scale * line.Least}
	// Errors often grow faster than linearly, so the line may be too low for large predictions. Make it steeper, keeping its
	// value at the median prediction, until it also covers 90 % of the errors of the largest quarter of predictions.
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

// Round formats x with the precision that its margin of error justifies: 182034.27 ± 18,400 gives 182000. If margin
// is 0 (unknown), it keeps six significant digits.
func Round(x, margin float64) string {
	if margin <= 0 {
		return strconv.FormatFloat(RoundSignificant(x, 6), 'f', -1, 64)
	}
	power := max(-15, int(math.Floor(math.Log10(margin)))-1)
	unit := math.Pow10(power)
	return strconv.FormatFloat(math.Round(x/unit)*unit+0, 'f', max(0, -power), 64) // adding 0 turns -0 into 0
}

// CountRows returns "1 row" or, for example, "1,500 rows".
func CountRows(n int) string {
	if n == 1 {
		return "1 row"
	}
	return Thousands(strconv.Itoa(n)) + " rows"
}

// Thousands writes 182000 as 182,000.
func Thousands(number string) string {
	for i := strings.IndexByte(number+".", '.') - 3; i > 0 && number[i-1] != '-'; i -= 3 {
		number = number[:i] + "," + number[i:]
	}
	return number
}

// RoundSignificant rounds x to the given number of significant digits.
func RoundSignificant(x float64, digits int) float64 {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'g', digits, 64), 64)
	return x
}
