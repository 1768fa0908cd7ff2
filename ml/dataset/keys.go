package dataset

import (
	"caucus/ml"
	"caucus/ml/table"
)

// hashRows returns a hash of all cells of each row. The order of the columns does not matter, nor the name of the
// one with the answers: a notebook often has none.
func hashRows(rows int, columns []*table.Column, answers *table.Column) []uint64 {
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

// Keys returns a number for each row that looks random. Two people with the same table have the same keys, in whatever
// order their rows are. Rows that are equal in all cells get different ones. Dropped columns have no part in the keys:
// a teammate who has all other cells could try out their values.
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
	hash := table.Hash(0, t.Answer(row)) // the table is from no file
	for _, value := range t.Row(row) {
		hash = table.Hash(hash, value.String())
	}
	return hash
}
