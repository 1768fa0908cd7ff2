package labels

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
)

// apartColumn is an extra column that keeps rows with equal features apart, such as two that differed only in a column
// removed by --drop. On disk it holds the row's id. Teammates get only a counter: 2 for the second equal row, 3 for the
// third.
const apartColumn = "(which of equal rows)"

// id identifies one of this node's rows. For a row of a table it is a keyed hash of its features before --drop, so if the
// user labels the table again, the new labels replace the old ones. For others, see observation.
func (s *Store) id(row Packed) string {
	if row.apart != "" {
		return row.apart
	}
	return rowmatch.SecretID(s.idKey, row.content, 1)
}

// observation gives a single row an id of its own, since two passengers may have equal features. Only the labels for one
// prediction (round) share an id. An image needs none: its embedding tells it from others.
func (s *Store) observation(row Packed, round string) Packed {
	if row.isImage {
		return row
	}
	if round == "" {
		round = fmt.Sprint(rand.Uint64())
	}
	return row.withApart(ml.Text(rowmatch.SecretID(s.idKey, "round "+round, 1)))
}

// forSaving removes the --drop columns from newly labelled rows, and adds an id so that rows that differed only there stay
// distinct. Equal rows within one call are separate observations, so they get different ids too.
func (s *Store) forSaving(rows []Packed) []Packed {
	kept, seen := without(rows, s.config.Drop), map[string]int{}
	idOf := s.idFinder()
	for i, row := range rows {
		if row.apart != "" {
			kept[i] = kept[i].withApart(ml.Text(row.apart))
			continue
		}
		seen[row.content]++
		if seen[row.content] > 1 || kept[i].key != row.key {
			kept[i] = kept[i].withApart(ml.Text(idOf(row, seen[row.content])))
		}
	}
	return kept
}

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
