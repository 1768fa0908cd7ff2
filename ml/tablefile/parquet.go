package tablefile

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"

	"caucus/ml/table"
)

// Parquet is the rows of a Parquet file, or of the parts in a folder.
type Parquet interface {
	Columns() []ParquetColumn
	// Next and NextRaw are those of Reader.
	Next() ([]string, error)
	NextRaw() ([]table.Value, error)
	// Scan gives each column the evidence for its form, and reads no more rows than that takes.
	Scan([]*table.Column) error
}

// A ParquetColumn is what a Parquet file declares about a column.
type ParquetColumn struct {
	Name         string
	IsNested     bool
	IsTimestamp  bool
	IsRangeIndex bool
}

// A ParquetOpener opens a Parquet file, or, if parts is not nil, those files of a folder.
type ParquetOpener func(file *os.File, parts []string, layout Layout) (Parquet, error)

var parquetOpener ParquetOpener

// RegisterParquet lets Open read Parquet. Package parquetfile calls it when it is imported.
func RegisterParquet(open ParquetOpener) { parquetOpener = open }

// beginsParquet reports whether in is at the start of a Parquet file.
func beginsParquet(in *bufio.Reader) bool { return begins(in, "PAR1\x15") }

// parquetRows makes Parquet a source of rows.
type parquetRows struct {
	Parquet
	columns []ParquetColumn
}

func (p *parquetRows) next() row {
	cells, err := p.Next()
	return row{cells: cells, err: err}
}

// errRemoteParquet refuses all but local files. The library trusts the page sizes that a file declares, so a file from the
// network could exhaust a node's memory.
var errRemoteParquet = errors.New("Parquet is read only unzipped, in a terminal or in the web UI of your own node. Otherwise, save it as CSV")

func (t *Reader) openParquet(file *os.File, parts []string) error {
	if parquetOpener == nil {
		return errors.New("this program cannot read Parquet: import caucus/ml/tablefile/parquetfile")
	}
	opened, err := parquetOpener(file, parts, t.layout)
	if err != nil {
		return err
	}
	rows := &parquetRows{opened, opened.Columns()}
	var header []string
	for _, c := range rows.columns {
		if c.IsNested { // it stays as an empty column, so that --drop can still name it
			t.note("Skipped (nested column): %.60s.", c.Name)
		}
		if strings.HasPrefix(c.Name, "__index_level_") { // an unnamed pandas index
			c.Name = ""
		}
		header = append(header, c.Name)
	}
	t.source = rows
	t.layout.Clean = true
	if len(header) == 0 || len(header) > maxColumns {
		return fmt.Errorf("this Parquet file has %d columns, but a table needs 1 to %d", len(header), maxColumns)
	}
	t.setNames(header, nil)
	return nil
}

// Parquet returns the table if it is a Parquet file or a folder of them, and otherwise nil.
func (t *Reader) Parquet() Parquet {
	if rows, ok := t.source.(*parquetRows); ok {
		return rows.Parquet
	}
	return nil
}

// IsParquet reports whether the table is a Parquet file, or a folder of them.
func (t *Reader) IsParquet() bool { return t.Parquet() != nil }

// IsRangeIndex reports whether a column is the RangeIndex of a Parquet file, and so not one of the file's own columns.
func (t *Reader) IsRangeIndex(column int) bool {
	rows, ok := t.source.(*parquetRows)
	return ok && rows.columns[column].IsRangeIndex
}

// isTimestamp reports whether a column has the timestamps of a Parquet file.
func (t *Reader) isTimestamp(column int) bool {
	rows, ok := t.source.(*parquetRows)
	return ok && rows.columns[column].IsTimestamp
}

// Normalize returns a cell of the given column in the spelling that row hashes are made from: without spaces around it, and
// a Parquet timestamp in UTC.
func (t *Reader) Normalize(column int, cell string) string {
	return table.Normalize(cell, t.isTimestamp(column))
}
