package contest

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"caucus/ml"
)

// recordEnding is that of the files with a record. There is one for each table that somebody has taken.
const recordEnding = ".rows"

// A record says which rows of a table were handed out.
type record struct {
	Names  []string   // of the columns, without those that count the rows: after a sort, they count other ones
	Cells  [][]uint32 // see sheet.hashes
	Hidden []bool     // for each row
}

func recordOf(s *sheet) *record { return &record{s.names, s.hashes(), make([]bool, len(s.rows))} }

// writeRecord writes down that the rows of a table are handed out.
func (t *Table) writeRecord(dir string) error {
	var text bytes.Buffer
	_ = gob.NewEncoder(&text).Encode(t.record) // a buffer takes all
	return write(filepath.Join(dir, t.Digest+recordEnding), text.Bytes())
}

// readRecords returns the records in a folder that have half of their columns in common with a table, or more.
func readRecords(dir string, now *record) (records []*record, _ error) {
	files, _ := os.ReadDir(dir) // the first time there is none
	for _, file := range files {
		if filepath.Ext(file.Name()) != recordEnding {
			continue
		}
		old, path := &record{}, filepath.Join(dir, file.Name())
		text, err := os.ReadFile(path)
		if err = cmp.Or(err, gob.NewDecoder(bytes.NewReader(text)).Decode(old)); err != nil {
			return nil, fmt.Errorf("cannot read which rows were handed out before: %w. If no member has kept them, delete %s", err, path)
		}
		if common, _ := old.commonWith(now); 2*len(common) >= min(len(old.Names), len(now.Names)) {
			records = append(records, old)
		}
	}
	return records, nil
}

// commonWith returns the columns that two tables both have, in the same order.
func (r *record) commonWith(other *record) (own, others [][]uint32) {
	for j, name := range r.Names {
		if k := ml.FindName(other.Names, name); k >= 0 {
			own, others = append(own, r.Cells[j]), append(others, other.Cells[k])
		}
	}
	return own, others
}

// found returns for each row of a table whether another one has it, too. With onlyOut, it must be handed out there.
func (r *record) found(in *record, onlyOut bool) []bool {
	own, others := r.commonWith(in)
	has := map[uint64]bool{}
	for i, key := range rowKeys(len(in.Hidden), others...) {
		has[key] = has[key] || !onlyOut || !in.Hidden[i]
	}
	found := make([]bool, len(r.Hidden))
	for i, key := range rowKeys(len(r.Hidden), own...) {
		found[i] = has[key] && len(own) > 1
	}
	return found
}

// A past is what has happened to a row. Of two, the larger one counts.
type past int

const (
	isNew past = iota
	wasHidden
	mayBeOut // it was handed out, or it may be an edited row that was
)

// mark finds the rows of an earlier table in that of now. order is that in which rows are hidden.
func (r *record) mark(pasts []past, now *record, order []int) {
	olds, nows := r.unedited(now)
	hidden, out := map[uint64]int{}, map[uint64]int{}
	for i, key := range rowKeys(len(r.Hidden), olds...) {
		if r.Hidden[i] {
			hidden[key]++
		} else {
			out[key]++
		}
	}
	keys, isWhole := rowKeys(len(order), nows...), len(olds) == len(r.Names)
	left, isAnyMissing := count(keys), false
	for key := range out {
		isAnyMissing = isAnyMissing || left[key] == 0
	}
	for _, i := range order {
		switch key := keys[i]; {
		case hidden[key] > 0 && (isWhole || out[key] == 0): // of rows that are equal in all cells, any will do
			hidden[key]--
			pasts[i] = max(pasts[i], wasHidden)
		case out[key] > 0 || isAnyMissing:
			pasts[i] = mayBeOut
		}
	}
}

// unedited returns the common columns of two tables, but for those that were edited: without such a column, twice as
// many rows are found. The rest must still tell the rows apart. If it does not, there are none.
func (r *record) unedited(now *record) (olds, nows [][]uint32) {
	different := len(count(rowKeys(len(r.Hidden), r.Cells...)))
	countFound := func(olds, nows [][]uint32, mustDiffer bool) (found int) {
		was, is := count(rowKeys(len(r.Hidden), olds...)), count(rowKeys(len(now.Hidden), nows...))
		if mustDiffer && 100*len(was) < 99*different {
			return 0
		}
		for key, rows := range was {
			found += rows * min(1, is[key])
		}
		return found
	}
	without := func(columns [][]uint32, j int) [][]uint32 { return slices.Concat(columns[:j], columns[j+1:]) }
	olds, nows = r.commonWith(now)
	rows := min(len(r.Hidden), len(now.Hidden))
	if 2*countFound(olds, nows, true) > rows {
		return olds, nows
	}
	for j := len(olds) - 1; j >= 0; j-- {
		if 20*countFound(olds[j:j+1], nows[j:j+1], false) < rows { // hardly a value has stayed, as with another format of dates
			olds, nows = without(olds, j), without(nows, j)
		}
	}
	found := countFound(olds, nows, true)
	for j := range olds {
		if countFound(without(olds, j), without(nows, j), true) > 2*found {
			return without(olds, j), without(nows, j)
		}
	}
	if found == 0 {
		return nil, nil
	}
	return olds, nows
}
