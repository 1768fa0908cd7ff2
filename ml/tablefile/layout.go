package tablefile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/internal/textfile"
	"caucus/ml/table"
)

// Limits that keep a file from exhausting memory.
const (
	maxRowBytes = 4 << 20
	maxColumns  = 10_000
)

// Layout says where the table is in its file. The zero value detects that automatically.
type Layout struct {
	Sheet string `json:"sheet,omitempty"` // name of the worksheet; by default the first one with a table
	Clean bool   `json:"clean,omitempty"` // skip detection: the first line is the header, and every other line is a row

	Names         []string `json:"-"` // a first line that has all of these is the header, even if it looks like data
	KeepEmptyRows bool     `json:"-"` // a row of empty cells counts as a row, unless only such rows follow

	// SkipRangeIndex omits the RangeIndex of a Parquet file. Stored rows are compared with those that earlier releases stored without it.
	SkipRangeIndex bool `json:"-"`

	// Partitioned reads a folder of Parquet parts as Spark and Dask do: year=2024/ is a column, and part.2 precedes
	// part.10. It is for prediction only, since stored hashes depend on the order of the training rows.
	Partitioned bool `json:"-"`
	// Streamed says that the caller limits the rows that it keeps, so Parquet's size limits apply only to each row group.
	Streamed bool `json:"-"`

	Progress func(part float64) `json:"-"` // called often, with the part of the file that is read, from 0 to 1
	Size     int64              `json:"-"` // file size in bytes, for Progress
}

// A Reader reads the rows of a file as unparsed strings.
type Reader struct {
	layout    Layout
	file      *counter
	source    interface{ next() row }
	separator rune
	ahead     []row // look-ahead buffer, for detecting the layout
	header    []string
	names     []string
	named     int            // number of columns up to the last named one
	width     int            // number of cells in the header line, including empty ones at its end
	beside    int            // index of the empty column between the table and remarks to its right, or 0
	columns   []columnSample // per-column statistics of the first rows
	gap       bool           // an empty row was seen since the last data row
	empty     int            // number of empty rows since the last data row
	between   int            // total number of empty rows between data rows
	missing   int            // rises with each row that has under 1/20 of its cells; fit gives up when padding gets too costly
	short     bool           // a short row has been reported already
	needsBOM  bool
	skipped   []string // first cell of each line skipped between the header and the data
	firstRow  []string // of a file without a header
	notes     []string
	advice    []advice.Advice          // the advice in notes
	blocks    map[string]*skippedBlock // by their place

	formerHeader []string // see FormerNames
}

// A RowError says what is wrong with one row. The rows below it can still be read.
type RowError string

func (e RowError) Error() string { return string(e) }

func rowError(format string, a ...any) error { return RowError(fmt.Sprintf(format, a...)) }

// Open detects a file's format, separator and header, and skips lines that are not data.
func Open(r io.Reader, o Layout) (*Reader, error) {
	t := &Reader{layout: o, file: &counter{Reader: r}, separator: ','}
	if err := t.open(r); err != nil {
		return nil, err
	}
	if t.IsParquet() { // it declares its header
		return t, nil
	}
	return t, t.readHeader()
}

// open chooses the source of the rows by the first bytes of the file.
func (t *Reader) open(file io.Reader) error {
	if folder, ok := file.(*os.File); ok && isFolder(folder) {
		return t.openParts(folder)
	}
	in, err := unpack(t.file)
	for inZip := false; err == nil && begins(in, zipMagic); inZip = true {
		var packed []byte
		if packed, err = io.ReadAll(io.LimitReader(in, maxPacked+1)); err != nil {
			return err
		}
		if len(packed) > maxPacked {
			return fmt.Errorf("a zip file or workbook may have at most %d MB: unpack it, or save it as CSV", maxPacked>>20)
		}
		if file, err = tableInZip(packed, UnpackedLimit(t.file.read)); err != nil {
			return err
		}
		if file == nil || inZip {
			return t.openSheet(packed)
		}
		in = bufio.NewReaderSize(file, 64<<10)
	}
	switch {
	case err != nil:
		return err
	case beginsParquet(in):
		if local, ok := file.(*os.File); ok {
			return t.openParquet(local, nil)
		}
		return errRemoteParquet
	}
	t.needsBOM = hasBOM(in)
	return t.openText(in)
}

// BeginsText reports whether Open would read a file as it is: it is not compressed, a workbook or Parquet.
func BeginsText(in *bufio.Reader) bool {
	return !begins(in, gzipMagic) && !begins(in, zipMagic) && !beginsParquet(in)
}

const gzipMagic, zipMagic = "\x1f\x8b", "PK\x03\x04"

func begins(in *bufio.Reader, with string) bool {
	start, _ := in.Peek(len(with))
	return string(start) == with
}

func (t *Reader) openText(in *bufio.Reader) error {
	text, err := decode(in)
	if err != nil {
		return err
	}
	rows := newTextRows(text)
	start, err := rows.buffer.Peek(64 << 10)
	if errors.Is(err, textfile.ErrNotUTF8) { // the lines above it may be too few to detect the layout
		return notUTF8(1 + bytes.Count(start, []byte("\n")))
	}
	if jsonStart.Match(start) {
		return t.openJSON(rows, bytes.ContainsRune(start, '\n'))
	}
	first, _, _ := bytes.Cut(start, []byte("\n"))
	isHeader := t.layout.Clean || slices.Equal(t.layout.Names, []string{string(bytes.TrimSpace(first))})
	if isHeader && !bytes.ContainsAny(first, string(rows.separator)+`"`) {
		rows.separator = ',' // the table has one column, so what looked like a separator is part of its cells
	}
	names, err := rows.wekaNames()
	if err != nil {
		return err
	}
	if names != nil {
		t.ahead, t.layout.Clean = []row{{cells: names, line: rows.line}}, true
	}
	if rows.separator != ' ' {
		t.separator = rows.separator
	}
	t.source = rows
	return nil
}

// Header returns the header cells as written in the file, one per column.
func (t *Reader) Header() []string { return t.header }

// Names returns a unique name for each column. An unnamed column is named by its position, such as column1.
func (t *Reader) Names() []string { return t.names }

// Notes returns messages for the user about how the file was read. Reading rows may add more.
func (t *Reader) Notes() []string { return t.notes }

// Advice returns the advice in Notes.
func (t *Reader) Advice() []advice.Advice { return t.advice }

func (t *Reader) note(format string, a ...any) {
	if note := fmt.Sprintf(format, a...); !slices.Contains(t.notes, note) && len(t.notes) < 20 {
		t.notes, t.advice = append(t.notes, note), append(t.advice, advice.In(a...)...)
	}
}

// Separator returns the file's cell separator. It is a comma for space-separated files and for formats without one.
func (t *Reader) Separator() rune { return t.separator }

// NeedsBOM reports whether a copy of the file should start with a UTF-8 byte order mark. That is the case if the file
// seems to come from Excel, which garbles accents without one.
func (t *Reader) NeedsBOM() bool { return t.needsBOM }

// Next returns the cells of the next row, one for each column. The next call may overwrite them.
// After the last row the error is io.EOF. After a RowError one can read on.
func (t *Reader) Next() ([]string, error) {
	for {
		r := t.take()
		if r.err != nil {
			if t.between > 0 {
				t.note("Skipped (empty rows): %d.", t.between)
				t.between = 0
			}
			return nil, r.err
		}
		if t.beside > 0 {
			r.cells = r.cells[:min(len(r.cells), t.beside)]
		}
		switch {
		case t.layout.Clean:
		case isPrinted(r.cells):
			return nil, fmt.Errorf("line %d shows that this is a printed DataFrame, which may omit rows and columns: save it with to_csv", r.line)
		case len(t.names) > 1 && IsEmpty(r.cells):
			t.gap = true
			if len(r.cells) > 1 {
				t.empty++
			}
			continue
		case t.isHeader(r.cells):
			t.note("Line %d repeats the header, and is skipped.", r.line)
			continue
		case t.mayBeNote(r.cells) && t.onlyNotesFollow():
			t.leftOut("below the table", r.cells)
			continue
		}
		if t.layout.KeepEmptyRows && t.empty > 0 {
			r.cells = slices.Clone(r.cells)
			t.ahead, t.gap = slices.Insert(t.ahead, 0, r), false
			t.empty--
			return make([]string, len(t.names)), nil
		}
		t.gap, t.between, t.empty = false, t.between+t.empty, 0
		return t.fit(r.cells, r.line)
	}
}

// All returns an iterator over the remaining rows, as Next returns them. It ends at the end of the table, or after it
// has yielded an error.
func (t *Reader) All() iter.Seq2[[]string, error] {
	return func(yield func([]string, error) bool) {
		for {
			cells, err := t.Next()
			if err == io.EOF || !yield(cells, err) || err != nil {
				return
			}
		}
	}
}

// isHeader reports whether cells repeat the header, as happens in concatenated files.
func (t *Reader) isHeader(cells []string) bool {
	n := len(t.header)
	return n > 1 && len(cells) >= n && cells[0] == t.header[0] && slices.Equal(cells[:n], t.header)
}

// take returns the next row of the file.
func (t *Reader) take() row {
	if len(t.ahead) == 0 {
		return t.read()
	}
	r := t.ahead[0]
	t.ahead = t.ahead[1:]
	return r
}

func (t *Reader) read() row {
	r := t.source.next()
	if t.layout.Progress != nil && r.line%1000 == 0 && !t.IsParquet() { // Parquet reports its own progress
		part := float64(t.file.read) / float64(max(1, t.layout.Size))
		if s, ok := t.source.(sheetRows); ok { // a spreadsheet is loaded at once, so count rows instead of bytes
			part = s.Progress()
		}
		t.layout.Progress(min(1, part))
	}
	for i, cell := range r.cells {
		if !table.IsASCII(cell) {
			r.cells[i] = norm.NFC.String(cell) // some programs write a letter and its accent as two characters
		}
	}
	return r
}

// peek reads one more row into the look-ahead buffer, and returns it.
func (t *Reader) peek() row {
	r := t.read()
	r.cells = slices.Clone(r.cells)
	t.ahead = append(t.ahead, r)
	return r
}

// fit pads or trims a row to one cell per column. It fails if a cell seems to be missing mid-row, or if the row has values
// beyond the end of the header line.
func (t *Reader) fit(cells []string, line int) ([]string, error) {
	n := len(t.names)
	if t.missing += n - 20*len(cells); t.missing > 1_000_000 {
		return nil, fmt.Errorf("most rows up to line %d have only a few of the %d cells: give each row all its cells", line, n)
	}
	if len(cells) < t.named && !t.endsEarly(cells, line) {
		return nil, rowError("line %d has %s, but there are %d columns: %s is missing. Use an empty cell for a missing value", line, phrase.Count(len(cells), "cell", "cells"), n, t.names[len(cells)])
	}
	if len(cells) > t.width && !IsEmpty(cells[t.width:]) {
		return nil, rowError("line %d has %d cells, but there are only %d columns: put quotes around cells that contain %q", line, len(cells), n, t.separator)
	}
	for len(cells) < n {
		cells = append(cells, "")
	}
	return cells[:n], nil
}

// endsEarly reports whether a short row merely omits its trailing empty cells, as Excel does. If its last cell is a word in
// a numeric column, the cells have shifted and an earlier one is missing.
func (t *Reader) endsEarly(cells []string, line int) bool {
	last := len(cells) - 1
	if cell := strings.TrimSpace(cells[last]); last == 0 || last < len(t.columns) && t.columns[last].areNumbers() && !table.StartsWithNumber(cell) && !table.IsMissingNumber(cell) {
		return false
	}
	if !t.short {
		t.short = true
		t.note("Line %d ends before the column %s. In such rows, the last values are treated as missing.", line, t.names[last+1])
	}
	return true
}

// counter counts the bytes that are read.
type counter struct {
	io.Reader
	read int64
}

func (c *counter) Read(b []byte) (int, error) {
	n, err := c.Reader.Read(b)
	c.read += int64(n)
	return n, err
}
