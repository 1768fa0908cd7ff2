package dataset

import (
	"math"
	"regexp"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// idName matches id, PassengerId, order_id and "order id". A lower-case id at the end of one word needs a noun that is
// often numbered, since lipid and humid end so too.
var idName = regexp.MustCompile(`(?i:^(id|index|unnamed.*)$|[ ._-]id$)|(Id|ID)$|` +
	`(?i:(^|[ ._-])(` + ml.PersonNouns + `|` + locationNouns + `|` + recordNouns + `)id$)`)

const recordNouns = `u|uu|gu|pat|cust|emp|row|record|case|obs|sample|visit|session|order|transaction|invoice|account|loan|` +
	`ticket|passenger|member|household|family|device|event|trip|movie|book|game|team|post|unit|firm|company`

// wordInCapitals matches the words that only seem to end in ID.
var wordInCapitals = regexp.MustCompile(`(LIPID|ACID|FLUID|LIQUID|SOLID|PAID|COVID|HUMID|HYBRID|THYROID|STEROID)$`)

// IsIDName reports whether a column is named like one that numbers the rows.
func IsIDName(name string) bool { return idName.MatchString(name) && !wordInCapitals.MatchString(name) }

// rowName matches other names that a column of row numbers may have, such as "obs" or "case no". Unlike with IsIDName,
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
	case IsIDName(c.Name):
		return different
	case c.Unnamed, n >= 20 && high < 2*n, n >= 10 && rising && low <= 1 && high-low == n-1,
		n >= 10 && rowName.MatchString(c.Name) && (rising || isSample),
		isSample && (rising || n*n/(2*high) > 7): // n real measurements up to high would repeat about n²/(2·high) times; these never do
		return counting
	}
	return ""
}
