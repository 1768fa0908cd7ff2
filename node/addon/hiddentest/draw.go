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

// How many rows are hidden.
const (
	hiddenPercent = 30
	mostHidden    = 2000
)

// LeastRows are needed for a test: the figure of fewer would tell of single answers.
const LeastRows = 10

// A past is what members know of a row. A contest that begins hides the rows with the lowest one first.
type past int

const (
	wasKeptBack past = iota
	isNew
	mayHaveLeft // it was handed out, or it may be an edited row that was
)

// draw chooses the hidden rows of a contest that begins. Rows of one unit are hidden together.
//
// keys has a hash of each row, which must not depend on its answer: else a member could try out with which answer a row
// would have been hidden. With dates, the newest units are hidden. Rows that may have left are hidden only if the others
// are too few.
func draw(keys []uint64, units []int32, pasts []past, dates []float64) (rows []int) {
	type unit struct {
		rows  []int
		key   uint64
		past  past
		first float64 // date
	}
	byNumber := map[int32]*unit{}
	for i, key := range distinct(keys) {
		u := byNumber[units[i]]
		if u == nil {
			u = &unit{key: table.Mix(key), first: math.Inf(1)}
			byNumber[units[i]] = u
		}
		u.rows, u.past = append(u.rows, i), max(u.past, pasts[i])
		if dates != nil {
			u.first, u.past = min(u.first, dates[i]), max(u.past, isNew) // an unknown date is NaN, which sorts as the oldest
		}
	}
	order := slices.SortedFunc(maps.Values(byNumber), func(a, b *unit) int {
		return cmp.Or(cmp.Compare(a.past, b.past), cmp.Compare(b.first, a.first), cmp.Compare(a.key, b.key))
	})
	wanted := min(mostHidden, len(keys)*hiddenPercent/100)
	for _, worst := range []past{isNew, mayHaveLeft} {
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

// hasNewest reports whether the latest of all dates is that of one of some rows.
func hasNewest(dates []float64, rows []int) bool {
	return dates != nil && slices.Contains(pick(dates, rows), slices.MaxFunc(dates, cmp.Compare)) // cmp.Compare puts NaN first
}

// unitsOf returns the same number for rows that are hidden together: those of one person, and copies. hasCopies says that
// equal rows are copies, though there are many.
func unitsOf(t *dataset.Dataset, hasCopies func() bool) []int32 {
	if t.Units != nil {
		return t.Units
	}
	keys := make([]uint64, t.Len())
	for i := range keys {
		keys[i] = table.Hash(0, fmt.Sprint(t.Row(i)))
	}
	standAlone := areEqualByChance(keys)
	if standAlone && hasCopies() {
		standAlone = false
		for i, number := range t.Numbers { // a label must not count: members would know that an equal hidden row has the other one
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

// repeatByChance reports whether chance explains the equal rows of a table: when each column is shuffled by itself, at
// least half as many rows repeat.
func repeatByChance(columns [][]uint32) bool {
	rows, random := len(columns[0]), rand.New(rand.NewPCG(0, 0))
	var shuffled [][]uint32
	for _, cells := range columns {
		cells = slices.Sorted(slices.Values(cells)) // so that the order of the file does not count
		random.Shuffle(rows, func(i, j int) { cells[i], cells[j] = cells[j], cells[i] })
		shuffled = append(shuffled, cells)
	}
	repeats := func(columns [][]uint32) int { return rows - len(count(rowKeys(rows, columns...))) }
	return 2*repeats(shuffled) >= repeats(columns)
}

func asOf(isNumber bool) string {
	if isNumber {
		return dataset.AsNumber
	}
	return dataset.AsLabels
}
