package rowmatch

import (
	"slices"

	"caucus/ml/table"
)

// This file checks the result of FindRows, and changes no pair. An id can pair two different rows, as when ids shift
// after a deletion. So a pair counts only if the other cells support it: enough of them agree, and no rival row fits
// better.

// Unaccounted returns those of the given old rows that have no supported pair.
func (m *Matching) Unaccounted(oldRows []int) (rows []int) {
	cells := m.otherCells()
	partners := make([]int, m.old.Len)
	var unsettled []int
	for i, from := range m.From {
		if from >= 0 {
			partners[from] = i
		}
		if from < 0 || cells.differences(from, i, 1) > 1 {
			unsettled = append(unsettled, i)
		}
	}
	rivals := m.newRivals(cells, unsettled).reversed()
	keys, _ := m.keys(cells)
	missingKeys := Count(table.Pick(keys, m.Missing()))
	for _, i := range oldRows {
		// If one of several equal rows is missing, only an id can tell which.
		hasSameID := m.isFound[i] && m.id != nil && m.id.old[i] == m.id.now[partners[i]]
		mayBeMissing := missingKeys[keys[i]] > 0 && !hasSameID
		if mayBeMissing || rivals.castDoubt(partners[i], i) {
			rows = append(rows, i)
		}
	}
	return rows
}

// Unrecognised reports for each new row whether it is unpaired, or may as well be one of the given old rows.
func (m *Matching) Unrecognised(oldRows []int) []bool {
	cells := m.otherCells()
	rivals := m.newRivals(cells, oldRows)
	oldKeys, keys := m.keys(cells)
	rivalKeys := Count(table.Pick(oldKeys, oldRows))
	result := make([]bool, len(m.From))
	for i, from := range m.From {
		mayBeRival := rivals.hasNewColumns && rivalKeys[keys[i]] > 0 // only a new column could tell them apart
		result[i] = from < 0 || mayBeRival || rivals.castDoubt(from, i)
	}
	return result
}

// otherCells returns the common columns except the id and row numbers.
func (m *Matching) otherCells() columns {
	if m.id == nil {
		return m.features("")
	}
	return m.features(m.id.name)
}

// isRecoded reports whether the values of a column were consistently replaced, as when 1 to 5 becomes 0 to 4. An old and
// a new cell are then equal only by coincidence.
func (m *Matching) isRecoded(c commonColumn) bool {
	replacements := map[uint32]uint32{}
	var changed, unchanged int
	for i, from := range m.From {
		if from < 0 {
			continue
		}
		if earlier, ok := replacements[c.old[from]]; ok && earlier != c.now[i] {
			return false
		}
		replacements[c.old[from]] = c.now[i]
		if c.old[from] == c.now[i] {
			unchanged++
		} else {
			changed++
		}
	}
	return changed > unchanged && OftenRepeat(RowKeys(m.old.Len, c.old)) // unique values are always consistent
}

// isGrouped reports whether neighbouring cells are mostly equal, as in a constant column, or in classes that are sorted.
// Rows with shifted ids then agree as well.
func isGrouped(cells []uint32) bool {
	agrees, between := agree(len(cells), func(a, b int) bool { return cells[a] == cells[(b+1)%len(cells)] })
	return agrees || between == 0
}

// rivals are old rows that a paired new row might be instead.
type rivals struct {
	cells         columns
	traits        []columnTraits
	hasNewColumns bool
	rows          []int
	byCell        []map[uint32][]int // for each column, an index of rows that is built on first use
}

type columnTraits struct {
	isRecoded bool
	isGrouped bool
	isUnique  bool // its values rarely repeat, so one of them identifies a row
}

func (m *Matching) newRivals(cells columns, rows []int) rivals {
	r := rivals{cells: cells, rows: rows, byCell: make([]map[uint32][]int, len(cells))}
	r.hasNewColumns = len(m.common) < len(m.now.Names)
	for _, c := range cells {
		r.traits = append(r.traits, columnTraits{
			isRecoded: m.isRecoded(c),
			isGrouped: isGrouped(c.old),
			isUnique:  !OftenRepeat(RowKeys(len(c.old), c.old)),
		})
	}
	return r
}

// reversed swaps the old and the new table, so that r.rows are new rows.
func (r rivals) reversed() rivals {
	r.cells = slices.Clone(r.cells)
	for j, c := range r.cells {
		r.cells[j] = commonColumn{name: c.name, old: c.now, now: c.old}
	}
	return r
}

// castDoubt reports whether the other cells fail to support a pair.
func (r rivals) castDoubt(old, now int) bool { return r.restsOnID(old, now) || r.fitBetter(old, now) }

// restsOnID reports whether other rows would pair as well, as after all features were standardised or replaced. That is
// so if a changed row agrees only in grouped columns, or differs in several cells that make up half of it.
func (r rivals) restsOnID(old, now int) bool {
	var agreements, differences int
	for j, c := range r.cells {
		isEqual := c.old[old] == c.now[now]
		switch column := r.traits[j]; {
		case isEqual && column.isUnique:
			return false
		case !isEqual && !column.isRecoded:
			differences++
		case !column.isGrouped:
			agreements++
		}
	}
	if agreements == 0 {
		return differences > 0 || r.hasNewColumns
	}
	return differences > 1 && 2*differences >= len(r.cells)
}

// fitBetter reports whether a pair differs in several cells, and its new row differs from a rival in fewer.
func (r rivals) fitBetter(old, now int) bool {
	distance := r.cells.differences(old, now, len(r.cells))
	if distance <= 1 {
		return false
	}
	isCloser := func(rival int) bool { return r.cells.differences(rival, now, distance-1) < distance }
	for j, c := range r.cells {
		// A closer row must match in a column in which the pair differs.
		isEvidence := c.old[old] != c.now[now] && !r.traits[j].isRecoded
		if isEvidence && slices.ContainsFunc(r.withCell(j, c.now[now]), isCloser) {
			return true
		}
	}
	return false
}

func (r rivals) withCell(column int, cell uint32) []int {
	if r.byCell[column] == nil {
		index := map[uint32][]int{}
		for _, i := range r.rows {
			key := r.cells[column].old[i]
			index[key] = append(index[key], i)
		}
		r.byCell[column] = index
	}
	return r.byCell[column][cell]
}
