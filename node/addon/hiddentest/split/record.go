package split

import (
	"cmp"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// A side says which part of the train/test split a row is in.
type side uint8

const (
	handedOut side = iota
	hidden         // a test row: members predict it, and never get its label
	withheld       // neither a test row nor given to members, since it would leak a label of the test
)

// A row is the saved state of one row of a table. gob stores its fields by name, so they cannot be renamed.
type row struct {
	ID        uint64 // hash of the row's cells when first seen; unchanged by later edits
	Side      side
	Offer     int32 // State.Offers when the row was first offered to members, or 0; see State.wasSent
	Position  int32 // the row's position in the handed-out table, from 1; 0 if it has none
	IsAbsent  bool  // the row was deleted from the file
	IsLearnt  bool  // the test's owner trained their own model on the row while --hand-out was off
	WasHidden bool  // the row was kept back for a drawn test that has ended
}

// A record remembers a table by the hashes of its cells. The rows of the latest file come first, in file order. Deleted
// rows and columns stay in it, since they may come back. A record is immutable once it is part of a State.
type record struct {
	Names    []string
	Counters []string   // names of row-number columns, which may be renumbered when the file is sorted
	Cells    [][]uint32 // hashes by column and row; rowmatch.UnknownCell where the row never had the column
	Rows     []row
	Drawn    []uint64 // IDs of the rows that were hidden when the competition began; nil with a separate test file
	Targets  []string // past and current target columns, oldest first, whose values in the test rows are still secret
	Dropped  []string // its columns that --drop has kept from members
}

// recordOf returns the record of a file that was never seen before.
func recordOf(s *textTable, counters []string) *record {
	r := &record{Names: s.names, Counters: counters, Cells: s.hashes(), Rows: make([]row, len(s.rows))}
	for i, id := range r.hashed().Keys() {
		r.Rows[i].ID = id
	}
	return r
}

func (r *record) keys() []uint64 { return rowmatch.RowKeys(len(r.Rows), r.Cells...) }

// without returns a record that lacks the named columns.
func (r *record) without(names ...string) *record {
	out := &record{Rows: r.Rows}
	for j, name := range r.Names {
		if !slices.Contains(names, name) {
			out.Names = append(out.Names, name)
			out.Cells = append(out.Cells, r.Cells[j])
		}
	}
	return out
}

// pick returns a record with only the given rows.
func (r *record) pick(rows []int) *record {
	out := &record{Names: r.Names, Counters: r.Counters, Rows: table.Pick(r.Rows, rows)}
	for _, cells := range r.Cells {
		out.Cells = append(out.Cells, table.Pick(cells, rows))
	}
	return out
}

// indexes returns the indexes of the rows for which passes returns true.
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

// staysBack reports whether the row is in the file, but not in the members' table.
func (r row) staysBack() bool { return r.isHidden() || r.isWithheld() }

// hashed returns r in the form that rowmatch compares. Group breaks ties among identical rows: if the new file has fewer
// copies of a row, the handed-out copies are taken as deleted first, and the hidden ones last.
func (r *record) hashed() rowmatch.Version {
	return rowmatch.Version{
		Names: r.Names, Counters: r.Counters, Cells: r.Cells, Len: len(r.Rows),
		Group:     func(i int) uint8 { return [...]uint8{hidden: 0, withheld: 1, handedOut: 2}[r.Rows[i].Side] },
		IsDeleted: func(i int) bool { return r.Rows[i].IsAbsent },
	}
}

// A matching pairs the rows of two records.
type matching struct {
	*rowmatch.Matching
	old, now *record
}

func newMatching(old, now *record) *matching {
	return &matching{rowmatch.NewMatching(old.hashed(), now.hashed()), old, now}
}

func equalRows(old, now *record, answer string) []int {
	return rowmatch.EqualRows(old.hashed(), now.hashed(), answer)
}

// merged returns the record of the new file. From the old record it carries over the state of each matched row, and the
// deleted rows and columns.
func (m *matching) merged() *record {
	old, now := m.old, m.now
	out := &record{
		Names:    slices.Clone(now.Names),
		Counters: now.Counters,
		Cells:    slices.Clone(now.Cells),
		Rows:     slices.Clone(now.Rows),
		Drawn:    old.Drawn,
	}
	for i, from := range m.From {
		if from >= 0 {
			out.Rows[i] = old.Rows[from]
			out.Rows[i].IsAbsent = false
		}
	}
	for _, name := range old.Targets {
		out.Targets = append(out.Targets, cmp.Or(m.NewName(name), name))
	}
	missing := m.Missing()
	for _, i := range missing {
		absent := old.Rows[i]
		absent.IsAbsent = true
		out.Rows = append(out.Rows, absent)
	}
	sources := slices.Concat(m.From, missing) // for each row of out, its index in old, or -1
	for j, name := range old.Names {
		k := m.InNew[j]
		first := len(now.Rows) // the first row that lacks this cell
		if k < 0 {             // the column was deleted
			k = len(out.Names)
			first = 0
			out.Names = append(out.Names, name)
			out.Cells = append(out.Cells, nil)
		}
		out.Cells[k] = slices.Clip(out.Cells[k])
		for _, source := range sources[first:] {
			cell := uint32(rowmatch.UnknownCell)
			if source >= 0 {
				cell = old.Cells[j][source]
			}
			out.Cells[k] = append(out.Cells[k], cell)
		}
	}
	for k, cells := range out.Cells { // pad the new columns with unknown cells for the deleted rows
		out.Cells[k] = append(slices.Clip(cells), make([]uint32, len(out.Rows)-len(cells))...)
	}
	return out
}

// endContest retires the hidden test: its rows are no longer asked, but are not handed out either. That includes rows that
// were deleted from the file, in case they come back.
func (r *record) endContest() {
	for i := range r.Rows {
		if r.Drawn != nil && r.Rows[i].Side != handedOut {
			r.Rows[i].WasHidden = true
		}
		if r.Rows[i].Side == hidden {
			r.Rows[i].Side = withheld
		}
	}
	r.Drawn = nil
}

// edited returns a copy of r with change applied to each row.
func (r *record) edited(change func(*row)) *record {
	out := *r
	out.Rows = slices.Clone(r.Rows)
	for i := range out.Rows {
		change(&out.Rows[i])
	}
	return &out
}

// version returns a hash of the hidden rows and their labels.
func (r *record) version(answer string) (sum uint64) {
	j := ml.FindName(r.Names, answer)
	for _, i := range r.indexes(row.isHidden) {
		if j >= 0 {
			sum += table.Mix(r.Rows[i].ID + uint64(r.Cells[j][i]))
		}
	}
	return sum
}
