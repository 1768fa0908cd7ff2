package split

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"os"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/ml/tablefile"
)

// MaxBytes limits the size of the training table given to students, and of a test file.
const MaxBytes = 100 << 20

// A textTable is a table of raw text cells. Unlike a dataset.Dataset, it has all of the file's columns. The results of
// pick and without share the original's cells.
type textTable struct {
	header  []string // the header line as the file has it
	names   []string // the cleaned column names that users see
	columns []*column
	rows    []int // for each row, the index of its cell in every column
}

// A column stores its cells concatenated. A string for each cell would take four times the memory.
type column struct {
	text strings.Builder
	ends []uint32

	originals *column // the cells before tablefile.Reader.Normalize; only in a test file
}

func (c *column) add(cell string) {
	c.text.WriteString(cell)
	c.ends = append(c.ends, uint32(c.text.Len()))
}

func (c *column) addOriginal(cell string) {
	if c.originals == nil {
		c.originals = &column{}
	}
	c.originals.add(cell)
}

func newTextTable(header, names []string) *textTable {
	s := &textTable{header: header, names: names}
	for range header {
		s.columns = append(s.columns, &column{})
	}
	return s
}

// add appends a row. s must come from newTextTable, not from pick.
func (s *textTable) add(cells ...string) {
	for j, c := range s.columns {
		c.add(strings.TrimSpace(cells[j]))
	}
	s.rows = append(s.rows, len(s.rows))
}

func (s *textTable) cell(row, column int) string { return s.columns[column].cell(s.rows[row]) }

func (c *column) cell(i int) string {
	start := uint32(0)
	if i > 0 {
		start = c.ends[i-1]
	}
	return c.text.String()[start:c.ends[i]]
}

// rewrite replaces each cell of column j. s must come from newTextTable, not from pick.
func (s *textTable) rewrite(j int, replace func(row int, cell string) string) {
	c := &column{}
	for i := range s.rows {
		c.add(replace(i, s.cell(i, j)))
	}
	s.columns[j] = c
}

// readTextTable reads a table file, and rewrites decimal commas: 1,5 becomes 1.5. pandas cannot read them, and a member that
// gets only some of the rows might mistake them for thousands separators.
func readTextTable(path string, layout tablefile.Layout, keepOriginals bool) (*textTable, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	layout.SkipRangeIndex = !keepOriginals // row numbers are not handed out, but a test file's ids find lent predictions
	r, err := tablefile.Open(file, layout)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	s := newTextTable(slices.Clone(r.Header()), r.Names())
	size := 0
	for cells, err := range r.All() {
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		for j, cell := range cells {
			size += len(cell) + 1
			cells[j] = r.Normalize(j, cell)
			if keepOriginals {
				s.columns[j].addOriginal(cell)
			}
		}
		if size > MaxBytes {
			const text = "%s is larger than %d MB as text, which is too much to send. Use its first %d rows"
			return nil, fmt.Errorf(text, path, MaxBytes>>20, len(s.rows))
		}
		s.add(cells...)
	}
	forms, err := s.forms(r.Separator())
	for j, form := range forms {
		if form.Comma {
			s.rewrite(j, func(_ int, cell string) string { return withPoint(form, cell) })
		}
	}
	return s, err
}

// readTest reads a test file. In an Excel workbook it prefers the sheet named "test".
func readTest(path string) (*textTable, error) {
	if s, err := readTextTable(path, tablefile.Layout{Sheet: "test"}, true); err == nil {
		return s, nil
	}
	return readTextTable(path, tablefile.Layout{}, true)
}

// withPoint rewrites a number with a decimal point instead of a comma, and keeps its unit.
func withPoint(form table.Form, cell string) string {
	value := form.Read(cell)
	_, isNumber := value.Number()
	switch {
	case !isNumber:
		return cell
	case form.Percent:
		return value.String() + "%"
	}
	return strings.TrimSpace(value.String() + " " + form.Unit)
}

// forms detects the format of each column. The file's separator is a hint for that.
func (s *textTable) forms(separator rune) ([]table.Form, error) {
	r, err := tablefile.Open(bytes.NewReader(s.text(separator)), tablefile.Layout{Clean: true})
	if err != nil {
		return nil, err
	}
	return tablefile.GuessForms(r)
}

// text returns the table as CSV.
func (s *textTable) text(separator rune) []byte { return s.write(separator, s.cell) }

// originalText is like text, with the cells as a test file spells them.
func (s *textTable) originalText() []byte {
	return s.write(',', func(row, column int) string {
		c := s.columns[column]
		return cmp.Or(c.originals, c).cell(s.rows[row])
	})
}

func (s *textTable) write(separator rune, cell func(row, column int) string) []byte {
	var text bytes.Buffer
	w := csv.NewWriter(&text)
	w.Comma = separator
	_ = w.Write(s.header) // writing to a buffer cannot fail
	cells := make([]string, len(s.columns))
	for i := range s.rows {
		for j := range cells {
			cells[j] = cell(i, j)
		}
		_ = w.Write(cells)
	}
	w.Flush()
	return text.Bytes()
}

// pick returns a textTable with some of the rows.
func (s *textTable) pick(rows []int) *textTable {
	return &textTable{header: s.header, names: s.names, columns: s.columns, rows: table.Pick(s.rows, rows)}
}

// clone returns a deep copy, so that the larger textTable that s was picked from can be freed.
func (s *textTable) clone() *textTable {
	out := newTextTable(s.header, s.names)
	cells := make([]string, len(s.columns))
	for i := range s.rows {
		for j := range cells {
			cells[j] = s.cell(i, j)
		}
		out.add(cells...)
	}
	return out
}

// without returns a textTable that lacks the named columns. Names are matched loosely, by ml.FindName.
func (s *textTable) without(columns ...string) *textTable {
	out := &textTable{rows: s.rows}
	find := ml.NameFinder(s.names)
	isNamed := map[int]bool{}
	for _, name := range columns {
		isNamed[find(name)] = true
	}
	for j, name := range s.names {
		if !isNamed[j] {
			out.header = append(out.header, s.header[j])
			out.names = append(out.names, name)
			out.columns = append(out.columns, s.columns[j])
		}
	}
	return out
}

// counters returns the columns that go up by one from each row to the next.
func (s *textTable) counters() (names []string) {
	for j, name := range s.names {
		steps := 0
		for i := 1; i < len(s.rows) && steps == i-1; i++ {
			before, _ := ml.Parse(s.cell(i-1, j)).Number()
			if x, ok := ml.Parse(s.cell(i, j)).Number(); ok && x == before+1 {
				steps++
			}
		}
		if steps == len(s.rows)-1 {
			names = append(names, name)
		}
	}
	return names
}

// keys returns a hash of each row.
func (s *textTable) keys() []uint64 { return rowmatch.RowKeys(len(s.rows), s.hashes()...) }

// hashes returns the hash of each cell, column by column.
func (s *textTable) hashes() [][]uint32 {
	columns := make([][]uint32, len(s.names))
	for j := range columns {
		columns[j] = make([]uint32, len(s.rows))
		for i := range s.rows {
			columns[j][i] = rowmatch.CellHash(s.cell(i, j))
		}
	}
	return columns
}
