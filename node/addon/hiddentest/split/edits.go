package split

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/tablefile"
)

// This file summarises what has changed between two versions of a table.

const scoresAfterEdit = "Scores are recomputed where possible, and the leaderboard has a note on the others"

// rowEdits counts the differences between two versions of some rows. An edited row that rowmatch cannot recognise counts as
// one removed and one added.
type rowEdits struct {
	added, removed int
	targets, cells int // changed values in the target column, and in the other columns
}

// countEdits compares the old rows that pass wasIn with the new rows that pass isIn, in the given columns of the new version.
// Row numbers are ignored, since sorting a file may change all of them.
func (m *matching) countEdits(target string, columns []string, wasIn func(row) bool, isIn func(i int) bool) rowEdits {
	e := rowEdits{removed: len(m.old.indexes(wasIn))}
	var kept []int // the new rows that are in both versions
	for i, from := range m.From {
		switch {
		case !isIn(i):
		case from >= 0 && wasIn(m.old.Rows[from]):
			kept = append(kept, i)
		default:
			e.added++
		}
	}
	e.removed -= len(kept)
	for j, k := range m.InNew {
		if k < 0 || !slices.Contains(columns, m.now.Names[k]) {
			continue
		}
		changed := 0
		for _, i := range kept {
			if cell := m.old.Cells[j][m.From[i]]; cell != rowmatch.UnknownCell && cell != m.now.Cells[k][i] {
				changed++
			}
		}
		if name := m.now.Names[k]; name == target {
			e.targets = changed
		} else if !slices.Contains(m.now.Counters, name) && !slices.Contains(m.old.Counters, name) {
			e.cells += changed
		}
	}
	return e
}

// countAllEdits is countEdits for all rows and columns of both files.
func (m *matching) countAllEdits(target string) rowEdits {
	return m.countEdits(target, m.now.Names, func(r row) bool { return !r.IsAbsent }, func(int) bool { return true })
}

// phrases returns one phrase for each count that is not zero, such as "2 rows added".
func (e rowEdits) phrases(isNumber bool) (phrases []string) {
	add := func(n int, noun, verb string) {
		if n > 1 {
			noun += "s"
		}
		if n > 0 {
			phrases = append(phrases, ml.Thousands(strconv.Itoa(n))+" "+noun+" "+verb)
		}
	}
	add(e.added, "row", "added")
	add(e.removed, "row", "removed")
	if isNumber {
		add(e.targets, "target value", "changed")
	} else {
		add(e.targets, "label", "changed")
	}
	add(e.cells, "cell", "changed")
	return phrases
}

// columnEdits compares the columns that members got before with those that they get now. It returns phrases such as
// "column age added", and the present names of the columns that they get both times.
func (m *matching) columnEdits(before, now []string) (phrases, common []string) {
	var removed, renamed []string
	for _, old := range before {
		name := m.NewName(old)
		if !slices.Contains(now, name) {
			removed = append(removed, old)
			continue
		}
		common = append(common, name)
		if name != old {
			renamed = append(renamed, old)
		}
	}
	added := slices.DeleteFunc(slices.Clone(now), func(name string) bool { return slices.Contains(common, name) })
	add := func(names []string, verb string) {
		if len(names) > 0 {
			phrases = append(phrases, nameColumns(names)+" "+verb)
		}
	}
	add(added, "added")
	add(removed, "removed")
	add(renamed, "renamed")
	return phrases, common
}

// summariseEdits tells the organiser what has changed in the training table and in the hidden test since the last start. It
// returns "" if nothing has, or if a new competition begins. Call it before makeOffer replaces State.Columns.
func (c *change) summariseEdits() string {
	if len(c.old.Rows) == 0 || c.Impact.Drawn > 0 || c.isProvisional {
		return ""
	}
	var inColumns []string
	columns := c.Source.shared().names
	if c.State.Columns != nil && !c.isOtherTable { // State.Columns are those of the last table
		inColumns, columns = c.columnEdits(c.State.Columns, columns)
	}
	editsOf := func(isIn func(row) bool) []string {
		edits := c.countEdits(c.answer, columns, isIn, func(i int) bool { return isIn(c.table.Rows[i]) })
		return append(edits.phrases(c.Source.whole.Numbers != nil), inColumns...)
	}
	describe := func(phrases []string) string { return cmp.Or(strings.Join(phrases, ", "), "unchanged") }
	training, test := editsOf(row.isHandedOut), editsOf(row.isHidden)
	switch {
	case training == nil && (test == nil || c.Source.test != nil):
		return ""
	case c.Source.test != nil: // WithTest reports the edits of a test file
		return fmt.Sprintf("Training table: %s.", describe(training))
	case test == nil:
		return fmt.Sprintf("Training table: %s. Hidden test: unchanged.", describe(training))
	}
	return fmt.Sprintf("Training table: %s. Hidden test: %s. %s.", describe(training), describe(test), scoresAfterEdit)
}

// EditsSince tells a member how t differs from the table that it had before, such as "2 rows added, 1 label changed". It
// compares only these two tables, so it reveals nothing about the hidden test. It returns "" if old is nil, or if t is not an
// edited version of it.
func (t *HandOut) EditsSince(old *HandOut) string {
	if old == nil || old.Digest == t.Digest || old.Keeper != t.Keeper {
		return ""
	}
	before, now := old.hashed(), t.hashed()
	if before == nil || now == nil {
		return ""
	}
	m := newMatching(before, now)
	if !m.IsRelated() || m.NewName(old.Target) != t.Target {
		return ""
	}
	m.FindRows(t.Target, now.without(t.Target).Names) // any column with unique values may serve as the id
	inColumns, _ := m.columnEdits(before.Names, now.Names)
	return strings.Join(append(m.countAllEdits(t.Target).phrases(t.As == dataset.Regression), inColumns...), ", ")
}

// hashed returns the hashes of the table's cells, or nil if it cannot be parsed.
func (t *HandOut) hashed() *record {
	r, err := tablefile.Open(bytes.NewReader(t.CSV), tablefile.Layout{})
	if err != nil {
		return nil
	}
	s := newTextTable(r.Names(), r.Names())
	for cells, err := range r.All() {
		if err != nil {
			return nil
		}
		s.add(cells...)
	}
	return recordOf(s, s.counters())
}
