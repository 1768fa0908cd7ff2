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
	rivals := newRivals(cells.reversed(), m.recoded(cells), unsettled)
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
	rivals := newRivals(cells, m.recoded(cells), oldRows)
	result := make([]bool, len(m.From))
	for i, from := range m.From {
		result[i] = from < 0 || rivals.castDoubt(from, i)
	}
	return result
}

// otherCells returns the common columns except the id, row numbers, and those in which any two rows agree.
func (m *Matching) otherCells() columns {
	return slices.DeleteFunc(m.features(""), func(c commonColumn) bool {
		isID := m.id != nil && c.name == m.id.name
		return isID || len(slices.Compact(slices.Concat(c.old, c.now))) == 1
	})
}

// recoded reports for each column whether its values were consistently replaced, as when 1 to 5 becomes 0 to 4. An old
// and a new cell are then equal only by coincidence.
func (m *Matching) recoded(cells columns) (result []bool) {
	for _, c := range cells {
		result = append(result, m.isRecoded(c))
	}
	return result
}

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

// reversed returns c with the old and the new table swapped.
func (c columns) reversed() (swapped columns) {
	for _, column := range c {
		swapped = append(swapped, commonColumn{name: column.name, old: column.now, now: column.old})
	}
	return swapped
}

// rivals are old rows that a paired new row might be instead.
type rivals struct {
	cells     columns
	isRecoded []bool // by column
	isUnique  []bool // by column: its values rarely repeat, so one of them identifies a row
	rows      []int
	byCell    []map[uint32][]int // for each column, an index of rows that is built on first use
}

func newRivals(cells columns, isRecoded []bool, rows []int) rivals {
	r := rivals{cells: cells, isRecoded: isRecoded, rows: rows, byCell: make([]map[uint32][]int, len(cells))}
	for _, c := range cells {
		r.isUnique = append(r.isUnique, !OftenRepeat(RowKeys(len(c.old), c.old)))
	}
	return r
}

// castDoubt reports whether the other cells fail to support a pair.
func (r rivals) castDoubt(old, now int) bool { return r.restsOnID(old, now) || r.fitBetter(old, now) }

// restsOnID reports whether a pair differs in all its cells, or else in several, agrees in no more than that, and in no
// unique one. After all features were standardised or replaced, any two rows would pair as well.
func (r rivals) restsOnID(old, now int) bool {
	differences := 0
	for j, c := range r.cells {
		switch before, after := c.old[old], c.now[now]; {
		case before == after && r.isUnique[j]:
			return false
		case before != after && !r.isRecoded[j]:
			differences++
		}
	}
	if differences == 1 {
		return len(r.cells) == 1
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
		isEvidence := c.old[old] != c.now[now] && !r.isRecoded[j]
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
