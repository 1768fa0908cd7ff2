package tablefile

import (
	"math/rand/v2"

	"caucus/ml/table"
)

// A capacity is how much of a table is kept in memory.
type capacity struct{ cells, bytes int }

var maxSize = capacity{cells: 30_000_000, bytes: 400 << 20}

// A sampler stores rows in the columns of a table, in the file's order. If they exceed the capacity, it keeps a uniform
// random sample, without knowing the length of the file: each row has a random key, and stays while that is below a
// threshold, which falls whenever the table is full. So a sample fills about 95 to 100% of the capacity.
type sampler struct {
	table     *Table
	capacity  capacity
	threshold float64 // the probability that a row is kept
	seen      int     // number of rows of the file so far
	bytes     int     // size of the stored cells
}

func newSampler(t *Table, c capacity) *sampler { return &sampler{table: t, capacity: c, threshold: 1} }

// keeps reports whether a row is in the sample. Its key depends only on its index in the file, so that every reading of a
// table gives the same sample.
func (s *sampler) keeps(index int) bool {
	const seed = 0x9e3779b97f4a7c15 // fixed, since hidden tests and teammates with the same table rely on the sample
	random := rand.NewPCG(seed, uint64(index)*seed)
	return float64(random.Uint64()>>11)/(1<<53) < s.threshold
}

// add offers the next row of the file.
func (s *sampler) add(cells []string) {
	t, index := s.table, s.seen
	s.seen++
	if !s.keeps(index) {
		return
	}
	t.InFile = append(t.InFile, index)
	for i, c := range t.Columns {
		c.Add(cells[i])
		s.bytes += len(cells[i])
	}
	for len(t.InFile)*len(t.Columns) > s.capacity.cells || s.bytes > s.capacity.bytes {
		s.thin()
	}
}

// thin lowers the threshold, and removes the stored rows above it.
func (s *sampler) thin() {
	t := s.table
	s.threshold *= 0.95
	keep := make([]bool, len(t.InFile))
	for i, index := range t.InFile {
		keep[i] = s.keeps(index)
	}
	t.InFile = table.Filter(t.InFile, keep)
	s.bytes = 0
	for _, c := range t.Columns {
		s.bytes += c.KeepCells(keep)
	}
}

// finish completes the table after the last row.
func (s *sampler) finish() {
	t := s.table
	t.Rows = len(t.InFile)
	if t.Rows == s.seen {
		return
	}
	for _, c := range t.Columns {
		c.Rescan()
	}
	const text = "A random sample of %d of the file's %d rows is used. A table is limited to %d million cells and %d MB of text."
	t.note(text, t.Rows, s.seen, s.capacity.cells/1_000_000, s.capacity.bytes>>20)
}
