package compare

import (
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
)

// With these, 8 of the 386 sound teams of the benchmarks get a finding of any kind from their cards. They find 43 % of
// the columns that are made 2.2 times as large, and 87 % at 12 times. docs/figures.md has more.
const (
	leastUnit = 1.9 // pounds are 2.2 times as much
	plainUnit = 9   // from this factor on, other rows are hardly ever the reason
	mostApart = 0.2 // of the other columns
)

func hasRange(c *ml.Column) bool { return c != nil && !c.Text && c.Max > c.Min }

// isNear reports whether the middles of two columns are in both ranges, and near each other.
func isNear(a, b *ml.Column) bool {
	return max(a.Min, b.Min) <= min(a.Typical, b.Typical) && max(a.Typical, b.Typical) <= min(a.Max, b.Max) &&
		math.Abs(a.Typical-b.Typical) <= max(a.Max-a.Min, b.Max-b.Min)/4
}

// isSimilar reports whether two columns are near, and about as wide.
func isSimilar(a, b *ml.Column) bool {
	wider := (a.Max - a.Min) / (b.Max - b.Min)
	return isNear(a, b) && max(wider, 1/wider) < 1.7
}

// factor returns how many times as large the values of one column are, if they look like those of the other in
// another unit. Else it is 0.
func factor(a, b *ml.Column) float64 {
	if !hasRange(a) || !hasRange(b) || a.Date != "" || b.Date != "" {
		return 0
	}
	if a.Max > b.Max {
		a, b = b, a
	}
	times := b.Typical / a.Typical
	converted := func(times, plus float64) *ml.Column {
		return &ml.Column{Min: times*a.Min + plus, Max: times*a.Max + plus, Typical: times*a.Typical + plus}
	}
	switch {
	case a.Form.Unit != "" && b.Form.Unit != "":
		if !strings.EqualFold(a.Form.Unit, b.Form.Unit) && !isSimilar(a, b) {
			return plainUnit
		}
	case (a.Form.Percent || b.Form.Percent) && times > 50: // 12% and 0.12 are read as the same
	case times >= plainUnit && b.Max-b.Min < leastUnit*(a.Max-a.Min): // such a unit would widen the range, too
	case times >= plainUnit && b.Max > plainUnit/2*a.Max && isNear(converted(times, 0), b):
		return times
	case b.Typical <= a.Max || strings.HasPrefix(ml.ColumnKey(a.Name), "age"): // the old are three times as old
	case times >= leastUnit && isSimilar(converted(times, 0), b):
		return times
	case a.Max < 50 && isSimilar(converted(1.8, 32), b): // Celsius and Fahrenheit
		return 1.8
	}
	return 0
}

// hasAlikeRows reports whether few columns of two files lie apart. Those that may have another unit do not count.
func hasAlikeRows(own, f *File) bool {
	shared, apart := 0.0, 0.0
	for j := range own.Columns {
		a := &own.Columns[j]
		if b := f.column(a.Name, own); hasRange(a) && hasRange(b) {
			shared++
			if !isNear(a, b) && factor(a, b) == 0 {
				apart++
			}
		}
	}
	return apart <= mostApart*shared
}

// otherUnits finds the columns of a voter that seem to have another unit. If a third file lies between the two, they
// merely have other rows. So a small factor also needs the same labels, and rows that are alike.
func otherUnits(files []*File, f *File) (found []api.Difference) {
	own := files[0]
	if f.OtherTask != "" {
		return nil
	}
	if len(own.Labels) == 1 && len(f.Labels) == 1 && missing(own.Labels, f.Labels) == 1 {
		return nil // one kind of flower each: the petals of virginica are ten times as wide as those of setosa
	}
	alike := missing(own.Labels, f.Labels)+missing(f.Labels, own.Labels) == 0 && hasAlikeRows(own, f)
	for j := range own.Columns {
		a, b := &own.Columns[j], f.column(own.Columns[j].Name, own)
		times := factor(a, b)
		if (times >= plainUnit || times > 0 && alike) && !liesBetween(files, a, b) {
			found = append(found, inColumn(api.InUnit, a, b, "Another unit? Then one of you must convert it."))
		}
	}
	return found
}

// liesBetween reports whether the middle of a third file is well between those of two columns.
func liesBetween(files []*File, own, its *ml.Column) bool {
	low, high := min(own.Typical, its.Typical), max(own.Typical, its.Typical)
	gap := math.Pow(high/low, 0.3)
	return slices.ContainsFunc(files, func(third *File) bool {
		c := third.column(own.Name, files[0])
		return hasRange(c) && c.Typical > low*gap && c.Typical < high/gap
	})
}
