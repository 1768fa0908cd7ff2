package dataset

import (
	"fmt"
	"math"
	"regexp"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/internal/phrase"
)

// unknownCode matches what surveys and instruments write for an unknown number.
var unknownCode = regexp.MustCompile(`^(-1|-9+(\.9+)?|99+(\.9+)?|777+|888+)$`)

// noteLabelCodes does what noteCodes does, for labels that are numbers.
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

// noteCodes tells of a number such as 999 or -9 that stands apart at one end of a column. It stays a number: only
// the owner knows what it means.
func noteCodes(to *phrase.ColumnNotes, name string, numbers []float64, ends ...float64) {
	for _, code := range ends {
		if !unknownCode.MatchString(ml.Number(code).String()) {
			continue
		}
		rows, others := 0, []float64(nil)
		for _, x := range numbers {
			switch isSibling := x*code >= 1 && math.Abs(x-code) <= 2; { // such as 998 for "refused"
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
		if rows > 1 { // then only the side of the others counts on which it lies
			width = math.Abs(code-stat.Mean(others, nil)) - gap
		}
		isFar := gap > 2*width // in Adult, 99,999 is a real gain, and 1.4 widths above the others
		isOnlyNegative := code < 0 && low >= 0 && gap >= 9 && rows > 1
		// -1 beside 0 and 1 is the next step of a scale.
		isNextStep := gap <= 1 && !slices.ContainsFunc(others, func(x float64) bool { return x != math.Trunc(x) })
		if low < high && !isNextStep && (isFar || isOnlyNegative) {
			text := fmt.Sprintf("%s is %v in %s, and else from %v to %v. If %[2]v means unknown, leave these cells empty.",
				name, ml.Number(code), phrase.Count(rows, "row", "rows"), ml.Number(low), ml.Number(high))
			to.Add(ml.Number(code).String(), name, text)
		}
	}
}
