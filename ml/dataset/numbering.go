package dataset

import (
	"math"
	"regexp"
	"slices"

	"caucus/ml/table"
)

// IDName matches the names of columns that number the rows.
var IDName = regexp.MustCompile(`(?i:^(id|index|unnamed.*)$)|(Id|ID|_id)$`)

// rowName matches other names that a column of row numbers may have, such as "obs" or "case no". Unlike a match of IDName,
// a match is only a hint, because real measurements have such names too.
var rowName = regexp.MustCompile(`(?i)^(row.?(names?|id|n|index)?|obs|case|serial|idx|key|#|level_0|s\.?no)$|(^|[ ._-])(no|nr|num|number)\.?$`)

// numbering returns the reason to leave out a column of row numbers or ids (distinct integers), or "" for other columns.
func numbering(c *table.Column) string {
	var numbers []float64
	seen := map[float64]bool{}
	for _, x := range c.Numbers {
		if math.IsNaN(x) {
			continue
		}
		if x != math.Trunc(x) || x < 0 || seen[x] {
			return ""
		}
		seen[x], numbers = true, append(numbers, x)
	}
	n, low, high := float64(len(numbers)), slices.Min(numbers), slices.Max(numbers)
	rising := slices.IsSorted(numbers)
	slices.Sort(numbers)
	median := numbers[len(numbers)/2]
	// The rows may be a random sample of a larger numbered table. Their numbers then begin near 0 and are spread evenly, but
	// not in equal steps.
	isSample := n >= 20 && low <= 6*high/n && math.Abs(median/high-0.5) < 1.5/math.Sqrt(n) && high-low != (n-1)*(numbers[1]-low)
	switch {
	case IDName.MatchString(c.Name):
		return different
	case c.Unnamed, n >= 20 && high < 2*n, n >= 10 && rising && low <= 1 && high-low == n-1,
		n >= 10 && rowName.MatchString(c.Name) && (rising || isSample),
		isSample && (rising || n*n/(2*high) > 7): // n real measurements up to high would repeat about n²/(2·high) times; these never do
		return counting
	}
	return ""
}
