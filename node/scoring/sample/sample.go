// Package sample chooses the training rows whose features teammates may see (--send-rows).
//
// A secret key chooses and orders them. A row's hash must not: it includes the target, so a teammate could try each
// class until the row fits its place. The choice is saved, so that sorting the table, adding rows or dropping a column
// lets no more than [MaxRows] leave. If the columns and the order or number of rows change at once, the sample is new.
package sample

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"

	"caucus/cluster/state"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// MaxRows is the most rows of one table that are ever chosen.
const MaxRows = 1000

const (
	savedFile  = "sample.json" // in the state directory
	minKept    = 20            // a table with fewer of the chosen rows is another table
	maxEarlier = 4             // a node remembers the choices for so many earlier tables
)

// Keys has two distinct hashes for each row, by which it is recognised after an edit of its table.
type Keys struct {
	Cells    []uint64 `json:"keys"`         // of the row in the file; these outlast a new choice of features
	Features []uint64 `json:"feature_keys"` // of its features and target; these outlast new row numbers
}

// A choice is the sample of one table.
type choice struct {
	TableRows int   `json:"table_rows"`
	Rows      []int `json:"rows"` // indexes in the table
	Keys            // of each of Rows
	Drawn     int   `json:"drawn"` // includes the rows that have since been edited or deleted

	isByKeys bool // findIn has recognised Rows by their keys, and not only by the size of the table
}

// A record is the content of savedFile.
type record struct {
	Secret string `json:"secret"`
	choice
	Earlier []choice `json:"earlier,omitempty"` // for the tables before, the newest first
}

// Choose returns the indexes of the sample, in the order in which to send them. It returns none if it cannot save them,
// since the next start could then choose others.
func Choose(folder *state.Folder, keys Keys) ([]int, error) {
	saved, text := read(folder.Path(savedFile))
	next := saved
	next.choice = saved.findIn(keys)
	isSameTable := next.Drawn > 0
	// A notebook starts a new node for each type of model, and all should send the same rows.
	for _, node := range recordsOfAllNodes(folder) {
		next.Secret = cmp.Or(next.Secret, node.Secret)
		for _, other := range append([]choice{node.choice}, node.Earlier...) {
			if found := other.findIn(keys); found.isBetterThan(next.choice) {
				next.choice = found
				isSameTable = false
			}
		}
	}
	if !isSameTable && saved.Drawn > 0 {
		next.Earlier = append([]choice{saved.choice}, saved.Earlier[:min(len(saved.Earlier), maxEarlier-1)]...)
	}
	next.Secret = cmp.Or(next.Secret, newSecret(folder))
	next.choice = next.filledUp(keys, next.Secret)
	newText, _ := json.Marshal(next) // cannot fail for numbers
	if slices.Equal(newText, text) {
		return next.Rows, nil
	}
	if err := folder.WriteOrRetry(savedFile, newText); err != nil {
		return nil, err
	}
	return next.Rows, nil
}

// IsChosen reports whether a node has a saved choice, which Choose must then keep up to date.
func IsChosen(folder *state.Folder) bool { return state.Exists(folder.Path(savedFile)) }

// read returns a record with its text. A missing or damaged file gives an empty one: the key then draws the same rows of
// the same table.
func read(path string) (r record, text []byte) {
	text, _ = os.ReadFile(path)
	if json.Unmarshal(text, &r) != nil {
		return record{}, nil
	}
	return r, text
}

// recordsOfAllNodes returns the record of each node of this user, including this one.
func recordsOfAllNodes(folder *state.Folder) (all []record) {
	root := filepath.Dir(folder.Path(""))
	nodes, _ := os.ReadDir(root) // after an error, this node chooses alone
	for _, node := range nodes {
		if r, _ := read(filepath.Join(root, node.Name(), savedFile)); r.Secret != "" {
			all = append(all, r)
		}
	}
	return all
}

func newSecret(folder *state.Folder) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte("caucus sample "+folder.Key().HashKey())))
}

// findIn returns the chosen rows as they stand in a table that may have been edited, without their Keys.
func (c choice) findIn(keys Keys) choice {
	rows := indexesOf(c.Cells, keys.Cells)
	renumbered := indexesOf(c.Features, keys.Features)
	if len(renumbered) > len(rows) && hasHalf(renumbered, len(c.Rows)) {
		rows = renumbered
	}
	isOutside := func(row int) bool { return row < 0 || row >= len(keys.Cells) }
	hasOtherColumns := c.TableRows == len(keys.Cells) && !hasHalf(rows, len(c.Rows))
	switch {
	case hasOtherColumns:
		return choice{Rows: slices.DeleteFunc(slices.Clone(c.Rows), isOutside), Drawn: c.Drawn}
	case len(rows) < minKept:
		return choice{}
	}
	return choice{Rows: rows, Drawn: c.Drawn, isByKeys: true}
}

// isBetterThan compares two results of findIn. c counts only if most of its rows are in the table.
func (c choice) isBetterThan(other choice) bool {
	switch {
	case c.Drawn == 0 || !hasHalf(c.Rows, c.Drawn):
		return false
	case other.Drawn > 0 && c.isByKeys != other.isByKeys:
		return c.isByKeys
	}
	return c.Drawn > other.Drawn
}

func hasHalf(rows []int, of int) bool { return 2*len(rows) >= of }

// indexesOf returns the index in keys of each wanted key that is there.
func indexesOf(wanted, keys []uint64) (rows []int) {
	rowOf := make(map[uint64]int, len(keys))
	for row, key := range keys {
		rowOf[key] = row
	}
	for _, key := range wanted {
		if row, ok := rowOf[key]; ok {
			rows = append(rows, row)
		}
	}
	return rows
}

// filledUp returns c with further rows, until MaxRows have been drawn.
func (c choice) filledUp(keys Keys, secret string) choice {
	random := rand.NewChaCha8(sha256.Sum256([]byte(secret)))
	ranks := make([]uint64, len(keys.Cells))
	for row := range ranks {
		ranks[row] = random.Uint64()
	}
	isChosen := rowmatch.Count(c.Rows)
	for _, row := range rowmatch.Order(ranks) {
		if c.Drawn < MaxRows && isChosen[row] == 0 {
			c.Rows = append(c.Rows, row)
			c.Drawn++
		}
	}
	c.TableRows = len(keys.Cells)
	c.Keys = Keys{Cells: table.Pick(keys.Cells, c.Rows), Features: table.Pick(keys.Features, c.Rows)}
	return c
}
