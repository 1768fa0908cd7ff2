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
	Names  []string   // of the columns
	Cells  [][]uint32 // see sheet.hashes
	Hidden []bool     // for each row
}

// writeRecord writes down that the rows of a table are handed out.
func (t *Table) writeRecord(dir string) error {
	var text bytes.Buffer
	_ = gob.NewEncoder(&text).Encode(t.record) // a buffer takes all
	return write(filepath.Join(dir, t.Digest+recordEnding), text.Bytes())
}

// A past is what has happened to a row. Of two, the larger one counts.
type past int

const (
	unknown past = iota
	wasHidden
	wasHandedOut
)

// pastOf says for each row of a table what the records in a folder know of it. order is that in which rows are hidden.
func pastOf(dir string, now *record, order []int) ([]past, error) {
	pasts := make([]past, len(order))
	files, _ := os.ReadDir(dir) // the first time there is none
	for _, file := range files {
		if filepath.Ext(file.Name()) != recordEnding {
			continue
		}
		var old record
		path := filepath.Join(dir, file.Name())
		text, err := os.ReadFile(path)
		if err = cmp.Or(err, gob.NewDecoder(bytes.NewReader(text)).Decode(&old)); err != nil {
			return nil, fmt.Errorf("cannot read which rows were handed out before: %w. If no member has kept them, delete %s", err, path)
		}
		old.mark(pasts, now, order)
	}
	return pasts, nil
}

// mark finds the rows of an earlier table in that of now. Of equal rows, as many count as hidden as were hidden then.
func (r *record) mark(pasts []past, now *record, order []int) {
	oldKeys, newKeys := r.keysWith(now)
	if oldKeys == nil {
		return
	}
	all, hidden := count(oldKeys), map[uint64]int{}
	for i, key := range oldKeys {
		if r.Hidden[i] {
			hidden[key]++
			all[key]--
		}
	}
	for _, i := range order {
		switch key := newKeys[i]; {
		case hidden[key] > 0:
			hidden[key]--
			pasts[i] = max(pasts[i], wasHidden)
		case all[key] > 0:
			pasts[i] = wasHandedOut
		}
	}
}

// keysWith returns keys for the rows of both tables, from the columns that nobody has edited since. It begins with the
// column that tells rows apart best, and adds each one with which most rows are still found. Tables with few columns in
// common have nothing to do with each other, and get nil.
func (r *record) keysWith(now *record) (oldKeys, newKeys []uint64) {
	type pair struct {
		old, now []uint32
		values   int
	}
	var common []pair
	for j, name := range r.Names {
		if k := ml.FindName(now.Names, name); k >= 0 {
			common = append(common, pair{r.Cells[j], now.Cells[k], len(count(rowKeys(len(r.Hidden), r.Cells[j])))})
		}
	}
	if 2*len(common) < min(len(r.Names), len(now.Names)) {
		return nil, nil
	}
	slices.SortStableFunc(common, func(a, b pair) int { return b.values - a.values })
	var olds, nows [][]uint32
	least := 1 + min(len(r.Hidden), len(now.Hidden))/5 // many rows may have been deleted, or added
	for _, column := range common {
		a, b := rowKeys(len(r.Hidden), append(olds, column.old)...), rowKeys(len(now.Hidden), append(nows, column.now)...)
		found, left := 0, count(b)
		for _, key := range a {
			if left[key]--; left[key] >= 0 {
				found++
			}
		}
		if found >= least {
			olds, nows, oldKeys, newKeys = append(olds, column.old), append(nows, column.now), a, b
			least = max(least, found*9/10)
		}
	}
	return oldKeys, newKeys
}
