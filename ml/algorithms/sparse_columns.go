package algorithms

import "bytes"

// sparseColumns fills the histograms of columns that have most rows in bin 0, such as words, from their other rows.
type sparseColumns struct {
	nonzero [][]int32 // by column, the rows outside bin 0; nil for a dense one
	hasAny  bool

	leaf  []boostRow
	sums  []packedSums // by row; 0 outside the leaf
	total packedSums
}

func newSparseColumns(columns [][]uint8) sparseColumns {
	s := sparseColumns{nonzero: make([][]int32, len(columns)), sums: make([]packedSums, len(columns[0]))}
	for j, bins := range columns {
		if bytes.Count(bins, []byte{0}) < len(bins)*9/10 {
			continue
		}
		s.hasAny = true
		for row, bin := range bins {
			if bin != 0 {
				s.nonzero[j] = append(s.nonzero[j], int32(row))
			}
		}
	}
	return s
}

// load makes leaf the rows that fill adds up. They must not change until unload.
func (s *sparseColumns) load(leaf []boostRow) {
	if !s.hasAny {
		return
	}
	s.leaf = leaf
	s.total = 0
	for _, r := range leaf {
		s.sums[r.row] = r.sums
		s.total += r.sums
	}
}

func (s *sparseColumns) unload() {
	for _, r := range s.leaf {
		s.sums[r.row] = 0
	}
}

// fill does what h.fill would. It returns false and does nothing if h.fill would visit fewer rows.
func (s *sparseColumns) fill(h *histogram, column int, bins []uint8) bool {
	rows := s.nonzero[column]
	if rows == nil || len(rows) >= len(s.leaf) {
		return false
	}
	rest := s.total
	for _, row := range rows {
		h[bins[row]] += s.sums[row]
		rest -= s.sums[row]
	}
	h[0] = rest
	return true
}
