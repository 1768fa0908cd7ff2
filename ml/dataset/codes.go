package dataset

import (
	"math"
	"regexp"

	"caucus/ml"
	"caucus/ml/internal/phrase"
)

// unknownCode matches what surveys and instruments write for an unknown number.
var unknownCode = regexp.MustCompile(`^(-1|-9+(\.9+)?|99+(\.9+)?)$`)

// noteCodes tells of a number such as 999 or -9 that stands apart at one end of a column. It stays a number: only
// the owner knows what it means.
func (f *file) noteCodes(name string, numbers []float64, ends ...float64) {
	for _, code := range ends {
		if !unknownCode.MatchString(ml.Number(code).String()) {
			continue
		}
		rows, low, high := 0, math.Inf(1), math.Inf(-1)
		for _, x := range numbers {
			switch isSibling := x*code > 0 && math.Abs(x-code) <= 2; { // such as 998 for "refused"
			case x == code:
				rows++
			case !isSibling && !math.IsNaN(x):
				low, high = min(low, x), max(high, x)
			}
		}
		gap := max(low-code, code-high)
		isFar := gap > 2*(high-low) // in Adult, 99,999 is a real gain, and 1.4 ranges above the others
		isOnlyNegative := code < 0 && low >= 0 && gap >= 9 && rows > 1
		if low < high && (isFar || isOnlyNegative) {
			f.note("%s is %v in %s, and else from %v to %v. If %[2]v means unknown, leave these cells empty.",
				name, ml.Number(code), phrase.Count(rows, "row", "rows"), ml.Number(low), ml.Number(high))
		}
	}
}
