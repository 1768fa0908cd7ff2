package rowmatch

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// findID returns the column that identifies the rows in both tables, or nil. It must be named in unused, and have nearly
// unique values.
func (m *Matching) findID(all columns, unused []string) *commonColumn {
	for _, c := range all {
		old, now := m.keys(columns{c})
		if !slices.Contains(unused, c.name) || OftenRepeat(old) || OftenRepeat(now) {
			continue
		}
		if m.countFound(columns{c}) > 0 || m.tellApart(all.without(c.name)) { // all ids may be new, if the rest identifies the rows
			return &c
		}
	}
	return nil
}

// pairDespiteEditedColumn pairs rows by their id and their other cells, if edits of one feature explain most differences. It
// precedes the rules that ignore the id, since an edited row can equal another old row by chance.
func (m *Matching) pairDespiteEditedColumn(unused []string) {
	id := m.findID(m.common, unused)
	if id == nil || len(m.common) < 4 || !slices.Contains(m.From, -1) {
		return
	}
	unchanged, edits := 0, make([]int, len(m.common)) // edits counts the rows that differ only in that column
	olds, nows := id.equalRows()
	for k, old := range olds {
		differs := func(c commonColumn) bool { return c.old[old] != c.now[nows[k]] }
		if j := slices.IndexFunc(m.common, differs); j < 0 {
			unchanged++
		} else if !slices.ContainsFunc(m.common[j+1:], differs) {
			edits[j]++
		}
	}
	j := slices.Index(edits, slices.Max(edits))
	found, rows := unchanged+edits[j], min(m.old.Len, m.now.Len)
	if c := m.common[j]; !m.isCounter(c) && (found >= rows || found > max(rows/2, 2*unchanged)) {
		m.pair(m.common.without(c.name), false)
	}
}

// equalRows pairs each new row with the first old row that has the same cell in c, if there is one.
func (c commonColumn) equalRows() (olds, nows []int) {
	oldByCell := map[uint32]int{}
	for i, cell := range slices.Backward(c.old) {
		oldByCell[cell] = i
	}
	for i, cell := range c.now {
		if old, ok := oldByCell[cell]; ok {
			olds, nows = append(olds, old), append(nows, i)
		}
	}
	return olds, nows
}

// idsAgree reports whether an id means the same row in both tables. It does if, in some other column, rows with equal ids
// differ less than half as often as unrelated rows. Two tables that each just number their rows from 1 fail this test.
func (m *Matching) idsAgree() bool {
	olds, nows := m.id.equalRows()
	return slices.ContainsFunc(m.common.without(m.id.name), func(c commonColumn) bool {
		agrees, between := agree(len(nows), func(a, b int) bool { return c.now[nows[a]] == c.old[olds[b]] })
		// A nearly constant column is equal in almost any two rows, and so proves nothing. Require enough differences
		// between unrelated rows.
		const minDifferences = 20
		return !m.isCounter(c) && agrees && between >= min(minDifferences, len(nows)/2)
	})
}

// pairByID pairs still unmatched rows that have the same id and at least half of their other cells in common. The rule is
// stricter if the id is a row number and the old row was deleted earlier: a new row may have taken over its number, so at
// most one feature may differ.
func (m *Matching) pairByID(answer string) {
	others, byID := m.common.without(m.id.name), map[uint32]int{}
	features := others.without(answer)
	for _, i := range slices.Backward(m.Missing()) {
		byID[m.id.old[i]] = i
	}
	for i, id := range m.id.now {
		old, ok := byID[id]
		if !ok || m.From[i] >= 0 || m.isFound[old] {
			continue
		}
		isAlike := 2*features.differences(old, i, len(features)) <= len(others)
		if m.old.IsDeleted(old) && slices.Contains(m.now.Counters, m.id.name) {
			isAlike = features.differences(old, i, 1) <= 1
		}
		if isAlike {
			m.From[i], m.isFound[old] = old, true
		}
	}
}

// agree checks n proposed pairs of rows against one column. equal(a, b) compares the column's cell in the left row of pair a
// with that in the right row of pair b. between counts the differences in n deliberately wrong pairs, and agrees is true if
// the proposed pairs differ less than half as often.
func agree(n int, equal func(a, b int) bool) (agrees bool, between int) {
	within := 0
	for k := range n {
		if !equal(k, k) {
			within++
		}
		if !equal(k, (k+n/2)%n) {
			between++
		}
	}
	return 2*within < between, between
}

// Cells is a table of unparsed text.
type Cells struct {
	Names []string
	Len   int
	At    func(row, column int) string
}

// JoinByID maps the row indexes of a test file to those of the full table, by joining on the column test.Names[id]. It
// returns nil unless the target and one more column agree in the joined rows. That rules out unrelated files whose ids match
// only because both number their rows from 1, or cover the same dates.
func JoinByID(test, all Cells, id int, answerName string) map[int]int {
	answer, inTable := ml.FindName(test.Names, answerName), ml.FindName(all.Names, test.Names[id])
	if inTable < 0 || answer < 0 || id == answer {
		return nil
	}
	rowOf := rowsByID(test, all, id, inTable)
	paired := slices.Sorted(maps.Keys(rowOf))
	agrees := func(j int) (ok bool) {
		if k := ml.FindName(all.Names, test.Names[j]); k >= 0 {
			ok, _ = agree(len(paired), func(a, b int) bool { return mayBeEqual(test.At(paired[a], j), all.At(rowOf[paired[b]], k)) })
		}
		return ok
	}
	if !agrees(answer) {
		return nil
	}
	for j := range test.Names {
		if j != id && j != answer && agrees(j) {
			return rowOf
		}
	}
	return nil
}

// rowsByID maps each test row to the table row with the same value in a candidate id column. It returns nil unless that
// column is nearly unique in the table.
func rowsByID(test, all Cells, inTest, inTable int) map[int]int {
	const ambiguous = -1
	byID, repeated := map[string]int{}, 0
	for i := range all.Len {
		id := all.At(i, inTable)
		earlier, isRepeated := byID[id]
		byID[id] = i
		if isRepeated && (earlier == ambiguous || !all.areEqual(earlier, i)) {
			byID[id] = ambiguous
			repeated++
		}
		if 10*repeated > all.Len {
			return nil
		}
	}
	rowOf := map[int]int{}
	for i := range test.Len {
		if row, ok := byID[test.At(i, inTest)]; ok && row != ambiguous {
			rowOf[i] = row
		}
	}
	return rowOf
}

func (s Cells) areEqual(row, other int) bool {
	for j := range s.Names {
		if s.At(row, j) != s.At(other, j) {
			return false
		}
	}
	return true
}

// mayBeEqual reports whether two cells are equal, or one is the other with fewer decimals.
func mayBeEqual(a, b string) bool {
	x, xOK := ml.ReadNumber(a)
	y, yOK := ml.ReadNumber(b)
	if !xOK || !yOK {
		return strings.EqualFold(a, b)
	}
	decimals := func(number float64) int {
		_, behind, _ := strings.Cut(strconv.FormatFloat(number, 'f', -1, 64), ".")
		return len(behind)
	}
	const justUnder = 0.999 // keeps 0.2 and 0.3 apart: in floating point, 0.3 - 0.2 is a little less than 0.1
	return math.Abs(x-y) < justUnder*math.Pow10(-min(decimals(x), decimals(y)))
}
