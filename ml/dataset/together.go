package dataset

import (
	"hash/maphash"
	"math"
	"math/rand/v2"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// together decides which rows are held out together, because a model that has seen one of them knows the others:
// copies, and the rows of one person. Such rows get the same number. It returns nil if each row stands alone.
func (f *file) together(t *Dataset) []int32 {
	answers := &table.Column{Numbers: t.Numbers}
	for _, y := range t.Y {
		answers.Texts = append(answers.Texts, int32(1+y))
	}
	units := f.copies(t, answers)
	persons := f.persons(t, answers, units != nil)
	if units == nil {
		return persons
	}
	if persons != nil {
		for i, original := range units {
			units[i] = persons[original]
		}
	}
	return units
}

// copies returns for each row the first one that is equal to it. It returns nil if few rows are equal, or if chance
// explains them: then new rows will be equal to these, too.
func (f *file) copies(t *Dataset, answers *table.Column) []int32 {
	rows := make([]uint64, t.Len())
	for _, c := range t.cells {
		addCells(rows, c, 1)
	}
	equal := repeats(rows)
	if 100*equal < t.Len() { // they change an accuracy by one point at most
		return nil
	}
	first, _ := firstRows(rows)
	addCells(rows, answers, 1)
	copies := repeats(rows)
	otherAnswer := equal - copies
	if copies < 3 || copies < 3*otherAnswer {
		return nil
	}
	if !slices.ContainsFunc(t.Columns, ml.Column.IsFree) && byChance(rows, append(slices.Clip(t.cells), answers)) {
		return nil
	}
	f.note("%d of %d rows repeat another row. Equal rows are held out together when the model is measured.",
		copies, t.Len())
	return first
}

// byChance reports whether the columns have so few values that rows must repeat. Then they also repeat when each
// column is shuffled, or as many rows differ in one cell as in none.
func byChance(rows []uint64, columns []*table.Column) bool {
	copies, near := repeats(rows), 0
	shuffled, random := make([]uint64, len(rows)), rand.New(rand.NewPCG(0, 0))
	for _, c := range columns {
		addCells(rows, c, math.MaxUint64) // -1
		near += repeats(rows) - copies
		addCells(rows, c, 1)
		addCells(shuffled, c, 1)
		random.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	}
	return near > copies || 2*repeats(shuffled) > copies
}

// addCells adds the hash of each cell to that of its row, so many times. A row's hash is the sum of those of its cells.
func addCells(rows []uint64, c *table.Column, times uint64) {
	type cell struct {
		column *table.Column
		value  uint64
	}
	for i, x := range c.Numbers {
		rows[i] += times * maphash.Comparable(seed, cell{c, math.Float64bits(x)})
	}
	for i, place := range c.Texts {
		rows[i] += times * maphash.Comparable(seed, cell{c, uint64(place)})
	}
}

var seed = maphash.MakeSeed()

// repeats returns how many values are equal to an earlier one.
func repeats(values []uint64) int {
	sorted := slices.Clone(values)
	slices.Sort(sorted)
	return len(values) - len(slices.Compact(sorted))
}

// firstRows returns for each row the first one with the same key, and how many different keys there are. A row with
// the zero key stands alone.
func firstRows[Key comparable](keys []Key) ([]int32, int) {
	var unknown Key
	first, seen := make([]int32, len(keys)), map[Key]int32{}
	for i, key := range keys {
		if _, ok := seen[key]; !ok || key == unknown {
			seen[key] = int32(i)
		}
		first[i] = seen[key]
	}
	return first, len(seen)
}
