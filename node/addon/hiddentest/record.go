package hiddentest

import (
	"cmp"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// A side says what becomes of a row.
type side uint8

const (
	handedOut side = iota
	hidden         // members are asked about it, and don't get its answer
	withheld       // members don't get it, since it would give an answer of the test away
)

// A row is what a contest remembers of one row of a table.
type row struct {
	ID       uint64 // a hash of the cells that it first came with; it stays when they are edited
	Side     side
	Offer    int32 // the number of the first offer that had it, or 0; see State.hasLeft
	IsAbsent bool  // the file no longer has it
	IsLearnt bool  // the keeper's model has learnt it while nothing was handed out
}

// A record has hashes of the cells of a table, and no cell. The rows of the last file come first, in its order. Deleted
// rows and columns stay in it, since they may come back. A record is never changed once a State has it.
type record struct {
	Names    []string
	Counters []string   // the columns that went up by one from row to row; a sort may have numbered them anew
	Cells    [][]uint32 // by column and row; unknownCell where the row has never had the column
	Rows     []row
	Drawn    []uint64 // the IDs of the rows that were hidden when the contest began; nil with a test of one's own
	Targets  []string // the columns that were predicted, and that hidden rows have not come with since; the last one last
}

const unknownCell = 0

// recordOf returns the record of a file that was never seen before.
func recordOf(s *sheet, counters []string) *record {
	r := &record{Names: s.names, Counters: counters, Cells: s.hashes(), Rows: make([]row, len(s.rows))}
	for i, id := range r.without(r.Counters...).keys() {
		r.Rows[i].ID = id
	}
	return r
}

func (r *record) keys() []uint64 { return rowKeys(len(r.Rows), r.Cells...) }

// without returns the rows of a record without some columns.
func (r *record) without(names ...string) *record {
	out := &record{Rows: r.Rows}
	for j, name := range r.Names {
		if !slices.Contains(names, name) {
			out.Names, out.Cells = append(out.Names, name), append(out.Cells, r.Cells[j])
		}
	}
	return out
}

// pick returns some rows of a record.
func (r *record) pick(rows []int) *record {
	out := &record{Names: r.Names, Counters: r.Counters, Rows: pick(r.Rows, rows)}
	for _, cells := range r.Cells {
		out.Cells = append(out.Cells, pick(cells, rows))
	}
	return out
}

// indexes returns the rows that pass a test.
func (r *record) indexes(passes func(row) bool) (found []int) {
	for i, row := range r.Rows {
		if passes(row) {
			found = append(found, i)
		}
	}
	return found
}

func (r row) isHidden() bool    { return r.Side == hidden && !r.IsAbsent }
func (r row) isHandedOut() bool { return r.Side == handedOut && !r.IsAbsent }
func (r row) isWithheld() bool  { return r.Side == withheld && !r.IsAbsent }

// isRelated reports whether two tables have half of their columns in common, or more. They then count as versions of
// one table.
func isRelated(common, columns, otherColumns int) bool {
	return common > 0 && 2*common >= min(columns, otherColumns)
}

// sharesNames is isRelated for two lists of columns.
func sharesNames(names, others []string) bool {
	common := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return ml.FindName(others, name) < 0 })
	return isRelated(len(common), len(names), len(others))
}

// merged returns the record of the new file, with all that the old one knows: the state of each row that was found, and
// the rows and columns that are gone.
func (m *matching) merged() *record {
	old, now := m.old, m.now
	out := &record{Names: slices.Clone(now.Names), Counters: now.Counters, Cells: slices.Clone(now.Cells), Rows: slices.Clone(now.Rows), Drawn: old.Drawn}
	for i, from := range m.from {
		if from >= 0 {
			out.Rows[i] = old.Rows[from]
			out.Rows[i].IsAbsent = false
		}
	}
	for _, name := range old.Targets {
		out.Targets = append(out.Targets, cmp.Or(m.nameNow(name), name))
	}
	missing := m.missing()
	for _, i := range missing {
		absent := old.Rows[i]
		absent.IsAbsent = true
		out.Rows = append(out.Rows, absent)
	}
	sources := slices.Concat(m.from, missing) // of each row of out, in old
	for j, name := range old.Names {
		k, first := m.inNew[j], len(now.Rows)
		if k < 0 {
			k, first = len(out.Names), 0
			out.Names, out.Cells = append(out.Names, name), append(out.Cells, nil)
		}
		out.Cells[k] = slices.Clip(out.Cells[k])
		for _, source := range sources[first:] {
			cell := uint32(unknownCell)
			if source >= 0 {
				cell = old.Cells[j][source]
			}
			out.Cells[k] = append(out.Cells[k], cell)
		}
	}
	for k, cells := range out.Cells { // the absent rows have never had the new columns
		out.Cells[k] = append(slices.Clip(cells), make([]uint32, len(out.Rows)-len(cells))...)
	}
	return out
}

// endContest makes the hidden rows withheld ones, also those that are absent.
func (r *record) endContest() {
	r.Drawn = nil
	for i := range r.Rows {
		if r.Rows[i].Side == hidden {
			r.Rows[i].Side = withheld
		}
	}
}

// edited returns a copy of a record in which each row is changed.
func (r *record) edited(change func(*row)) *record {
	out := *r
	out.Rows = slices.Clone(r.Rows)
	for i := range out.Rows {
		change(&out.Rows[i])
	}
	return &out
}

// version returns a hash of the hidden rows and their answers.
func (r *record) version(answer string) (sum uint64) {
	j := ml.FindName(r.Names, answer)
	for _, i := range r.indexes(row.isHidden) {
		if j >= 0 {
			sum += table.Mix(r.Rows[i].ID + uint64(r.Cells[j][i]))
		}
	}
	return sum
}
