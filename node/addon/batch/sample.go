package batch

import (
	"bufio"
	"bytes"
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
	"caucus/ml/picture"
	"caucus/ml/table"
)

// An excerpt describes the first rows of a file.
type excerpt struct {
	names     []string
	values    [][]string // the different ones in each column
	hashes    []uint64   // of all cells of each column
	rows      int
	separator rune
}

// A sample is a file that shows how answers should look, such as the sample submission of a contest.
// This file says what its columns hold, like.go what they get, and like_check.go whether the result fits.
type sample struct {
	Screen
	excerpt
	file string

	// The question.
	card          ml.Card
	labels        []string       // none if the team predicts a number
	probabilities bool           // were asked for
	asked         *excerpt       // of the asked file; nil for a folder
	folder        []picture.File // if a folder is asked

	plan    plan
	written written
}

const (
	sampleRows = 10_000 // are looked at. The rest looks the same
	mostValues = 100    // are kept of a column
)

func readSample(path string) (*sample, error) {
	e, err := openExcerpt(path, table.Layout{})
	if err != nil {
		return nil, err
	}
	return &sample{file: path, excerpt: *e}, nil
}

func openExcerpt(path string, layout table.Layout) (*excerpt, error) {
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

// peekExcerpt describes a file that can be read only once. The reader that it returns still has all rows.
// The excerpt is nil if the beginning alone cannot be read.
func peekExcerpt(pipe io.Reader, layout table.Layout) (*excerpt, io.Reader) {
	buffered := bufio.NewReaderSize(pipe, 1<<20)
	start, err := buffered.Peek(buffered.Size())
	if isCut := err == nil; isCut {
		start = start[:bytes.LastIndexByte(start, '\n')+1]
	}
	e, _ := readExcerpt(bytes.NewReader(start), layout) // reading it whole says what is wrong
	return e, buffered
}

func readExcerpt(file io.Reader, layout table.Layout) (*excerpt, error) {
	rows, err := table.Open(file, layout)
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
		if len(e.values[i]) < mostValues && !slices.Contains(e.values[i], cell) {
			e.values[i] = append(e.values[i], strings.Clone(cell))
		}
	}
}

// isUnique reports whether no two rows have the same value in a column, as far as the excerpt tells.
func (e *excerpt) isUnique(column int) bool {
	return len(e.values[column]) >= min(e.rows, mostValues)
}

// countsFrom returns the first number of a column that goes up by one from each row to the next.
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

// onlyValue returns the value that all rows of the asked file have in a column of the sample.
func (s *sample) onlyValue(column int) (value string, ok bool) {
	if s.asked == nil {
		return "", false
	}
	i := ml.FindName(s.asked.names, s.names[column])
	if i < 0 || len(s.asked.values[i]) != 1 {
		return "", false
	}
	return s.asked.values[i][0], true
}

// isFiller reports whether a column has answers in the sample, and tells nothing in the asked file: it is empty there,
// or the same in all rows.
func (s *sample) isFiller(column int) bool {
	value, ok := s.onlyValue(column)
	return ok && s.hasAnswers(column) && (s.asked.rows > 1 || table.IsMissing(value) || s.isPlaceholder(column))
}

// isPlaceholder reports whether a column has answers in the sample, and in the asked file only one value, which the
// sample lacks. So a copy of the column would not look like the sample.
func (s *sample) isPlaceholder(column int) bool {
	value, ok := s.onlyValue(column)
	isSame := func(cell string) bool { return ml.Parse(cell).String() == ml.Parse(value).String() }
	return ok && s.hasAnswers(column) && !slices.ContainsFunc(s.values[column], isSame)
}

// isRepeated reports whether a column of the sample has the values of the asked file, so that a copy looks like it.
func (s *sample) isRepeated(column int) bool {
	if s.asked == nil {
		return false
	}
	i := ml.FindName(s.asked.names, s.names[column])
	return i >= 0 && s.hashes[column] == s.asked.hashes[i]
}

// isFeature reports whether the model predicts from a column of the sample.
func (s *sample) isFeature(column int) bool { return s.card.Find(s.names[column]) >= 0 }

var predictionName = regexp.MustCompile(`^y?preds?$|predict|forecast`)

// isNamedPrediction reports whether the name and the values of a column say that it is for the answers.
func (s *sample) isNamedPrediction(column int) bool {
	return predictionName.MatchString(ml.ColumnKey(s.names[column])) && s.hasAnswers(column) && !s.isFeature(column)
}

// isID reports whether a column names the rows of the sample: its name says so, it counts them, or it has no answers.
// A column with one value is a placeholder, whatever its name.
func (s *sample) isID(column int) bool {
	const leastRows = 5 // fewer may be made-up answers that count by chance
	name, varies := s.names[column], s.rows < 2 || len(s.values[column]) > 1
	_, counts := s.countsFrom(column)
	switch {
	case name == "" || s.pictureNamer(column) != nil:
		return true
	case !varies || s.isNamedPrediction(column) || s.isFiller(column):
		return false
	}
	hasLabels := len(s.labels) > 0 && s.hasAnswers(column) && !counts // as in class_id
	return dataset.IDName.MatchString(name) && s.isUnique(column) && !hasLabels || counts && s.rows >= leastRows || !s.hasAnswers(column)
}

// hasAnswers reports whether half of the values of a column could be answers, or stand in for them.
func (s *sample) hasAnswers(column int) bool {
	answers := 0
	for _, value := range s.values[column] {
		x, err := parseNumber(value)
		if err != nil {
			x, err = parseNumber(table.Form{}.Read(value).String()) // such as $1,200
		}
		if table.IsMissing(value) || err == nil && (len(s.labels) == 0 || 0 <= x && x <= 1) || ml.MatchLabel(s.labels, value) >= 0 {
			answers++
		}
	}
	return 2*answers >= len(s.values[column])
}

// pictureNamer returns how a column names the pictures of the folder, with or without their ending, or nil.
func (s *sample) pictureNamer(column int) func(path string) string {
	stem := func(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }
	for _, nameOf := range []func(string) string{filepath.Base, stem} {
		if slices.ContainsFunc(s.folder, func(f picture.File) bool { return slices.Contains(s.values[column], nameOf(f.Path)) }) {
			return nameOf
		}
	}
	return nil
}

func parseNumber(cell string) (float64, error) {
	return strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64)
}

// isFraction reports whether a cell is a number with a decimal point or comma.
func isFraction(cell string) bool {
	_, err := parseNumber(cell)
	return err == nil && strings.ContainsAny(cell, ".,")
}
