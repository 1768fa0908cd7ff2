package dataset

import (
	"caucus/ml"
	"caucus/ml/table"
)

// FileHashes returns a hash of each row's raw cells; call it before the columns are parsed. It ignores the order of the
// columns, and the name of the target column, which often has none in a notebook.
func FileHashes(rows int, columns []*table.Column, answers *table.Column) []uint64 {
	hashes := make([]uint64, rows)
	for _, c := range columns {
		if c == answers {
			c.AddHashes(hashes, "")
		} else {
			c.AddHashes(hashes, "column "+ml.ColumnKey(c.Name))
		}
	}
	return hashes
}

// Keys returns a distinct pseudo-random key for each row, even for duplicates. Two people with the same table get the same
// keys, however their rows are sorted. Dropped columns are not hashed: a teammate who has all other cells could find their
// values by brute force.
func (t *Dataset) Keys() []uint64 {
	keys, equal := make([]uint64, t.Len()), make(map[uint64]uint64, t.Len())
	for i := range keys {
		hash := t.hash(i)
		keys[i] = table.Mix(hash + equal[hash])
		equal[hash]++
	}
	return keys
}

func (t *Dataset) hash(row int) uint64 {
	if len(t.hashes) == t.Len() {
		return t.hashes[row]
	}
	hash := table.Hash(0, t.Answer(row)) // the dataset was not read from a table file
	for _, value := range t.Row(row) {
		hash = table.Hash(hash, value.String())
	}
	return hash
}
