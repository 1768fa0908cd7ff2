package split

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// The hidden test takes hiddenPercent of the rows, up to maxHidden.
const (
	hiddenPercent = 30
	maxHidden     = 2000
)

// MinRows is the minimum size of a test. A score on fewer rows would reveal single labels.
const MinRows = 10

// An exposure says how much members may already know of a row. A new hidden test takes the least exposed rows first.
type exposure int

const (
	wasKeptBack exposure = iota
	isNew
	mayBeHandedOut // the row was given to members for training, or may be an edited version of one that was
)

// draw chooses the rows of a new hidden test. Rows with the same value in units, such as one person's, stay together. If
// there are dates, the newest rows are chosen. Rows that members may have been given are used only if the others are too
// few.
//
// keys has a hash of each row, which sets the random order; draw overwrites it. The hash must not include the row's label,
// or a member could find the label by trying which one would put the row into the test.
func draw(keys []uint64, units []int32, exposures []exposure, dates []float64) (rows []int) {
	type unit struct {
		rows  []int
		key   uint64
		past  exposure
		first float64 // earliest date among these rows
	}
	byNumber := map[int32]*unit{}
	for i, key := range rowmatch.ShuffleKeys(keys) {
		u := byNumber[units[i]]
		if u == nil {
			u = &unit{key: key, first: math.Inf(1)}
			byNumber[units[i]] = u
		}
		u.rows = append(u.rows, i)
		u.past = max(u.past, exposures[i])
		if dates != nil {
			u.first = min(u.first, dates[i]) // an unknown date is NaN, which sorts as the oldest
			u.past = max(u.past, isNew)
		}
	}
	order := slices.SortedFunc(maps.Values(byNumber), func(a, b *unit) int {
		return cmp.Or(cmp.Compare(a.past, b.past), cmp.Compare(b.first, a.first), cmp.Compare(a.key, b.key))
	})
	wanted := min(maxHidden, len(keys)*hiddenPercent/100)
	for _, worst := range []exposure{isNew, mayBeHandedOut} {
		rows = nil
		for _, u := range order {
			if u.past <= worst && len(rows)+len(u.rows) <= wanted {
				rows = append(rows, u.rows...)
			}
		}
		if len(rows) >= MinRows {
			break
		}
	}
	return rows
}

// hasNewest reports whether one of rows has the latest of all dates.
func hasNewest(dates []float64, rows []int) bool {
	return dates != nil && slices.Contains(table.Pick(dates, rows), slices.MaxFunc(dates, cmp.Compare)) // cmp.Compare puts NaN first
}

// units returns a group number for each row, as in scikit-learn's GroupKFold: rows that must be hidden together share one.
// A group is one person's rows, or duplicates of a row. If over 10% of the rows repeat and chance explains that, equal rows
// are not grouped.
func (c *change) units() []int32 {
	t := c.Source.whole
	if t.Units != nil {
		return t.Units
	}
	keys := make([]uint64, t.Len())
	for i := range keys {
		keys[i] = rowmatch.PrintedHash(t.Row(i))
	}
	switch {
	case !rowmatch.OftenRepeat(keys):
	case c.isProvisional || !c.Source.hasCopies():
		clear(keys) // the zero key matches no other row
	default:
		// In regression, duplicates must have equal targets too. Class labels are not compared, so rows with equal features stay
		// together. If they were split by label, a member who got one would know that its twin in the test has another label.
		for i, number := range t.Numbers {
			keys[i] += math.Float64bits(number)
		}
	}
	units, _ := rowmatch.FirstRows(keys)
	return units
}

func asOf(isNumber bool) string {
	if isNumber {
		return dataset.Regression
	}
	return dataset.Classification
}
