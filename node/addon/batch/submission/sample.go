// Package submission writes predictions in the format of a competition's sample submission (--like).
//
// A [Sample] compares its columns with those of the input and the model, to tell the IDs from the predictions. A
// [Writer] fills these columns from the rows of a node's replies, and checks the finished output against the sample.
package submission

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/images"
	"caucus/ml/table"
	"caucus/ml/tablefile"
)

// A Sample is a sample submission, and what is known of the model and the input that must fill it.
type Sample struct {
	excerpt
	file string

	card   ml.Card
	labels []string      // empty if the team predicts a number
	input  *excerpt      // first rows of the input file; nil for a folder
	folder []images.File // the input images, if the input is a folder
}

// ReadSample reads the first rows of the sample submission at path.
func ReadSample(path string) (*Sample, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	e, err := readExcerpt(file, tablefile.Layout{})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return &Sample{file: path, excerpt: *e}, nil
}

// Names returns the names of the sample's columns.
func (s *Sample) Names() []string { return s.names }

// Separator returns the sample's cell separator.
func (s *Sample) Separator() rune { return s.separator }

// SetModel tells the sample what the team predicts. ownTarget is another name for the target, or "".
func (s *Sample) SetModel(card ml.Card, ownTarget string) {
	s.card = card
	if ownTarget != "" && ml.FindName(s.names, ownTarget) >= 0 {
		s.card.Target = ownTarget
	}
}

// SetImages tells the sample that the input is a folder with these images.
func (s *Sample) SetImages(files []images.File) { s.folder = files }

// ReadInput reads the first rows of the input table. It ignores an error, which reading all rows then reports.
func (s *Sample) ReadInput(file io.Reader, layout tablefile.Layout) {
	s.input, _ = readExcerpt(file, layout)
}

// InputColumn returns the index of a column in the table that ReadInput has read, or -1.
func (s *Sample) InputColumn(name string) int {
	if s.input == nil {
		return -1
	}
	return ml.FindName(s.input.names, name)
}

// HidesOrder reports whether a submission copies no column that varies in the input table, so that nothing shows the
// order of its rows. header has the input's column names.
func (s *Sample) HidesOrder(header []string) bool {
	varies := func(k int) bool { return k >= 0 && len(s.input.values[k]) > 1 }
	return s.input != nil && !slices.ContainsFunc(s.roles(header).copied, varies)
}

// constantInInput finds a column of the sample submission in the input file, and returns its value there if it is
// constant.
func (s *Sample) constantInInput(column int) (value string, ok bool) {
	i := s.InputColumn(s.names[column])
	if i < 0 || len(s.input.values[i]) != 1 {
		return "", false
	}
	return s.input.values[i][0], true
}

// isFiller reports whether a column of the sample submission seems meant for predictions, although the input file has
// it too. For example, Survived is empty or constant in the input, and has 0s and 1s in the sample.
func (s *Sample) isFiller(column int) bool {
	value, ok := s.constantInInput(column)
	return ok && s.hasAnswers(column) && (s.input.rows > 1 || table.IsMissing(value) || s.isPlaceholder(column))
}

// isPlaceholder is a stricter isFiller: the input's constant must also be absent from the sample submission's column,
// such as -1 where the sample has 0 and 1. Copying that column from the input would be wrong.
func (s *Sample) isPlaceholder(column int) bool {
	value, ok := s.constantInInput(column)
	isSame := func(cell string) bool { return ml.Parse(cell).String() == ml.Parse(value).String() }
	return ok && s.hasAnswers(column) && !slices.ContainsFunc(s.values[column], isSame)
}

// equalsInput reports whether a column has the same cells in the sample submission and in the input file.
func (s *Sample) equalsInput(column int) bool {
	i := s.InputColumn(s.names[column])
	return i >= 0 && s.hashes[column] == s.input.hashes[i]
}

// isFeature reports whether a column of the sample submission is one of the model's features.
func (s *Sample) isFeature(column int) bool { return s.card.Find(s.names[column]) >= 0 }

var predictionName = regexp.MustCompile(`^y?preds?$|predict|forecast`)

// isNamedPrediction reports whether both the name and the values of a sample column suggest that it holds predictions.
func (s *Sample) isNamedPrediction(column int) bool {
	return predictionName.MatchString(ml.ColumnKey(s.names[column])) && s.hasAnswers(column) && !s.isFeature(column)
}

// isID reports whether a column of the sample submission identifies the rows: it is named like an ID, holds consecutive
// integers, or cannot hold predictions. A constant column is not an ID, whatever its name.
func (s *Sample) isID(column int) bool {
	const minRows = 5 // in a shorter sample, dummy predictions such as 0, 1, 2 may look like row numbers
	name := s.names[column]
	varies := s.rows < 2 || len(s.values[column]) > 1
	_, counts := s.countsFrom(column)
	switch {
	case name == "" || s.imageNamer(column) != nil:
		return true
	case !varies || s.isNamedPrediction(column) || s.isFiller(column):
		return false
	}
	hasLabels := len(s.labels) > 0 && s.hasAnswers(column) && !counts // a column such as class_id holds labels, not IDs
	isNamedID := dataset.IsIDName(name) && s.isUnique(column) && !hasLabels
	isRowNumber := counts && s.rows >= minRows
	return isNamedID || isRowNumber || !s.hasAnswers(column)
}

// hasAnswers reports whether a column of the sample submission could hold predictions: at least half of its distinct
// values are labels, probabilities (any number in regression) or missing.
func (s *Sample) hasAnswers(column int) bool {
	answers := 0
	for _, value := range s.values[column] {
		x, err := table.ParseDecimal(value)
		if err != nil {
			x, err = table.ParseDecimal(table.Form{}.Read(value).String()) // try formatted numbers such as $1,200
		}
		isProbability := 0 <= x && x <= 1
		isNumericAnswer := err == nil && (len(s.labels) == 0 || isProbability)
		if table.IsMissing(value) || isNumericAnswer || ml.MatchLabel(s.labels, value) >= 0 {
			answers++
		}
	}
	return 2*answers >= len(s.values[column])
}

// imageNamer returns a function that names images as a column of the sample submission does: test/7.jpg becomes 7.jpg
// or 7. It returns nil if the column names no input image.
func (s *Sample) imageNamer(column int) func(path string) string {
	stem := func(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }
	for _, nameOf := range []func(string) string{filepath.Base, stem} {
		isNamed := func(f images.File) bool { return slices.Contains(s.values[column], nameOf(f.Path)) }
		if slices.ContainsFunc(s.folder, isNamed) {
			return nameOf
		}
	}
	return nil
}

// isFraction reports whether a cell is a number with a decimal point or comma, or one between 0 and 1 such as 5E-01.
func isFraction(cell string) bool {
	x, err := table.ParseDecimal(cell)
	return err == nil && (strings.ContainsAny(cell, ".,") || 0 < x && x < 1)
}
