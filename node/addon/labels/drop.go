package labels

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"caucus/ml"
)

// apartColumn keeps rows apart that are equal, perhaps after a drop. It is a column, so earlier releases keep them
// apart, too. In the file it has the row's id. Teammates get only 2, 3, ... for the second and third of equal rows.
const apartColumn = "(which of equal rows)"

// id is the same for an own row and for its correction, whichever columns were dropped in between.
func (s *Store) id(row Packed) string {
	if row.apart != "" {
		return row.apart
	}
	return s.newID(row.key, 1)
}

// newID names the nth of the rows that have a key. Without the password of this node, nobody can try out a cell with it.
func (s *Store) newID(key string, nth int) string {
	mac := hmac.New(sha256.New, s.idKey)
	fmt.Fprint(mac, key, nth)
	return fmt.Sprintf("id%x", mac.Sum(nil)[:12])
}

// toKeep returns new rows as they go into the file: with an id in place of the dropped columns. Equal rows that
// come together are several cases, so they stay apart, too.
func (s *Store) toKeep(rows []Packed) []Packed {
	kept, seen := without(rows, s.drop), map[string]int{}
	for i, row := range rows {
		seen[row.key]++
		if seen[row.key] > 1 || kept[i].key != row.key {
			kept[i] = kept[i].withApart(ml.Text(s.newID(row.key, seen[row.key])))
		}
	}
	return kept
}

// toTell returns own rows without dropped columns and ids. Rows from before a column was dropped still have it in the file.
func (s *Store) toTell(rows []Packed) []Packed {
	told, seen := without(rows, s.drop), map[string]int{}
	for i, row := range told {
		seen[row.key]++
		if n := seen[row.key]; n > 1 {
			told[i] = row.withApart(ml.Number(float64(n)))
		}
	}
	return told
}

// without returns copies of rows without apartColumn and some others, in any spelling.
func without(rows []Packed, columns []string) []Packed {
	keys := map[string]bool{}
	for _, name := range columns {
		keys[ml.ColumnKey(name)] = true
	}
	rows = slices.Clone(rows)
	for i, packed := range rows {
		if len(keys) == 0 && packed.apart == "" {
			continue
		}
		row := packed.unpack()
		maps.DeleteFunc(row.Features, func(name string, _ ml.Value) bool {
			return name == apartColumn || len(keys) > 0 && keys[ml.ColumnKey(name)]
		})
		rows[i] = row.Pack()
	}
	return rows
}
