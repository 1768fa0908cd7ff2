// Package sample chooses the training rows whose features teammates may see (--send-rows).
//
// A secret key chooses and orders them. A row's hash must not: it includes the target, so a teammate could try each
// class until the row fits its place. The choice is saved, so that sorting the table, adding rows or dropping a column
// lets no more than [MaxRows] leave.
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
	savedFile = "sample.json" // in the state directory; since format 11
	minKept   = 20            // a table with fewer of the chosen rows is another table
)

// Keys has two distinct hashes for each row, by which it is recognised after an edit of its table.
type Keys struct {
	Cells    []uint64 `json:"keys"`         // of the row in the file; these outlast a new choice of features
	Features []uint64 `json:"feature_keys"` // of its features and target; these outlast new row numbers
}

// A choice is the content of savedFile.
type choice struct {
	Secret    string `json:"secret"`
	TableRows int    `json:"table_rows"`
	Rows      []int  `json:"rows"` // indexes in the table
	Keys             // of each of Rows
	Drawn     int    `json:"drawn"` // includes the rows that have since been edited or deleted
}

// Choose returns the indexes of the sample, in the order in which to send them. It returns none if it cannot save them,
// since the next start could then choose others.
func Choose(folder *state.Folder, keys Keys) ([]int, error) {
	saved, text := read(folder.Path(savedFile))
	next := saved.findIn(keys)
	secret := saved.Secret
	// A notebook starts a new node for each type of model, and all should send the same rows.
	for _, other := range choicesOfAllNodes(folder) {
		secret = cmp.Or(secret, other.Secret)
		found := other.findIn(keys)
		if found.Drawn > next.Drawn && hasHalf(found.Rows, found.Drawn) {
			next = found
		}
	}
	next.Secret = cmp.Or(secret, newSecret(folder))
	next = next.filledUp(keys)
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

// read returns a saved choice with its text. A missing or damaged file gives an empty choice: the key then draws the same
// rows of the same table.
func read(path string) (c choice, text []byte) {
	text, _ = os.ReadFile(path)
	if json.Unmarshal(text, &c) != nil {
		return choice{}, nil
	}
	return c, text
}

// choicesOfAllNodes returns the saved choice of each node of this user.
func choicesOfAllNodes(folder *state.Folder) (all []choice) {
	root := filepath.Dir(folder.Path(""))
	nodes, _ := os.ReadDir(root) // after an error, this node chooses alone
	for _, node := range nodes {
		if c, _ := read(filepath.Join(root, node.Name(), savedFile)); c.Secret != "" {
			all = append(all, c)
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
		return choice{Rows: slices.DeleteFunc(c.Rows, isOutside), Drawn: c.Drawn}
	case len(rows) < minKept:
		return choice{}
	}
	return choice{Rows: rows, Drawn: c.Drawn}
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
func (c choice) filledUp(keys Keys) choice {
	random := rand.NewChaCha8(sha256.Sum256([]byte(c.Secret)))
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
