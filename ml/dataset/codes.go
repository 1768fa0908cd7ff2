package dataset

import (
	"fmt"
	"math"
	"regexp"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/internal/phrase"
	"caucus/ml"
)

// unknownCode matches the numbers that surveys and instruments write for "unknown", such as -1, -9, 999 or 888.
var unknownCode = regexp.MustCompile(`^(-1|-9+(\.9+)?|99+(\.9+)?|777+|888+)$`)

// noteLabelCodes warns if a numeric class label looks like a code for a missing value, such as 999.
func (f *file) noteLabelCodes(t *Dataset) {
	if len(t.Labels) == 0 || !ml.AreNumbers(t.Labels) {
		return
	}
	numbers := make([]float64, len(t.Y))
	for i, y := range t.Y {
		numbers[i], _ = ml.ReadNumber(t.Labels[y])
	}
	var notes phrase.ColumnNotes
	noteCodes(&notes, t.Target, numbers, slices.Min(numbers), slices.Max(numbers))
	f.Notes = append(f.Notes, notes.Texts()...)
}

// noteCodes adds a note if the minimum or maximum of a column is an outlier that looks like a missing-value code, such as
// 999 or -9. The value stays a number: only the owner knows what it means.
func noteCodes(to *phrase.ColumnNotes, name string, numbers []float64, ends ...float64) {
	for _, code := range ends {
		if !unknownCode.MatchString(ml.Number(code).String()) {
			continue
		}
		rows, others := 0, []float64(nil)
		for _, x := range numbers {
			switch isSibling := x*code >= 1 && math.Abs(x-code) <= 2; { // a neighbouring code, such as 998 for "refused"
			case x == code:
				rows++
			case !isSibling && !math.IsNaN(x):
				others = append(others, x)
			}
		}
		if others == nil {
			continue
		}
		low, high := slices.Min(others), slices.Max(others)
		gap, width := max(low-code, code-high), high-low
		if rows > 1 { // a repeated code is more suspicious, so measure width only from the others' mean to their end nearest the code
			width = math.Abs(code-stat.Mean(others, nil)) - gap
		}
		isFar := gap > 2*width // not 1*width: the Adult data set has a real capital gain of 99,999 with gap = 1.4*width
		isOnlyNegative := code < 0 && low >= 0 && gap >= 9 && rows > 1
		// On an integer scale such as -1, 0, 1, the -1 is a real value.
		isNextStep := gap <= 1 && !slices.ContainsFunc(others, func(x float64) bool { return x != math.Trunc(x) })
		if low < high && !isNextStep && (isFar || isOnlyNegative) {
			text := fmt.Sprintf("%s is %v in %s, and otherwise ranges from %v to %v. If %[2]v means missing, leave these cells empty.",
				name, ml.Number(code), phrase.Count(rows, "row", "rows"), ml.Number(low), ml.Number(high))
			to.Add(ml.Number(code).String(), name, text)
		}
	}
}
