package dataset

import (
	"cmp"
	"math"
	"regexp"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// timeName matches the keys of column names that mean a point in time. Plurals such as days are durations.
var timeName = regexp.MustCompile(`^(t|yr|season|quarter|qtr|month|week|day|hour|minute|second|period|step|frame|` +
	`jahr|zeit|année|año|年|年份|时间|時間)$|time|date|year(id)?$`)

// SortedRuns explains the order of the rows by the columns that the table is sorted by, such as the target, or a site and
// then a price. It numbers the runs of rows that are equal in all those columns, and returns the run of each row. A column
// that means a time explains nothing, so a time series is a single run, and a panel has one for each site.
func (t *Dataset) SortedRuns() []int32 {
	runs := make([]int32, t.Len())
	var times []*table.Column
	others := []*table.Column{t.targetColumn()}
	for j, c := range t.cells {
		if isTime(c) {
			times = append(times, c)
		} else if !t.Columns[j].IsFreeText() {
			others = append(others, c)
		}
	}
	isKey := func(c *table.Column) bool { return isSortedWithin(runs, c) }
	for !slices.ContainsFunc(times, isKey) {
		key := slices.IndexFunc(others, isKey)
		if key < 0 {
			break
		}
		runs = splitRuns(runs, others[key])
		others = slices.Delete(others, key, key+1)
	}
	return runs
}

func isTime(c *table.Column) bool {
	if c.Texts != nil || ml.IsBirthday(c.Name) {
		return false
	}
	return c.Form.Date != "" || timeName.MatchString(ml.ColumnKey(c.Name))
}

// sortValue returns a cell as a number, or NaN if it is missing. A text is its code.
func sortValue(c *table.Column, row int) float64 {
	switch {
	case c.Texts == nil:
		return c.Numbers[row]
	case c.Texts[row] == 0:
		return math.NaN()
	}
	return float64(c.Texts[row])
}

// isSortedWithin reports whether c varies within the runs, and is sorted in each. Names and codes need only be grouped.
func isSortedWithin(runs []int32, c *table.Column) bool {
	const (
		tolerance    = 0.02 // share of the changes that may break the order, as rows that were added later do
		minGroupRows = 3    // tells codes from measurements, which may never repeat
	)
	var rises, falls, returns float64
	mayBeGrouped := c.Texts != nil || isWhole(c)
	seen := map[float64]bool{} // in the current run
	last := math.NaN()
	for row := range runs {
		if row > 0 && runs[row] != runs[row-1] {
			clear(seen)
			last = math.NaN()
		}
		x := sortValue(c, row)
		switch {
		case math.IsNaN(x) || x == last:
			continue
		case x > last:
			rises++
		case x < last:
			falls++
		}
		if seen[x] {
			returns++
		}
		if mayBeGrouped {
			seen[x] = true
		}
		last = x
	}
	changes := rises + falls
	isMonotonic := c.Texts == nil && min(rises, falls) <= tolerance*changes
	isCategory := c.Texts != nil || mayBeGrouped && changes*minGroupRows <= float64(len(runs))
	isGrouped := isCategory && returns <= tolerance*changes
	return changes > 0 && (isMonotonic || isGrouped)
}

// splitRuns returns the runs after a new one has begun wherever c changes.
func splitRuns(runs []int32, c *table.Column) []int32 {
	split := make([]int32, len(runs))
	for row := 1; row < len(runs); row++ {
		split[row] = split[row-1]
		x, before := sortValue(c, row), sortValue(c, row-1)
		if runs[row] != runs[row-1] || cmp.Compare(x, before) != 0 {
			split[row]++
		}
	}
	return split
}
