package rowmatch

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
)

// A Version is a table at one point in time, reduced to the hashes of its cells.
type Version struct {
	Names     []string
	Counters  []string   // names of the row-number columns
	Cells     [][]uint32 // CellHash by column and row
	Len       int
	Group     func(row int) uint8 // the row's split, such as training or test; it decides which of several equal rows is paired
	IsDeleted func(row int) bool  // the row was deleted from the file, but its hashes are kept; such rows come last
}

// UnknownCell stands for a cell whose value was never seen, as when its column was added after its row was deleted.
const UnknownCell = 0

// Keys returns a hash of each row, ignoring the row-number columns.
func (v Version) Keys() []uint64 {
	var cells [][]uint32
	for j, name := range v.Names {
		if !slices.Contains(v.Counters, name) {
			cells = append(cells, v.Cells[j])
		}
	}
	return RowKeys(v.Len, cells...)
}

// isRelated reports whether two tables share at least half of the narrower one's columns.
func isRelated(common, columns, otherColumns int) bool {
	return common > 0 && 2*common >= min(columns, otherColumns)
}

// SharesNames reports whether two lists of column names overlap enough to belong to versions of one table.
func SharesNames(names, others []string) bool {
	find := ml.NameFinder(others)
	common := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return find(name) < 0 })
	return isRelated(len(common), len(names), len(others))
}

// A Matching pairs the rows of two versions of a table, which may have been sorted, edited, extended or cut.
// Its passes and thresholds are frozen: an edit that they cannot follow leads to a question, not to another pass.
type Matching struct {
	old, now Version
	InNew    []int   // for each old column, its index in the new table, or -1
	common   columns // the columns that both tables have
	id       *commonColumn

	From    []int  // for each new row, its index in the old table, or -1
	isFound []bool // whether each old row is paired
}

// A commonColumn has the hashes of one column in both tables.
type commonColumn struct {
	name     string // the column's name in the new table
	old, now []uint32
}

type columns []commonColumn

func (c columns) without(name string) columns {
	return slices.DeleteFunc(slices.Clone(c), func(column commonColumn) bool { return column.name == name })
}

func (c columns) cells() (old, now [][]uint32) {
	for _, column := range c {
		old, now = append(old, column.old), append(now, column.now)
	}
	return old, now
}

// NewMatching pairs the columns of two tables by name or, failing that, by identical cells. It pairs no rows yet.
func NewMatching(old, now Version) *Matching {
	m := &Matching{old: old, now: now, From: slices.Repeat([]int{-1}, now.Len), isFound: make([]bool, old.Len)}
	findOld, findNew := ml.NameFinder(old.Names), ml.NameFinder(now.Names)
	for j, name := range old.Names {
		k := findNew(name)
		for other := 0; k < 0 && other < len(now.Names); other++ {
			hasSameCells := old.Len >= now.Len && slices.Equal(old.Cells[j][:now.Len], now.Cells[other])
			if hasSameCells && findOld(now.Names[other]) < 0 && !slices.Contains(m.InNew, other) {
				k = other
			}
		}
		if slices.Contains(m.InNew, k) { // an earlier old column with a similar name has already taken this new column
			k = -1
		}
		m.InNew = append(m.InNew, k)
		if k >= 0 {
			m.common = append(m.common, commonColumn{now.Names[k], old.Cells[j], now.Cells[k]})
		}
	}
	m.findRenamed()
	return m
}

// IsRelated reports whether the tables share enough columns to be versions of one table.
func (m *Matching) IsRelated() bool {
	return isRelated(len(m.common), len(m.old.Names), len(m.now.Names))
}

// NewName returns the name of an old column in the new table, or "" if it is gone.
func (m *Matching) NewName(oldName string) string {
	if j := ml.FindName(m.old.Names, oldName); j >= 0 && m.InNew[j] >= 0 {
		return m.now.Names[m.InNew[j]]
	}
	return ""
}

// FindRows pairs the rows, trying the most reliable rules first. answer names the target column. unused lists the columns
// that are not features, one of which may be an id.
func (m *Matching) FindRows(answer string, unused []string) {
	if m.pairByPosition(m.common.without(answer)) {
		m.id = m.findID(m.common, unused)
		return
	}
	// Rows that are equal in the common columns are interchangeable, unless they differ in a column that was replaced.
	anyWillDo := len(m.common) == min(len(m.old.Names), len(m.now.Names))
	m.pair(m.common, anyWillDo)
	m.pairDespiteEditedColumn(unused)
	stable := m.withoutRenumbered(m.common, answer)
	m.pair(stable, anyWillDo)
	m.id = m.findID(stable, unused)
	if m.id != nil {
		if others := stable.without(m.id.name); m.tellApart(others) {
			m.pair(others, anyWillDo)
		}
		if m.idsAgree() {
			m.pairByID(answer)
		}
	}
	m.pair(stable.without(answer), false)
	if slices.Contains(m.From, -1) && slices.Contains(m.isFound, false) {
		unedited := m.unedited(stable)
		m.pair(unedited, false)
		if others := unedited.without(answer); m.tellApart(others) {
			m.pair(others, false)
		}
	}
}

// keys hashes the given columns of each old and each new row.
func (m *Matching) keys(by columns) (old, now []uint64) {
	olds, nows := by.cells()
	return RowKeys(m.old.Len, olds...), RowKeys(m.now.Len, nows...)
}

// countFound returns how many old and new rows could be paired by comparing only the given columns.
func (m *Matching) countFound(by columns) (found int) {
	old, now := m.keys(by)
	inOld := Count(old)
	for key, rows := range Count(now) {
		found += min(rows, inOld[key])
	}
	return found
}

// tellApart reports whether the given columns are enough to identify an old row. Compared by these columns alone, at most 10%
// of the old rows may be repeats, and at least 99% of the distinct rows must stay distinct.
func (m *Matching) tellApart(some columns) bool {
	keys, _ := m.keys(some)
	return len(some) > 0 && 100*len(Count(keys)) >= 99*len(Count(m.old.Keys())) && !OftenRepeat(keys)
}

// pairByPosition pairs all rows if the file has the same ones as before, in the same order.
func (m *Matching) pairByPosition(by columns) bool {
	old, now := m.keys(by)
	present := m.old.Len
	for present > 0 && m.old.IsDeleted(present-1) {
		present--
	}
	if len(by) == 0 || !slices.Equal(old[:present], now) {
		return false
	}
	for i := range now {
		m.From[i], m.isFound[i] = i, true
	}
	return true
}

// pair pairs the remaining old and new rows that are equal in the given columns. If a new row equals several old rows from
// different splits (Version.Group), it stays unpaired. With anyWillDo, it gets the old row with the lowest precedence value.
func (m *Matching) pair(by columns, anyWillDo bool) {
	if len(by) == 0 || !slices.Contains(m.From, -1) {
		return
	}
	old, now := m.keys(by)
	waiting, missing := map[uint64][]int{}, m.Missing()
	slices.SortStableFunc(missing, func(a, b int) int { return cmp.Compare(m.old.precedence(a), m.old.precedence(b)) })
	for _, i := range missing {
		waiting[old[i]] = append(waiting[old[i]], i)
	}
	for key, rows := range waiting {
		if !anyWillDo && slices.ContainsFunc(rows, func(i int) bool { return m.old.Group(i) != m.old.Group(rows[0]) }) {
			delete(waiting, key)
		}
	}
	for i, key := range now {
		if rows := waiting[key]; m.From[i] < 0 && len(rows) > 0 {
			m.From[i], m.isFound[rows[0]], waiting[key] = rows[0], true, rows[1:]
		}
	}
}

// precedence decides which of several equal old rows is paired first: the lowest Version.Group wins, and deleted rows come
// last.
func (v Version) precedence(row int) int {
	if v.IsDeleted(row) {
		return math.MaxUint8 + 1 + int(v.Group(row))
	}
	return int(v.Group(row))
}

func (m *Matching) isCounter(c commonColumn) bool {
	return slices.Contains(m.old.Counters, c.name) || slices.Contains(m.now.Counters, c.name)
}

// features returns the common columns except the target and row numbers.
func (m *Matching) features(answer string) columns {
	return slices.DeleteFunc(m.common.without(answer), m.isCounter)
}

// withoutRenumbered returns all without the row-number columns that seem to have been renumbered: far more rows match when
// such a column is ignored.
func (m *Matching) withoutRenumbered(all columns, answer string) columns {
	features := m.features(answer)
	rows := min(m.old.Len, m.now.Len)
	for _, c := range all {
		if c.name == answer || !m.isCounter(c) {
			continue
		}
		with, without := m.countFound(append(slices.Clip(features), c)), m.countFound(features)
		differ, differWithout := rows-with, rows-without
		if 2*with < without || 10*differ > rows && 4*differWithout < differ { // allow 10% mismatches: edits can swap equal rows
			all = all.without(c.name)
		}
	}
	return all
}

// differences counts the cells in which an old and a new row differ. It stops when they are more than limit.
func (c columns) differences(old, now, limit int) (n int) {
	for j := 0; j < len(c) && n <= limit; j++ {
		if cell := c[j].old[old]; cell != c[j].now[now] && cell != UnknownCell {
			n++
		}
	}
	return n
}

// unedited returns all without the columns that were edited in most rows, so that rows can be paired by the rest. A column
// counts as edited if over twice as many rows match without it. The result is nil if the remaining columns match no row, or
// cannot tell the old rows apart.
func (m *Matching) unedited(all columns) columns {
	different := len(Count(m.old.Keys()))
	countFound := func(by columns) int {
		if old, _ := m.keys(by); 100*len(Count(old)) < 99*different {
			return 0
		}
		return m.countFound(by)
	}
	rows := min(m.old.Len, m.now.Len)
	if 2*countFound(all) > rows {
		return all
	}
	for _, c := range all {
		if 20*m.countFound(columns{c}) < rows { // nearly all values changed, for example to another date format
			all = all.without(c.name)
		}
	}
	found := countFound(all)
	for _, c := range all {
		if countFound(all.without(c.name)) > 2*found {
			return all.without(c.name)
		}
	}
	if found == 0 {
		return nil
	}
	return all
}

// Missing returns the old rows that were not found.
func (m *Matching) Missing() (rows []int) {
	for i, isFound := range m.isFound {
		if !isFound {
			rows = append(rows, i)
		}
	}
	return rows
}

// MayBeEdited reports for each new row whether it is unpaired, and may be an edited version of a vanished old row. Only old
// rows that pass filter are considered. It is a guess, so it must not decide what leaves: see Unaccounted.
//
// With an id column, a new row may be an edit of an old row that has the same id. If the column's name does not match isIDName,
// it may also be an edit of an old row from which it differs in at most one feature. Without an id column, every unpaired
// row counts as soon as an old row has vanished in this version.
func (m *Matching) MayBeEdited(answer string, isIDName func(string) bool, filter func(oldRow int) bool) []bool {
	const maxComparisons = 1e8 // about a second
	missing := slices.DeleteFunc(m.Missing(), func(i int) bool { return !filter(i) })
	hasGone := slices.ContainsFunc(missing, func(i int) bool { return !m.old.IsDeleted(i) })
	isUnknown := m.id == nil && hasGone || float64(len(missing))*float64(Count(m.From)[-1]) > maxComparisons
	isNamedID := m.id != nil && isIDName(m.id.name)
	features, result := m.features(answer), make([]bool, len(m.From))
	for i, from := range m.From {
		result[i] = from < 0 && (isUnknown || slices.ContainsFunc(missing, func(old int) bool {
			return m.id != nil && m.id.old[old] == m.id.now[i] || !isNamedID && features.differences(old, i, 1) <= 1
		}))
	}
	return result
}

// AnyEdited reports whether the new table has a new column, an unpaired row or a changed cell. Renumbering is no edit.
func (m *Matching) AnyEdited(answer string) bool {
	stable := m.withoutRenumbered(m.common, answer)
	for i, from := range m.From {
		if from < 0 || stable.differences(from, i, 0) > 0 {
			return true
		}
	}
	return len(m.common) < len(m.now.Names)
}

// CommonKeys hashes each old and each new row by the common columns, and returns the number of those columns.
func (m *Matching) CommonKeys() (old, now []uint64, width int) {
	old, now = m.keys(m.common)
	return old, now, len(m.common)
}

// EqualRows returns for each new row the index of an equal old row, or -1. All are -1 if rows often match by coincidence.
func EqualRows(old, now Version, answer string) []int {
	m := NewMatching(old, now)
	if stable := m.withoutRenumbered(m.common, answer); m.isComparable(stable) {
		m.pair(stable, true)
	}
	return m.From
}

// EqualOrEditedRows is like EqualRows, but also pairs edited rows with FindRows if the tables surely overlap.
func EqualOrEditedRows(old, now Version, answer string, unused []string) []int {
	m := NewMatching(old, now)
	if m.isComparable(m.withoutRenumbered(m.common, answer)) {
		m.FindRows(answer, unused)
	}
	if !m.SurelyOverlap() {
		return EqualRows(old, now, answer)
	}
	return m.From
}

// SurelyOverlap reports whether FindRows has paired most rows of the smaller table, or found a shared id column. A few
// pairs prove nothing, since unrelated tables have some by coincidence.
func (m *Matching) SurelyOverlap() bool {
	found := len(m.From) - Count(m.From)[-1]
	return 2*found > min(m.old.Len, m.now.Len) || m.id != nil && m.idsAgree()
}

// isComparable reports whether equality in the given columns is good evidence that two rows are the same record.
func (m *Matching) isComparable(by columns) bool {
	oldKeys, nowKeys := m.keys(by)
	oldCells, _ := by.cells()
	return m.IsRelated() && len(by) > 1 && (!OftenRepeat(oldKeys) && !OftenRepeat(nowKeys) || !RepeatByChance(oldCells))
}
