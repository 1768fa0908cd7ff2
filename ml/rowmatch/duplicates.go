package rowmatch

import (
	"hash/maphash"
	"math"
	"math/rand/v2"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// Duplicates finds copied rows. first[i] is the first row with the same features as row i, and copies is the number of
// rows that repeat an earlier one, target included. It returns nil if rows are equal only by chance.
//
// inflateScore says that cross-validation must keep the copies together. It need not if they are under 1% of the rows,
// which changes the accuracy by one point at most. Nor need it if chance may explain them: new data would repeat them too.
func Duplicates(n int, features []*table.Column, answers *table.Column, hasFreeText bool) (first []int32, copies int, inflateScore bool) {
	const minCopies = 3
	rows := hashRows(n, features)
	equal := repeats(rows)
	if equal < minCopies {
		return nil, 0, false
	}
	first, _ = FirstRows(rows)
	addCells(rows, answers, 1)
	copies = repeats(rows)
	otherAnswer := equal - copies
	if copies < minCopies || copies < 3*otherAnswer {
		return nil, 0, false
	}
	inflateScore = 100*equal >= n && (hasFreeText || !byChance(rows, append(slices.Clip(features), answers)))
	if !inflateScore && !fewRepeatOften(rows) {
		return nil, 0, false
	}
	return first, copies, inflateScore
}

// CommonestShare returns which share of n rows has the most frequent combination of features.
func CommonestShare(n int, features []*table.Column) float64 {
	most := 0
	for _, count := range Count(hashRows(n, features)) {
		most = max(most, count)
	}
	return float64(most) / float64(n)
}

func hashRows(n int, columns []*table.Column) []uint64 {
	rows := make([]uint64, n)
	for _, c := range columns {
		addCells(rows, c, 1)
	}
	return rows
}

// fewRepeatOften reports whether some row occurs often enough to form a centroid, although under a tenth of the distinct
// rows repeat at all. In a narrow table, byChance cannot tell its copies from a common value.
func fewRepeatOften(rows []uint64) bool {
	counts := Count(rows)
	repeated, most := 0, 0
	for _, n := range counts {
		most = max(most, n)
		if n > 1 {
			repeated++
		}
	}
	return most >= ml.MinRows && 10*repeated < len(counts)
}

// byChance reports whether the columns have so few values that rows must repeat. The signs are that rows still repeat after
// each column is shuffled, or that near-duplicates (one cell differs) outnumber exact ones.
func byChance(rows []uint64, columns []*table.Column) bool {
	copies, near := repeats(rows), 0
	shuffled, random := make([]uint64, len(rows)), rand.New(rand.NewPCG(0, 0))
	for _, c := range columns {
		addCells(rows, c, math.MaxUint64) // MaxUint64 overflows to -1, so this takes column c out of the row hashes
		near += repeats(rows) - copies
		addCells(rows, c, 1)
		addCells(shuffled, c, 1)
		random.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	}
	return near > copies || 2*repeats(shuffled) > copies
}

// addCells adds column c to the row hashes, which are sums of cell hashes: rows[i] += times * hash(cell i).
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

// Count returns how often each key occurs.
func Count[Key comparable](keys []Key) map[Key]int {
	counts := map[Key]int{}
	for _, key := range keys {
		counts[key]++
	}
	return counts
}

// OftenRepeat reports whether over 10% of the keys are repeats, so that a key does not identify a row.
func OftenRepeat(keys []uint64) bool { return 10*len(Count(keys)) < 9*len(keys) }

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
	return 2*repeats(RowKeys(rows, shuffled...)) >= repeats(RowKeys(rows, columns...))
}
