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

// A NumberCard says how good a model predicts a number, in the unit of its column. It was measured on rows
// that were held out.
type NumberCard struct {
	Error float64 `json:"error"` // how far off it is, on average; 0 if it was not measured
	Most  float64 `json:"most"`  // in 9 of 10 rows it is not further off
	// Of the numbers that it has learnt from, as in Column. All are 0 if that is not known.
	Min     float64 `json:"min,omitempty"`
	Max     float64 `json:"max,omitempty"`
	Typical float64 `json:"typical,omitempty"`

	Form table.Form `json:"form,omitzero"` // only of percentages, and numbers such as 2h 50m

	Spread Spread `json:"spread,omitzero"` // Most for each number, if enough rows have measured it. Since 0.5.0
}

// Measure writes on the card how far off some numbers were.
func (card *NumberCard) Measure(numbers, errors []float64) {
	const leastRows = 20
	card.Error, card.Most = stat.Mean(errors, nil), Most(errors)
	if len(errors) >= leastRows && card.Most > 0 {
		card.Spread = NewSpread(numbers, errors)
	}
}

// MostAt returns how far off a number is at most, in 9 of 10 cases, or 0 if that is not known.
func (card *NumberCard) MostAt(number float64) float64 {
	return min(cmp.Or(card.Spread.At(number), card.Most), mostNumber)
}

// Clamp returns 0 for a negative number, if the model is known to have learnt none.
func (card *NumberCard) Clamp(number float64) float64 {
	if card.Min >= 0 && card.Max > 0 {
		return max(number, 0)
	}
	return number
}

// IsSound reports whether all figures of the card, which may be nil, are in range.
func (card *NumberCard) IsSound() bool {
	if card == nil {
		return true
	}
	all := []float64{card.Min, card.Max, card.Error, card.Most, card.Spread.Base, card.Spread.Slope, card.Spread.Least}
	return card.Spread.Least >= 0 && !slices.ContainsFunc(all, func(x float64) bool { return !(math.Abs(x) < mostNumber) })
}

// Predicts reports whether the model knows already what it predicts. Some get the names of their labels
// from the team.
func (c Card) Predicts() bool { return c.Number != nil || len(c.Labels) > 0 }

// mostNumber is larger than all numbers that mean something. Sums of such numbers stay finite.
const mostNumber = 1e100

// ReadNumber reads an answer that is a number.
func ReadNumber(text string) (x float64, ok bool) {
	x, err := strconv.ParseFloat(strings.TrimSuffix(strings.TrimSpace(text), "%"), 64)
	return x, err == nil && math.Abs(x) < mostNumber
}

// Most returns how far off the next answer will most likely be at most, in 9 of 10 cases. With fewer than
// nine errors, that is the largest one.
func Most(errors []float64) float64 {
	n := len(errors)
	return slices.Sorted(slices.Values(errors))[min(n, int(math.Ceil(0.9*float64(n+1))))-1]
}

// Round writes a number with the digits that an error allows: 182000 for 182034.27 if that is 18,400 off. If the
// error is not known, that is 0, it writes six digits.
func Round(x, off float64) string {
	if off <= 0 {
		x = Digits(x, 6)
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	place := max(-15, int(math.Floor(math.Log10(off)))-1)
	unit := math.Pow10(place)
	return strconv.FormatFloat(math.Round(x/unit)*unit+0, 'f', max(0, -place), 64) // -0 is 0
}

// Thousands writes 182000 as 182,000.
func Thousands(number string) string {
	for i := strings.IndexByte(number+".", '.') - 3; i > 0 && number[i-1] != '-'; i -= 3 {
		number = number[:i] + "," + number[i:]
	}
	return number
}

// Digits rounds a number to so many significant digits.
func Digits(x float64, digits int) float64 {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'g', digits, 64), 64)
	return x
}
