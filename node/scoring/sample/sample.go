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

// A choice is the content of savedFile.
type choice struct {
	Secret    string   `json:"secret"`
	TableRows int      `json:"table_rows"`
	Rows      []int    `json:"rows"`  // indexes in the table
	Keys      []uint64 `json:"keys"`  // the hash of each of Rows
	Drawn     int      `json:"drawn"` // includes the rows that have since been edited or deleted
}

// Choose returns the indexes of the sample, in the order in which to send them. keys has a distinct hash for each row of
// the table. After an error the rows are still valid, and saving is retried.
func Choose(folder *state.Folder, keys []uint64) ([]int, error) {
	var saved choice
	text, _ := os.ReadFile(folder.Path(savedFile)) // without the file, the key draws the same rows of the same table
	if json.Unmarshal(text, &saved) != nil {
		saved = choice{}
	}
	next := saved.findIn(keys)
	next.Secret = cmp.Or(saved.Secret, secretOfOtherNodes(folder), newSecret(folder))
	next = next.filledUp(keys)
	newText, _ := json.Marshal(next) // cannot fail for numbers
	if slices.Equal(newText, text) {
		return next.Rows, nil
	}
	return next.Rows, folder.WriteOrRetry(savedFile, newText)
}

// IsChosen reports whether a node has a saved choice, which Choose must then keep up to date.
func IsChosen(folder *state.Folder) bool { return state.Exists(folder.Path(savedFile)) }

// secretOfOtherNodes returns the secret of one of the user's other nodes, or "". A notebook starts a new node for each
// type of model, and all should send the same rows.
func secretOfOtherNodes(folder *state.Folder) string {
	root := filepath.Dir(folder.Path(""))
	nodes, _ := os.ReadDir(root) // after an error, this node has a secret of its own
	for _, node := range nodes {
		var other choice
		text, _ := os.ReadFile(filepath.Join(root, node.Name(), savedFile))
		if json.Unmarshal(text, &other) == nil && other.Secret != "" {
			return other.Secret
		}
	}
	return ""
}

func newSecret(folder *state.Folder) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte("caucus sample "+folder.Key().HashKey())))
}

// findIn returns the chosen rows as they stand in a table that may have been edited, without their Keys.
func (c choice) findIn(keys []uint64) choice {
	rowOf := make(map[uint64]int, len(keys))
	for row, key := range keys {
		rowOf[key] = row
	}
	found := choice{Drawn: c.Drawn}
	for _, key := range c.Keys {
		if row, ok := rowOf[key]; ok {
			found.Rows = append(found.Rows, row)
		}
	}
	isOutside := func(row int) bool { return row < 0 || row >= len(keys) }
	hasOtherColumns := c.TableRows == len(keys) && 2*len(found.Rows) < len(c.Keys)
	switch {
	case hasOtherColumns:
		return choice{Rows: slices.DeleteFunc(c.Rows, isOutside), Drawn: c.Drawn}
	case len(found.Rows) < minKept:
		return choice{}
	}
	return found
}

// filledUp returns c with further rows, until MaxRows have been drawn.
func (c choice) filledUp(keys []uint64) choice {
	random := rand.NewChaCha8(sha256.Sum256([]byte(c.Secret)))
	ranks := make([]uint64, len(keys))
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
	c.TableRows = len(keys)
	c.Keys = table.Pick(keys, c.Rows)
	return c
}
