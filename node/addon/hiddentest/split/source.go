package split

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/tablefile"
)

// A Source is the data that a hidden test is made from: its owner's table, and the separate test file if there is one.
type Source struct {
	path  string
	whole *dataset.Dataset
	all   *textTable // the same rows as s.whole, as text and with every column of the file
	cells *record    // the hashes of the cells in s.all

	absPath, sheetName string

	file    *textTable
	content string // a digest of file

	testPath string
	test     *textTable // the test file; if nil, the test is drawn from the table
}

// ReadSource rereads the file at path, to get the columns that the parsed dataset, whole, left out. testPath may be empty.
func ReadSource(path, sheetName string, whole *dataset.Dataset, testPath string) (*Source, error) {
	if whole.InFile == nil {
		const text = "only tables can be handed out. Members can train on their own images, and be scored on yours. %w"
		return nil, fmt.Errorf(text, advice.ChooseTestFolder)
	}
	file, err := readTextTable(path, tablefile.Layout{Sheet: sheetName}, false)
	if err != nil {
		return nil, err
	}
	s := &Source{
		path:      path,
		sheetName: sheetName,
		whole:     whole,
		all:       file.pick(whole.InFile),
		file:      file,
		content:   Digest(file.text(',')),
		testPath:  testPath,
	}
	s.all.header[slices.Index(file.names, whole.AnswerName)] = whole.AnswerName // the file may leave the target column unnamed
	s.cells = recordOf(s.all, file.counters())
	s.absPath, _ = filepath.Abs(path) // fails only without a working directory
	if testPath == "" {
		return s, nil
	}
	if s.test, err = readTest(testPath); err != nil {
		return nil, err
	}
	restoreByID(s.test, s.all, whole.AnswerName)
	return s, nil
}

// shared returns all rows, without the dropped columns, which members never get.
func (s *Source) shared() *textTable { return s.all.without(s.whole.Dropped...) }

// unused returns the columns that are neither a feature nor the target.
func (s *Source) unused() []string {
	findUsed := ml.NameFinder(append(ml.Names(s.whole.Columns), s.whole.AnswerName))
	return slices.DeleteFunc(slices.Clone(s.all.names), func(name string) bool { return findUsed(name) >= 0 })
}

// hasCopies reports whether more rows are equal than chance explains.
func (s *Source) hasCopies() bool {
	return !rowmatch.RepeatByChance(s.cells.without(s.unused()...).Cells)
}

// Terms identifies what the user agrees to share with --hand-out: this file content, with or without a separate test file.
func (s *Source) Terms() string { return Terms(s.content, s.test != nil) }

// TermsWithoutNames is like Terms, for a reading of the file that takes its first row for the header.
func (s *Source) TermsWithoutNames() string {
	_, rows, _ := bytes.Cut(s.file.text(','), []byte("\n"))
	return Terms(Digest(rows), s.test != nil)
}

// Terms returns Source.Terms for the digest of a file.
func Terms(content string, hasTest bool) string {
	if hasTest {
		return content + " with a test"
	}
	return content
}
