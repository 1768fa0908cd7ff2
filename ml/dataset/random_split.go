package dataset

import (
	"math"
	"slices"

	"caucus/ml/table"
)

// isRandomSplit reports whether the dates or the row numbers show that rows were taken out at random, as for a test set.
// The rows to predict then lie between those of the table. docs/development/decisions/diagnostics.md has the error rates.
func (f *file) isRandomSplit() bool {
	isSampled := 100*len(f.InFile) < 99*f.InFile[len(f.InFile)-1] // the reader has left the gaps
	hasRandomGaps := func(c *table.Column) bool {
		isCounter := c.Form.Date != "" || c.Unnamed || IsIDName(c.Name) || rowName.MatchString(c.Name) || isTime(c)
		return c.Texts == nil && isCounter && lacksRandomSteps(c.Numbers)
	}
	return !isSampled && slices.ContainsFunc(f.earlyColumns(), hasRandomGaps)
}

// lacksRandomSteps reports whether values rise in equal steps, of which a tenth to about a half were left out
// independently. Weekends and outages make longer gaps than that.
func lacksRandomSteps(values []float64) bool {
	const minGaps, minShare, maxShare = 15, 0.1, 0.55
	var rises []float64
	for i := 1; i < len(values); i++ {
		rise := values[i] - values[i-1]
		if !(rise > 0) {
			return false
		}
		rises = append(rises, rise)
	}
	if len(rises) < minGaps {
		return false
	}
	step := slices.Min(rises)
	var gaps, longer, missing float64
	for _, rise := range rises {
		skipped := math.Round(rise/step) - 1
		missing += skipped
		gaps += min(skipped, 1)
		if skipped > 1 {
			longer++
		}
	}
	share := gaps / float64(len(rises))
	if gaps < minGaps || share < minShare || share > maxShare {
		return false
	}
	// In a geometric distribution, that is also the share of the gaps that go on, and it gives their mean length.
	const standardErrors = 3
	isNear := func(found, expected, variance float64) bool {
		return math.Abs(found-expected) < standardErrors*math.Sqrt(variance/gaps)
	}
	return isNear(longer/gaps, share, share*(1-share)) && isNear(missing/gaps, 1/(1-share), share/((1-share)*(1-share)))
}
