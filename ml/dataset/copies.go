package dataset

import (
	"cmp"
	"maps"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
)

// CopiesOfTarget returns the features from which the target can be read exactly: the same column in another coding or on
// another scale. With withRanges, that includes a number that the classes are ranges of. It looks at a few thousand
// evenly spaced rows.
func (t *Dataset) CopiesOfTarget(withRanges bool) (names []string) {
	const maxRows = 5000
	for j, column := range t.Columns {
		var pairs []cellAndTarget
		for row := 0; row < t.Len(); row += 1 + t.Len()/maxRows {
			if cell := t.cells[j].Value(row); !cell.IsUnknown() {
				pairs = append(pairs, cellAndTarget{cell.Parsed(), t.targetNumber(row)})
			}
		}
		if givesTarget(pairs, column.Text, t.Numbers != nil, withRanges) {
			names = append(names, column.Name)
		}
	}
	return names
}

type cellAndTarget struct {
	cell   ml.Value
	target float64 // or the index of a class
}

func (t *Dataset) targetNumber(row int) float64 {
	if t.Numbers != nil {
		return t.Numbers[row]
	}
	return float64(t.Y[row])
}

func givesTarget(pairs []cellAndTarget, isText, isRegression, withRanges bool) bool {
	targetOf := map[string]float64{}
	var targets []float64
	for _, p := range pairs {
		if earlier, ok := targetOf[p.cell.String()]; ok && earlier != p.target {
			return false
		}
		targetOf[p.cell.String()] = p.target
		targets = append(targets, p.target)
	}
	counts := rowmatch.Count(targets)
	if len(counts) < 2 {
		return false
	}
	hasRepeats := 2*len(targetOf) <= len(pairs) // unique values always have one target each
	if hasRepeats && len(targetOf) == len(counts) {
		return true
	}
	if len(pairs)-slices.Max(slices.Collect(maps.Values(counts))) < ml.MinRows { // so few can stand apart by chance
		return false
	}
	if isText {
		return hasRepeats
	}
	return (isRegression || withRanges) && isOrderedBy(pairs, isRegression, len(counts))
}

// isOrderedBy reports whether sorting by a number sorts the targets, or brings the rows of each class together.
func isOrderedBy(pairs []cellAndTarget, isRegression bool, distinct int) bool {
	slices.SortFunc(pairs, func(a, b cellAndTarget) int {
		x, _ := a.cell.Number()
		y, _ := b.cell.Number()
		return cmp.Compare(x, y)
	})
	var runs []float64
	for _, p := range pairs {
		runs = append(runs, p.target)
	}
	runs = slices.Compact(runs)
	if !isRegression {
		return len(runs) == distinct
	}
	isRising := slices.IsSorted(runs)
	slices.Reverse(runs)
	return isRising || slices.IsSorted(runs)
}
