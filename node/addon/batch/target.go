package batch

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/xuri/excelize/v2"

	"caucus/node/note"
	"caucus/node/output"
)

// A format is a file format of the output. All are written as CSV first.
type format string

const (
	csvFormat      format = ""
	workbookFormat format = "workbook"
	parquetFormat  format = "Parquet file"
)

// chooseFormat returns the format that the output's name asks for, or warns that it will be CSV.
func chooseFormat(path string, show note.Sink) format {
	switch strings.ToLower(filepath.Ext(path)) {
	case ".xlsx":
		return workbookFormat
	case ".parquet":
		return parquetFormat
	case ".xls", ".ods", ".json", ".gz", ".zip":
		show(note.Notice("%s will be a CSV file, despite its name. The other formats are .xlsx and .parquet", path))
	}
	return csvFormat
}

// checkRows refuses an input with more rows than the format can have.
func (f format) checkRows(in *source) error {
	if f != workbookFormat {
		return nil
	}
	rows, err := in.file.rows(in.layout)
	if err != nil {
		return err
	}
	for range excelize.TotalRows {
		if _, err := rows.NextRaw(); err != nil {
			return nil // the end, or an error that scanning reports
		}
	}
	return fmt.Errorf("%w. Save it as .csv or .parquet", tooManySheetRows())
}

// A target names the output, and the files beside it that exist while it is unfinished.
type target struct {
	path      string // empty for standard output
	format    format
	protected []output.Protected
}

func (t target) fileAt(path string, kind output.Kind) output.File {
	return output.File{Path: path, Kind: kind, Protected: t.protected}
}

// csvPath returns the CSV file that predictions are appended to. For other formats, it is temporary: they are
// unreadable until they are complete, so --resume could not continue them.
func (t target) csvPath() string {
	if t.format != csvFormat {
		return t.path + ".part"
	}
	return t.path
}

func (t target) journalPath() string { return t.path + ".to-check.part" }

func (t target) recordFile() output.File { return t.fileAt(t.path+".run.part", output.Predictions) }

// orderMarker is an empty file. It says that an output that hides the order of the input's parts has them by number.
func (t target) orderMarker() output.File { return t.fileAt(t.path+".order.part", output.Predictions) }

func (t target) hasOrderMarker() bool {
	info, err := os.Stat(t.orderMarker().Path)
	return err == nil && info.Size() == 0
}

// isFinishedParquet reports whether the output is Parquet, and its name is taken.
func (t target) isFinishedParquet() bool {
	return t.format == parquetFormat && t.fileAt(t.path, output.Predictions).Check() != nil
}

// checkResumable fails if the output would replace a file that no run can continue. exists says that the CSV file has
// the output of an earlier run.
func (t target) checkResumable() (exists bool, err error) {
	if t.format != csvFormat {
		if err := t.fileAt(t.path, output.Predictions).Check(); err != nil {
			return false, err
		}
	}
	if err := t.fileAt(t.csvPath(), output.Resumed).Check(); err != nil {
		return false, err
	}
	return t.fileAt(t.csvPath(), output.Predictions).Check() != nil, nil
}

// otherRun returns errOtherRun for a change between the run that began the output and this one.
func (t target) otherRun(change string) error {
	const text = "%w %s: %s. Restore that, or save under another name to predict all rows alike"
	return fmt.Errorf(text, errOtherRun, t.csvPath(), change)
}
