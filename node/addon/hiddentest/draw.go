package hiddentest

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"

	"caucus/ml/dataset"
	"caucus/ml/table"
)

// The hidden test takes hiddenPercent of the rows, up to maxHidden.
const (
	hiddenPercent = 30
	maxHidden     = 2000
)

// LeastRows is the minimum size of a test. A score on fewer rows would reveal single answers.
const LeastRows = 10

// A exposure says how much members may know of a row. A new contest hides the rows with the lowest value first.
type exposure int

const (
	wasKeptBack exposure = iota
	isNew
	mayHaveLeft // the row was handed out, or may be an edited version of one that was
)

// draw chooses the hidden rows of a new contest. Rows of one unit are hidden together. With dates, the newest units are
// hidden. Rows that may have been handed out are used only if the others are too few.
//
// keys has a hash of each row. It must not depend on the answer, or a member could test which answer gets a row hidden.
func draw(keys []uint64, units []int32, exposures []exposure, dates []float64) (rows []int) {
	type unit struct {
		rows  []int
		key   uint64
		past  exposure
		first float64 // earliest date of the unit's rows
	}
	byNumber := map[int32]*unit{}
	for i, key := range distinct(keys) {
		u := byNumber[units[i]]
		if u == nil {
			u = &unit{key: table.Mix(key), first: math.Inf(1)}
			byNumber[units[i]] = u
		}
		u.rows, u.past = append(u.rows, i), max(u.past, exposures[i])
		if dates != nil {
			u.first, u.past = min(u.first, dates[i]), max(u.past, isNew) // an unknown date is NaN, which sorts as the oldest
		}
	}
	order := slices.SortedFunc(maps.Values(byNumber), func(a, b *unit) int {
		return cmp.Or(cmp.Compare(a.past, b.past), cmp.Compare(b.first, a.first), cmp.Compare(a.key, b.key))
	})
	wanted := min(maxHidden, len(keys)*hiddenPercent/100)
	for _, worst := range []exposure{isNew, mayHaveLeft} {
		rows = nil
		for _, u := range order {
			if u.past <= worst && len(rows)+len(u.rows) <= wanted {
				rows = append(rows, u.rows...)
			}
		}
		if len(rows) >= LeastRows {
			break
		}
	}
	return rows
}

// hasNewest reports whether one of rows has the latest of all dates.
func hasNewest(dates []float64, rows []int) bool {
	return dates != nil && slices.Contains(pick(dates, rows), slices.MaxFunc(dates, cmp.Compare)) // cmp.Compare puts NaN first
}

// unitsOf groups the rows that must be hidden together: one person's rows, and duplicates. If many rows are equal, they are
// grouped only if hasCopies reports that this is no coincidence.
func unitsOf(t *dataset.Dataset, hasCopies func() bool) []int32 {
	if t.Units != nil {
		return t.Units
	}
	keys := make([]uint64, t.Len())
	for i := range keys {
		keys[i] = table.Hash(0, fmt.Sprint(t.Row(i)))
	}
	standAlone := OftenRepeat(keys)
	if standAlone && hasCopies() {
		standAlone = false
		for i, number := range t.Numbers { // regression only: splitting by label would reveal that an equal hidden row has the other label
			keys[i] += math.Float64bits(number)
		}
	}
	units, first := make([]int32, t.Len()), map[uint64]int32{}
	for i, key := range keys {
		if _, ok := first[key]; !ok || standAlone {
			first[key] = int32(i)
		}
		units[i] = first[key]
	}
	return units
}

// RepeatByChance reports whether chance explains the equal rows of a table: when each column is shuffled by itself, at
// least half as many rows repeat.
func RepeatByChance(columns [][]uint32) bool {
	rows, random := len(columns[0]), rand.New(rand.NewPCG(0, 0))
	var shuffled [][]uint32
	for _, cells := range columns {
		cells = slices.Sorted(slices.Values(cells)) // sort first, so that the result does not depend on the file's order
		random.Shuffle(rows, func(i, j int) { cells[i], cells[j] = cells[j], cells[i] })
		shuffled = append(shuffled, cells)
	}
	repeats := func(columns [][]uint32) int { return rows - len(Count(RowKeys(rows, columns...))) }
	return 2*repeats(shuffled) >= repeats(columns)
}

func asOf(isNumber bool) string {
	if isNumber {
		return dataset.AsNumber
	}
	return dataset.AsLabels
}
