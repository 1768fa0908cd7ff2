package batch

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"caucus/node/api"
	"caucus/node/output"
)

const utf8BOM = "\ufeff"

// A fileWriter appends replies to the CSV output, and keeps the files that --resume needs beside it.
type fileWriter struct {
	target
	layout     layout
	columns    *columns
	bom        string // starts a new file
	escaped    func(*os.File) io.Writer
	logsDoubts bool // --check

	recorder recorder
	resumeAt resumePoint
	journal  *journal // nil without --check, or when resuming a run that did not use --check
	file     *os.File // nil until there is something to write
}

func (w *fileWriter) begin(first reply) error { return w.layout.begin(first) }

func (w *fileWriter) write(r reply) error {
	withHeader := w.file == nil && w.resumeAt.end == 0
	text, err := w.layout.format(r, withHeader)
	if err != nil {
		return err
	}
	if w.file == nil {
		if err := w.open(r.Ensemble, text); err != nil {
			return err
		}
	}
	if w.journal != nil { // before the output, so that --resume misses no uncertain row after a crash
		if err := w.journal.add(r.first, r.Doubts); err != nil {
			return err
		}
	}
	_, err = io.WriteString(w.escaped(w.file), text)
	return err
}

// open opens the output for the first rows of this run, which an ensemble has predicted.
func (w *fileWriter) open(e *api.Ensemble, rows string) error {
	if err := w.recorder.check(e); err != nil {
		return err
	}
	var err error
	switch {
	case w.path == "":
		w.file = os.Stdout
		return nil
	case w.resumeAt.end == 0:
		err = w.create()
	case w.resumeAt.mayReplaceTail(rows, w.columns.labels):
		w.file, err = w.fileAt(w.csvPath(), output.Resumed).Append(w.resumeAt.end)
	default:
		err = w.editedTailError()
	}
	if err != nil {
		return err
	}
	w.recorder.save(e, w.file)
	return nil
}

// create creates the CSV file. With --check it also creates the journal.
func (w *fileWriter) create() (err error) {
	w.removeJournal()
	if w.logsDoubts {
		if w.journal, err = openJournal(w.journalPath(), os.O_CREATE|os.O_EXCL); err != nil {
			return fmt.Errorf("--check needs a file for its notes: %w. Choose another name for --save", err)
		}
	}
	if w.needsOrderMarker() {
		_ = w.orderMarker().SaveBytes(nil) // without it, --resume starts again
	}
	if w.file, err = w.fileAt(w.csvPath(), output.Predictions).Append(0); err != nil {
		return err
	}
	_, err = w.file.WriteString(w.bom)
	return err
}

func (w *fileWriter) needsOrderMarker() bool {
	return w.format != parquetFormat && w.layout.hidesOrder()
}

// editedTailError refuses to delete a tail that may be the user's work.
func (w *fileWriter) editedTailError() error {
	const text = "%s ends with an incomplete row that may have been edited: %.60q. " +
		"Delete that row, or complete it and end it with a line break. Then resume again"
	return fmt.Errorf(text, w.csvPath(), w.resumeAt.tail)
}

// close flushes and closes the CSV file, if there is one.
func (w *fileWriter) close() error {
	if w.path == "" || w.file == nil {
		return nil
	}
	return output.Close(w.file)
}

func (w *fileWriter) closeJournal() {
	if w.journal != nil {
		w.journal.file.Close()
		w.journal = nil
	}
}

func (w *fileWriter) removeJournal() {
	w.closeJournal()
	if isJournal(w.journalPath()) {
		os.Remove(w.journalPath())
	}
}

// removeResumeFiles removes the files beside a complete output.
func (w *fileWriter) removeResumeFiles() {
	if w.path == "" {
		return
	}
	w.removeJournal()
	w.recorder.remove()
	if w.hasOrderMarker() {
		os.Remove(w.orderMarker().Path)
	}
}

// saveDoubts writes uncertain rows to a separate CSV file, and returns its path.
func (w *fileWriter) saveDoubts(doubts []doubt, separator rune) (path string, err error) {
	path = strings.TrimSuffix(w.path, filepath.Ext(w.path)) + "-to-check.csv"
	rows := [][]string{w.columns.header}
	for _, d := range doubts {
		rows = append(rows, d.cells)
	}
	err = w.fileAt(path, output.Predictions).Save(func(file io.Writer) error {
		if _, err := io.WriteString(file, w.bom); err != nil {
			return err
		}
		out := csv.NewWriter(file)
		out.Comma = separator
		return out.WriteAll(rows)
	})
	if errors.Is(err, os.ErrExist) {
		return "", fmt.Errorf("the predictions are saved, but %s already exists: move it before the next --check", path)
	}
	if err != nil {
		return "", fmt.Errorf("the predictions are saved, but not the rows to check: %w. Try again with --resume", err)
	}
	return path, nil
}
