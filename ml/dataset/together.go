package dataset

import (
	"hash/maphash"
	"math"
	"math/rand/v2"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// groupRows groups the rows that must be held out together to avoid leakage: duplicates, and the rows of one person. It
// returns each row's group, or nil if all rows are independent.
func (f *file) groupRows(t *Dataset) []int32 {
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

// copies returns for each row the first row with the same features, and how many rows repeat another one with its answer.
// It returns nil if duplicates are rare or coincidental; new data would then repeat these rows too.
func (f *file) copies(t *Dataset, answers *table.Column) []int32 {
	rows := make([]uint64, t.Len())
	for _, c := range t.cells {
		addCells(rows, c, 1)
	}
	equal := repeats(rows)
	if 100*equal < t.Len() { // under 1% of the rows change the accuracy by one point at most
		return nil
	}
	first, _ := FirstRows(rows)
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

// byChance reports whether the columns have so few values that rows must repeat. The signs are that rows still repeat after
// each column is shuffled, or that more rows differ in exactly one cell than in none.
func byChance(rows []uint64, columns []*table.Column) bool {
	copies, near := repeats(rows), 0
	shuffled, random := make([]uint64, len(rows)), rand.New(rand.NewPCG(0, 0))
	for _, c := range columns {
		addCells(rows, c, math.MaxUint64) // times -1: take the column out of the hashes
		near += repeats(rows) - copies
		addCells(rows, c, 1)
		addCells(shuffled, c, 1)
		random.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	}
	return near > copies || 2*repeats(shuffled) > copies
}

// addCells adds times × the hash of each cell of c to its row's hash, which is the sum over the row's cells.
func addCells(rows []uint64, c *table.Column, times uint64) {
	type cell struct {
		column *table.Column
		value  uint64
	}
	for i, x := range c.Numbers {
		rows[i] += times * maphash.Comparable(seed, cell{c, math.Float64bits(x)})
	}
	for i, code := range c.Texts {
		rows[i] += times * maphash.Comparable(seed, cell{c, uint64(code)})
	}
}

var seed = maphash.MakeSeed()

// repeats returns how many values are equal to an earlier one.
func repeats(values []uint64) int {
	sorted := slices.Clone(values)
	slices.Sort(sorted)
	return len(values) - len(slices.Compact(sorted))
}

// FirstRows returns for each row the first row with the same key, and the number of distinct keys. The zero key means
// unknown, and matches no other row.
func FirstRows[Key comparable](keys []Key) ([]int32, int) {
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
