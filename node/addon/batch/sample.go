package batch

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/images"
	"caucus/ml/table"
	"caucus/ml/tablefile"
)

// An excerpt summarizes the first rows of a table.
type excerpt struct {
	names     []string
	values    [][]string // the distinct values of each column, up to maxValues
	hashes    []uint64   // for each column, a hash of all its cells
	rows      int
	separator rune
}

// A sample is a competition's sample submission (--like), whose format the output must follow. This file classifies its
// columns, like_columns.go and like.go decide how to fill them, and like_check.go validates the result.
type sample struct {
	Screen
	excerpt
	file string

	// These fields describe the model and the input.
	card          ml.Card
	labels        []string      // empty if the team predicts a number
	probabilities bool          // the user passed --probabilities
	input         *excerpt      // first rows of the input file; nil for a folder
	folder        []images.File // the input images, if the input is a folder

	savedAnswer int // index of the prediction in a resumed output, or -1

	plan    plan
	written outputStats
}

const (
	sampleRows = 10_000 // rows read for an excerpt; the rest are assumed to be similar
	maxValues  = 100    // distinct values stored per column
)

func readSample(path string) (*sample, error) {
	e, err := openExcerpt(path, tablefile.Layout{})
	if err != nil {
		return nil, err
	}
	return &sample{file: path, excerpt: *e}, nil
}

func openExcerpt(path string, layout tablefile.Layout) (*excerpt, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	e, err := readExcerpt(file, layout)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return e, nil
}

func readExcerpt(file io.Reader, layout tablefile.Layout) (*excerpt, error) {
	rows, err := tablefile.Open(file, layout)
	if err != nil {
		return nil, err
	}
	e := newExcerpt(rows.Header(), rows.Separator())
	for e.rows < sampleRows {
		cells, err := rows.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, err
		}
		e.add(cells)
	}
	return e, nil
}

func newExcerpt(names []string, separator rune) *excerpt {
	return &excerpt{names: names, values: make([][]string, len(names)), hashes: make([]uint64, len(names)), separator: separator}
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

// constantInInput finds a column of the sample submission in the input file, and returns its value there if it is constant.
func (s *sample) constantInInput(column int) (value string, ok bool) {
	if s.input == nil {
		return "", false
	}
	i := ml.FindName(s.input.names, s.names[column])
	if i < 0 || len(s.input.values[i]) != 1 {
		return "", false
	}
	return s.input.values[i][0], true
}

// isFiller reports whether a column of the sample submission seems meant for predictions, although the input file has it too.
// For example, Survived is empty or constant in the input, and has 0s and 1s in the sample.
func (s *sample) isFiller(column int) bool {
	value, ok := s.constantInInput(column)
	return ok && s.hasAnswers(column) && (s.input.rows > 1 || table.IsMissing(value) || s.isPlaceholder(column))
}

// isPlaceholder is a stricter isFiller: the input's constant must also be absent from the sample submission's column, such
// as -1 where the sample has 0 and 1. Copying that column from the input would be wrong.
func (s *sample) isPlaceholder(column int) bool {
	value, ok := s.constantInInput(column)
	isSame := func(cell string) bool { return ml.Parse(cell).String() == ml.Parse(value).String() }
	return ok && s.hasAnswers(column) && !slices.ContainsFunc(s.values[column], isSame)
}

// equalsInput reports whether a column has the same cells in the sample submission and in the input file.
func (s *sample) equalsInput(column int) bool {
	if s.input == nil {
		return false
	}
	i := ml.FindName(s.input.names, s.names[column])
	return i >= 0 && s.hashes[column] == s.input.hashes[i]
}

// isFeature reports whether a column of the sample submission is one of the model's features.
func (s *sample) isFeature(column int) bool { return s.card.Find(s.names[column]) >= 0 }

var predictionName = regexp.MustCompile(`^y?preds?$|predict|forecast`)

// isNamedPrediction reports whether both the name and the values of a sample column suggest that it holds predictions.
func (s *sample) isNamedPrediction(column int) bool {
	return predictionName.MatchString(ml.ColumnKey(s.names[column])) && s.hasAnswers(column) && !s.isFeature(column)
}

// isID reports whether a column of the sample submission identifies the rows: it is named like an ID, holds consecutive
// integers, or cannot hold predictions. A constant column is not an ID, whatever its name.
func (s *sample) isID(column int) bool {
	const minRows = 5 // in a shorter sample, dummy predictions such as 0, 1, 2 may look like row numbers
	name, varies := s.names[column], s.rows < 2 || len(s.values[column]) > 1
	_, counts := s.countsFrom(column)
	switch {
	case name == "" || s.imageNamer(column) != nil:
		return true
	case !varies || s.isNamedPrediction(column) || s.isFiller(column):
		return false
	}
	hasLabels := len(s.labels) > 0 && s.hasAnswers(column) && !counts // a column such as class_id holds labels, not IDs
	return dataset.IsIDName(name) && s.isUnique(column) && !hasLabels || counts && s.rows >= minRows || !s.hasAnswers(column)
}

// hasAnswers reports whether a column of the sample submission could hold predictions: at least half of its distinct values
// are labels, probabilities (any number in regression) or missing.
func (s *sample) hasAnswers(column int) bool {
	answers := 0
	for _, value := range s.values[column] {
		x, err := parseNumber(value)
		if err != nil {
			x, err = parseNumber(table.Form{}.Read(value).String()) // try formatted numbers such as $1,200
		}
		if table.IsMissing(value) || err == nil && (len(s.labels) == 0 || 0 <= x && x <= 1) || ml.MatchLabel(s.labels, value) >= 0 {
			answers++
		}
	}
	return 2*answers >= len(s.values[column])
}

// imageNamer returns a function that names images as a column of the sample submission does: test/7.jpg becomes 7.jpg
// or 7. It returns nil if the column names no input image.
func (s *sample) imageNamer(column int) func(path string) string {
	stem := func(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }
	for _, nameOf := range []func(string) string{filepath.Base, stem} {
		if slices.ContainsFunc(s.folder, func(f images.File) bool { return slices.Contains(s.values[column], nameOf(f.Path)) }) {
			return nameOf
		}
	}
	return nil
}

func parseNumber(cell string) (float64, error) {
	return strconv.ParseFloat(strings.Replace(strings.TrimSpace(cell), ",", ".", 1), 64)
}

// isFraction reports whether a cell is a number with a decimal point or comma, or one between 0 and 1 such as 5E-01.
func isFraction(cell string) bool {
	x, err := parseNumber(cell)
	return err == nil && (strings.ContainsAny(cell, ".,") || 0 < x && x < 1)
}
