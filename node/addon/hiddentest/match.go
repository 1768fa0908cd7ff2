package hiddentest

import (
	"cmp"
	"slices"

	"caucus/ml"
	"caucus/ml/dataset"
)

// A matching pairs the rows of two versions of a table, which may have been sorted, edited, extended or cut.
type matching struct {
	old, now *record
	InNew    []int   // for each old column, its index in the new table, or -1
	common   columns // the columns that both tables have
	id       *commonColumn

	from    []int  // for each new row, its index in the old table, or -1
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

// newMatching pairs the columns of two tables by name or, failing that, by identical cells. It pairs no rows yet.
func newMatching(old, now *record) *matching {
	m := &matching{old: old, now: now, from: slices.Repeat([]int{-1}, len(now.Rows)), isFound: make([]bool, len(old.Rows))}
	for j, name := range old.Names {
		k := ml.FindName(now.Names, name)
		for other := 0; k < 0 && other < len(now.Names); other++ {
			isFree := ml.FindName(old.Names, now.Names[other]) < 0 && !slices.Contains(m.InNew, other)
			if isFree && len(old.Rows) >= len(now.Rows) && slices.Equal(old.Cells[j][:len(now.Rows)], now.Cells[other]) {
				k = other
			}
		}
		if slices.Contains(m.InNew, k) { // two old spellings of one name
			k = -1
		}
		m.InNew = append(m.InNew, k)
		if k >= 0 {
			m.common = append(m.common, commonColumn{now.Names[k], old.Cells[j], now.Cells[k]})
		}
	}
	return m
}

func (m *matching) isRelated() bool {
	return isRelated(len(m.common), len(m.old.Names), len(m.now.Names))
}

// NewName returns the name of an old column in the new table, or "" if it is gone.
func (m *matching) NewName(oldName string) string {
	if j := ml.FindName(m.old.Names, oldName); j >= 0 && m.InNew[j] >= 0 {
		return m.now.Names[m.InNew[j]]
	}
	return ""
}

// findRows pairs the rows, trying the most reliable rules first. answer names the target column. unused lists the columns
// that are not features, one of which may be an id.
func (m *matching) findRows(answer string, unused []string) {
	if m.pairByPosition(m.common.without(answer)) {
		return
	}
	m.pair(m.common, true)
	stable := m.withoutRenumbered(m.common, answer)
	m.pair(stable, true)
	m.id = m.findID(stable, unused)
	if m.id != nil {
		if others := stable.without(m.id.name); m.tellApart(others) {
			m.pair(others, true)
		}
		if m.idsAgree() {
			m.pairByID(answer)
		}
	}
	m.pair(stable.without(answer), false)
	if slices.Contains(m.from, -1) && slices.Contains(m.isFound, false) {
		unedited := m.unedited(stable)
		m.pair(unedited, false)
		if others := unedited.without(answer); m.tellApart(others) {
			m.pair(others, false)
		}
	}
}

// keys hashes the given columns of each old and each new row.
func (m *matching) keys(by columns) (old, now []uint64) {
	var olds, nows [][]uint32
	for _, c := range by {
		olds, nows = append(olds, c.old), append(nows, c.now)
	}
	return RowKeys(len(m.old.Rows), olds...), RowKeys(len(m.now.Rows), nows...)
}

// countFound returns how many rows could be paired by some columns.
func (m *matching) countFound(by columns) (found int) {
	old, now := m.keys(by)
	inOld := Count(old)
	for key, rows := range Count(now) {
		found += min(rows, inOld[key])
	}
	return found
}

// tellApart reports whether the given columns distinguish the old rows as well as all columns do, with few repeats.
func (m *matching) tellApart(some columns) bool {
	keys, _ := m.keys(some)
	return len(some) > 0 && 100*len(Count(keys)) >= 99*len(Count(m.old.without(m.old.Counters...).keys())) && !OftenRepeat(keys)
}

// pairByPosition pairs all rows if the file has the same ones as before, in the same order.
func (m *matching) pairByPosition(by columns) bool {
	old, now := m.keys(by)
	present := len(m.old.indexes(func(r row) bool { return !r.IsAbsent }))
	if len(by) == 0 || !slices.Equal(old[:present], now) {
		return false
	}
	for i := range now {
		m.from[i], m.isFound[i] = i, true
	}
	return true
}

// pair pairs the remaining rows that are equal in the given columns. With anyWillDo, equal old rows are taken in order of
// precedence. Without it, they stay unpaired unless they are all in the same group.
func (m *matching) pair(by columns, anyWillDo bool) {
	if len(by) == 0 || !slices.Contains(m.from, -1) {
		return
	}
	old, now := m.keys(by)
	waiting, missing := map[uint64][]int{}, m.Missing()
	slices.SortStableFunc(missing, func(a, b int) int { return cmp.Compare(m.old.Rows[a].precedence(), m.old.Rows[b].precedence()) })
	for _, i := range missing {
		waiting[old[i]] = append(waiting[old[i]], i)
	}
	for key, rows := range waiting {
		if !anyWillDo && slices.ContainsFunc(rows, func(i int) bool { return m.old.Rows[i].Side != m.old.Rows[rows[0]].Side }) {
			delete(waiting, key)
		}
	}
	for i, key := range now {
		if rows := waiting[key]; m.from[i] < 0 && len(rows) > 0 {
			m.from[i], m.isFound[rows[0]], waiting[key] = rows[0], true, rows[1:]
		}
	}
}

// precedence orders equal old rows for pairing, lowest first: by group, with deleted rows after all others.
func (r row) precedence() int {
	order := [...]int{hidden: 0, withheld: 1, handedOut: 2}[r.Side]
	if r.IsAbsent {
		return 3 + order
	}
	return order
}

func (m *matching) isCounter(c commonColumn) bool {
	return slices.Contains(m.old.Counters, c.name) || slices.Contains(m.now.Counters, c.name)
}

// features returns the common columns except the target and row numbers.
func (m *matching) features(answer string) columns {
	return slices.DeleteFunc(m.common.without(answer), m.isCounter)
}

// withoutRenumbered leaves out row-number columns if far more rows match without them.
func (m *matching) withoutRenumbered(all columns, answer string) columns {
	features := m.features(answer)
	rows := min(len(m.old.Rows), len(m.now.Rows))
	for _, c := range all {
		if c.name == answer || !m.isCounter(c) {
			continue
		}
		with, without := m.countFound(append(slices.Clip(features), c)), m.countFound(features)
		differ, differWithout := rows-with, rows-without
		if 2*with < without || 10*differ > rows && 4*differWithout < differ { // a few edits can swap equal rows by chance
			all = all.without(c.name)
		}
	}
	return all
}

// findID returns the column that identifies the rows in both tables, or nil.
func (m *matching) findID(all columns, unused []string) *commonColumn {
	for _, c := range all {
		old, now := m.keys(columns{c})
		if !slices.Contains(unused, c.name) || OftenRepeat(old) || OftenRepeat(now) {
			continue
		}
		if m.countFound(columns{c}) > 0 || m.tellApart(all.without(c.name)) { // with no id in common, the rows may just be renumbered
			return &c
		}
	}
	return nil
}

// idsAgree reports whether the ids mean the same rows in both tables: some column differs between rows of the same id
// less than half as often as between other rows. Two tables that just count their own rows from 1 have no such column.
func (m *matching) idsAgree() bool {
	oldByID := map[uint32]int{}
	for i, id := range slices.Backward(m.id.old) {
		oldByID[id] = i
	}
	var olds, nows []int
	for i, id := range m.id.now {
		if old, ok := oldByID[id]; ok {
			olds, nows = append(olds, old), append(nows, i)
		}
	}
	return slices.ContainsFunc(m.common.without(m.id.name), func(c commonColumn) bool {
		within, between := 0, 0
		for k, now := range nows {
			if c.old[olds[k]] != c.now[now] {
				within++
			}
			if c.old[olds[(k+len(olds)/2)%len(olds)]] != c.now[now] {
				between++
			}
		}
		// In a nearly constant column, a few differences can be chance.
		return !m.isCounter(c) && 2*within < between && between >= min(2*LeastRows, len(nows)/2)
	})
}

// pairByID pairs the remaining rows that have the same id and at least half of their other cells in common. A deleted row's
// number may have been reused, so such a row may differ in one feature only.
func (m *matching) pairByID(answer string) {
	others, byID := m.common.without(m.id.name), map[uint32]int{}
	features := others.without(answer)
	for _, i := range slices.Backward(m.Missing()) {
		byID[m.id.old[i]] = i
	}
	for i, id := range m.id.now {
		old, ok := byID[id]
		if !ok || m.from[i] >= 0 || m.isFound[old] {
			continue
		}
		isAlike := 2*features.differences(old, i, len(features)) <= len(others)
		if m.old.Rows[old].IsAbsent && slices.Contains(m.now.Counters, m.id.name) {
			isAlike = features.differences(old, i, 1) <= 1
		}
		if isAlike {
			m.from[i], m.isFound[old] = old, true
		}
	}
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

// unedited leaves out the columns that were edited in most rows, meaning that twice as many rows match without them. It
// returns nil if the remaining columns don't distinguish the rows.
func (m *matching) unedited(all columns) columns {
	different := len(Count(m.old.without(m.old.Counters...).keys()))
	countFound := func(by columns) int {
		if old, _ := m.keys(by); 100*len(Count(old)) < 99*different {
			return 0
		}
		return m.countFound(by)
	}
	rows := min(len(m.old.Rows), len(m.now.Rows))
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
func (m *matching) Missing() (rows []int) {
	for i, isFound := range m.isFound {
		if !isFound {
			rows = append(rows, i)
		}
	}
	return rows
}

// MayBeEdited reports for each unpaired new row whether it may be an edited version of an unpaired old row that passes selects.
// Without an id, that is assumed whenever such an old row was just deleted or, with evenIfLongGone, ever deleted.
func (m *matching) MayBeEdited(answer string, passes func(row) bool, evenIfLongGone bool) []bool {
	const maxComparisons = 1e8 // about a second
	missing := slices.DeleteFunc(m.Missing(), func(i int) bool { return !passes(m.old.Rows[i]) })
	hasGone := slices.ContainsFunc(missing, func(i int) bool { return evenIfLongGone || !m.old.Rows[i].IsAbsent })
	isUnknown := m.id == nil && hasGone || float64(len(missing))*float64(Count(m.from)[-1]) > maxComparisons
	isNamedID := m.id != nil && dataset.IDName.MatchString(m.id.name)
	features, result := m.features(answer), make([]bool, len(m.from))
	for i, from := range m.from {
		result[i] = from < 0 && (isUnknown || slices.ContainsFunc(missing, func(old int) bool {
			return m.id != nil && m.id.old[old] == m.id.now[i] || !isNamedID && features.differences(old, i, 1) <= 1
		}))
	}
	return result
}

// isEdited reports whether a new row was not found, or has other cells than before.
func (m *matching) isEdited(row int, by columns) bool {
	return m.from[row] < 0 || by.differences(m.from[row], row, 0) > 0
}

// equalRows returns for each row of now the equal row of old, or -1. It pairs none if rows often match by coincidence.
func equalRows(old, now *record, answer string) []int {
	m := newMatching(old, now)
	if stable := m.withoutRenumbered(m.common, answer); m.isComparable(stable) {
		m.pair(stable, true)
	}
	return m.from
}

// EqualOrEditedRows is like EqualRows, but also pairs edited rows with FindRows if the tables surely overlap.
func EqualOrEditedRows(old, now *record, answer string, unused []string) []int {
	m := newMatching(old, now)
	if m.isComparable(m.withoutRenumbered(m.common, answer)) {
		m.findRows(answer, unused)
	}
	if !m.SurelyOverlap() {
		return equalRows(old, now, answer)
	}
	return m.from
}

// SurelyOverlap reports whether FindRows has paired most rows of the smaller table, or found a shared id column. A few
// pairs prove nothing, since unrelated tables have some by coincidence.
func (m *matching) SurelyOverlap() bool {
	found := len(m.from) - Count(m.from)[-1]
	return 2*found > min(len(m.old.Rows), len(m.now.Rows)) || m.id != nil && m.idsAgree()
}

// isComparable reports whether two rows that are equal in some columns are the same row, and not equal by chance.
func (m *matching) isComparable(by columns) bool {
	oldKeys, nowKeys := m.keys(by)
	return m.isRelated() && len(by) > 1 && (!OftenRepeat(oldKeys) && !OftenRepeat(nowKeys) || !RepeatByChance(by.olds()))
}

func (c columns) olds() (cells [][]uint32) {
	for _, column := range c {
		cells = append(cells, column.old)
	}
	return cells
}
