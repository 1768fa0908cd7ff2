package labels

import (
	"maps"
	"slices"

	"caucus/ml"
)

// apartColumn is an extra column that keeps rows with equal features apart, such as two that differed only in a column
// removed by --drop. On disk it holds the row's id. Teammates get only a counter: 2 for the second equal row, 3 for the
// third.
const apartColumn = "(which of equal rows)"

// forSharing prepares labelled rows for teammates. It removes the private row ids, and the --drop columns from rows that were
// saved before these were dropped. Rows that are then equal get a counter in apartColumn.
func (s *Store) forSharing(rows []Packed) []Packed {
	shared, seen := without(rows, s.config.Drop), map[string]int{}
	for i, row := range shared {
		seen[row.key]++
		if n := seen[row.key]; n > 1 {
			shared[i] = row.withApart(ml.Number(float64(n)))
		}
	}
	return shared
}

// without returns a copy of rows with the named columns (in any spelling) and apartColumn removed.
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
