package contest

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

// maxBytes is the size of the largest table that is handed out or taken, and of a test.
const maxBytes = 100 << 20

// A sheet is a table as the texts of its cells. Unlike a dataset.Table, it has all columns.
type sheet struct {
	header []string // as in the file
	names  []string // as people call the columns
	rows   [][]string
}

// readSheet reads a file. Numbers lose their decimal commas: a part of the file may be too small to tell them from
// the commas of thousands, and pandas cannot read them.
func readSheet(path string, layout table.Layout) (*sheet, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	r, err := table.Open(file, layout)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	s, size := &sheet{header: slices.Clone(r.Header()), names: r.Names()}, 0
	for cells, err := r.Next(); err != io.EOF; cells, err = r.Next() {
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		row := make([]string, len(cells))
		for j, cell := range cells {
			row[j], size = strings.Clone(strings.TrimSpace(cell)), size+len(cell)+1
		}
		if s.rows = append(s.rows, row); size > maxBytes {
			return nil, fmt.Errorf("%s has over %d MB as text, which is too much to send. Take its first %d rows", path, maxBytes>>20, len(s.rows)-1)
		}
	}
	forms, err := s.forms(r.Separator())
	for j, form := range forms {
		for i := 0; i < len(s.rows) && form.Comma; i++ {
			s.rows[i][j] = withPoint(form, s.rows[i][j])
		}
	}
	return s, err
}

// readTest reads the file of a test. Of a workbook, it takes the sheet "test" if there is one.
func readTest(path string) (*sheet, error) {
	if s, err := readSheet(path, table.Layout{Sheet: "test"}); err == nil {
		return s, nil
	}
	return readSheet(path, table.Layout{})
}

// withPoint writes a cell of a column with decimal commas as programs do. It keeps its unit.
func withPoint(form table.Form, cell string) string {
	value := form.Read(cell)
	switch _, isNumber := value.Number(); {
	case !isNumber:
		return cell
	case form.Percent:
		return value.String() + "%"
	}
	return strings.TrimSpace(value.String() + " " + form.Unit)
}

// forms says how the cells of each column are written. The separator of the file can decide that.
func (s *sheet) forms(separator rune) ([]table.Form, error) {
	r, err := table.Open(bytes.NewReader(s.text(separator)), table.Layout{Clean: true})
	if err != nil {
		return nil, err
	}
	return table.Guess(r)
}

// Plain returns the rows as CSV for a program that is to read them as a node does: a number has no unit, and an unknown
// value is empty. Labels and dates stay as they are.
func (t *Table) Plain() ([]byte, error) {
	lines, err := csv.NewReader(bytes.NewReader(t.CSV)).ReadAll()
	if err != nil || len(lines) == 0 {
		return t.CSV, err
	}
	s := &sheet{header: lines[0], rows: lines[1:]}
	forms, err := s.forms(',')
	if err != nil || len(forms) != len(s.header) {
		return t.CSV, err
	}
	for j, form := range forms {
		if s.header[j] == t.Target && t.As == dataset.AsLabels {
			continue
		}
		for _, row := range s.rows {
			row[j] = plainCell(form, row[j])
		}
	}
	return s.text(','), nil
}

func plainCell(form table.Form, cell string) string {
	value := form.Read(cell)
	x, isNumber := value.Number()
	switch asTyped, _ := strconv.ParseFloat(cell, 64); {
	case value.IsUnknown():
		return ""
	case form.Text || form.Date != "" || isNumber && x == asTyped && x != 0: // a long id keeps all its digits
		return cell
	case isNumber:
		return value.String()
	}
	return "" // such as "about 5"
}

// text returns the sheet as CSV.
func (s *sheet) text(separator rune) []byte {
	var text bytes.Buffer
	w := csv.NewWriter(&text)
	w.Comma = separator
	_ = w.WriteAll(append([][]string{s.header}, s.rows...)) // a buffer takes all
	return text.Bytes()
}

// pick returns a sheet with some of the rows.
func (s *sheet) pick(places []int) *sheet {
	return &sheet{header: s.header, names: s.names, rows: pick(s.rows, places)}
}

func pick[T any](values []T, places []int) (picked []T) {
	for _, i := range places {
		picked = append(picked, values[i])
	}
	return picked
}

// without returns a sheet that lacks these columns, however it spells them.
func (s *sheet) without(columns []string) *sheet {
	out := &sheet{rows: make([][]string, len(s.rows))}
	for j, name := range s.names {
		if slices.ContainsFunc(columns, func(other string) bool { return ml.FindName(s.names, other) == j }) {
			continue
		}
		out.header, out.names = append(out.header, s.header[j]), append(out.names, name)
		for i, row := range s.rows {
			out.rows[i] = append(out.rows[i], row[j])
		}
	}
	return out
}

// counters returns the columns that go up by one from each row to the next.
func (s *sheet) counters() (names []string) {
	for j, name := range s.names {
		steps := 0
		for i := 1; i < len(s.rows) && steps == i-1; i++ {
			before, _ := ml.Parse(s.rows[i-1][j]).Number()
			if x, ok := ml.Parse(s.rows[i][j]).Number(); ok && x == before+1 {
				steps++
			}
		}
		if steps == len(s.rows)-1 {
			names = append(names, name)
		}
	}
	return names
}

// keys returns a number for each row.
func (s *sheet) keys() []uint64 { return rowKeys(len(s.rows), s.hashes()...) }

// hashes returns a number for each cell, column by column. 7.50 has the same one as 7.5.
func (s *sheet) hashes() [][]uint32 {
	columns := make([][]uint32, len(s.names))
	for j := range columns {
		for _, row := range s.rows {
			columns[j] = append(columns[j], uint32(table.Hash(0, ml.Parse(row[j]).String())))
		}
	}
	return columns
}

// rowKeys returns a number for each of so many rows, which depends on its cells in these columns.
func rowKeys(rows int, columns ...[]uint32) []uint64 {
	keys := make([]uint64, rows)
	for _, column := range columns {
		for i, cell := range column {
			keys[i] = table.Mix(keys[i] + uint64(cell))
		}
	}
	return keys
}

// count returns how often each key is there.
func count[Key comparable](keys []Key) map[Key]int {
	counts := map[Key]int{}
	for _, key := range keys {
		counts[key]++
	}
	return counts
}

// byKey returns the places of the keys, from the lowest one on.
func byKey(keys []uint64) []int {
	places := make([]int, len(keys))
	for i := range places {
		places[i] = i
	}
	slices.SortStableFunc(places, func(a, b int) int { return cmp.Compare(keys[a], keys[b]) })
	return places
}
