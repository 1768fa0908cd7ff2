// Package sample chooses the training rows whose features teammates may see (--send-rows), and counts them.
//
// A user has one append-only list for each target, of the rows that have left. A row may go if it is listed, or while
// the budget has room. Nothing here tells one table from another: an edit that changes the hashes of rows lets too few
// go, and never too many. Only [Budget.Renew] makes more room.
//
// A secret key chooses and orders new rows. A row's hash must not: it includes the target, so a teammate could try each
// class until the row fits its place.
package sample

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"caucus/cluster/state"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
)

const (
	// MaxRows is the size of a budget, and of a whole sample.
	MaxRows = 1000

	// A sample is too small to score on if it has fewer than minRows, and less than half of its table.
	minRows = 100
)

// Keys has two distinct hashes for each row. Either recognises it after an edit of its table.
type Keys struct {
	Cells    []uint64 `json:"keys"`         // of the row in the file; these outlast a new choice of features
	Features []uint64 `json:"feature_keys"` // of its features and target; these outlast new row numbers
}

// KeysOf returns the keys of a table's rows.
func KeysOf(t *dataset.Dataset) Keys { return Keys{Cells: t.Keys(), Features: t.FeatureKeys()} }

// A SpentError says that too few rows of a table are listed, and that the budget has no room for enough others.
type SpentError struct {
	Total int // the rows that have left, under all budgets for the target
}

func (e SpentError) Error() string {
	return fmt.Sprintf("up to %s have left so far for this target, and this table has too few of those rows", ml.CountRows(e.Total))
}

// A CutError says that the budget allows a sample, but under three quarters of a whole one.
type CutError struct {
	SpentError
	Rows int // in that sample
}

func (e CutError) Unwrap() error { return e.SpentError }

// A Budget limits the rows that leave a user's nodes for one target.
type Budget struct {
	Folder *state.Folder // of any of these nodes
	Target string
}

// Take returns the indexes of a table's sample, in the order in which to send them. It saves them first, and returns
// none with any error.
func (b Budget) Take(keys Keys) (rows []int, _ error) {
	err := update(b.Folder, func(r *record) (err error) {
		rows, err = r.draw(b.Target, keys)
		return err
	})
	if err != nil {
		return nil, err
	}
	return rows, nil
}

// Check returns the error that Take would, unless that concerns writing, or else a CutError. It saves nothing.
func (b Budget) Check(keys Keys) error {
	r, err := read(b.Folder)
	if err != nil {
		return err
	}
	spent := SpentError{Total: r.total(b.Target)}
	rows, err := r.draw(b.Target, keys)
	if err == nil && 4*len(rows) < 3*min(len(keys.Cells), MaxRows) {
		return CutError{SpentError: spent, Rows: len(rows)}
	}
	return err
}

// Renew opens a new budget in place of the current one. Call it only with the user's consent.
func (b Budget) Renew() error {
	return update(b.Folder, func(r *record) error {
		r.listOf(b.Target).Limit = r.total(b.Target) + MaxRows
		return nil
	})
}

// draw returns the table's listed rows, and then as many others as the budget allows, which it lists.
func (r *record) draw(target string, keys Keys) ([]int, error) {
	l := r.listOf(target)
	rows := r.find(keys)
	rows = rows[:min(len(rows), MaxRows)]
	isChosen := rowmatch.Count(rows)
	total := r.total(target)
	size := min(MaxRows, len(rows)+l.Limit-total)
	for _, row := range r.shuffle(len(keys.Cells)) {
		if len(rows) >= size {
			break
		}
		if isChosen[row] == 0 {
			rows = append(rows, row)
			l.add(keys, row)
			l.Drawn++
		}
	}
	if len(rows) < minRows && 2*len(rows) < len(keys.Cells) {
		return nil, SpentError{Total: total}
	}
	return rows, nil
}

// find returns the rows of a table that have left, for any target. Each entry of a list admits at most one.
func (r *record) find(keys Keys) (rows []int) {
	byCells := indexOf(keys.Cells)
	byFeatures := indexOf(keys.Features)
	isFound := map[int]bool{}
	for _, target := range slices.Sorted(maps.Keys(r.Lists)) {
		l := r.Lists[target]
		for i, key := range l.Cells {
			row, ok := byCells[key]
			if !ok {
				row, ok = byFeatures[l.Features[i]]
			}
			if ok && !isFound[row] {
				isFound[row] = true
				rows = append(rows, row)
			}
		}
	}
	return rows
}

func indexOf(keys []uint64) map[uint64]int {
	index := make(map[uint64]int, len(keys))
	for i, key := range keys {
		index[key] = i
	}
	return index
}

// shuffle returns the indexes of a table in a secret order. It depends only on positions, so after a change of columns
// a new budget mostly draws the rows that have left already.
func (r *record) shuffle(rows int) []int {
	random := rand.NewChaCha8(sha256.Sum256([]byte(r.Secret)))
	ranks := make([]uint64, rows)
	for row := range ranks {
		ranks[row] = random.Uint64()
	}
	return rowmatch.Order(ranks)
}
