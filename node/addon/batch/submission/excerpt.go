package submission

import (
	"io"
	"slices"
	"strconv"
	"strings"

	"caucus/ml/table"
	"caucus/ml/tablefile"
)

const (
	sampleRows = 10_000 // rows read for an excerpt; the rest are assumed to be similar
	maxValues  = 100    // distinct values stored per column
)

// An excerpt summarizes the first rows of a table.
type excerpt struct {
	names     []string
	values    [][]string // the distinct values of each column, up to maxValues
	hashes    []uint64   // for each column, a hash of all its cells
	rows      int
	separator rune
}

func readExcerpt(file io.Reader, layout tablefile.Layout) (*excerpt, error) {
	rows, err := tablefile.Open(file, layout)
	if err != nil {
		return nil, err
	}
	e := newExcerpt(rows.Header(), rows.Separator())
	for cells, err := range rows.All() {
		if err != nil {
			return nil, err
		}
		e.add(cells)
		if e.rows == sampleRows {
			break
		}
	}
	return e, nil
}

func newExcerpt(names []string, separator rune) *excerpt {
	return &excerpt{
		names:     names,
		values:    make([][]string, len(names)),
		hashes:    make([]uint64, len(names)),
		separator: separator,
	}
}

func (e *excerpt) add(row []string) {
	e.rows++
	for i, cell := range row {
		e.hashes[i] = table.Hash(e.hashes[i], cell)
		if len(e.values[i]) < maxValues && !slices.Contains(e.values[i], cell) {
			e.values[i] = append(e.values[i], strings.Clone(cell))
		}
	}
}

// isUnique reports whether no two rows have the same value in a column, as far as the excerpt tells.
func (e *excerpt) isUnique(column int) bool {
	return len(e.values[column]) >= min(e.rows, maxValues)
}

// countsFrom reports whether a column holds consecutive integers, and returns the first.
func (e *excerpt) countsFrom(column int) (first int, ok bool) {
	if e.rows < 2 || !e.isUnique(column) {
		return 0, false
	}
	first, _ = strconv.Atoi(e.values[column][0])
	for i, value := range e.values[column] {
		if value != strconv.Itoa(first+i) {
			return 0, false
		}
	}
	return first, true
}
