package tablefile

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml/table"
)

// Limits that keep a table from exhausting memory.
const (
	maxCells    = 30_000_000
	maxBytes    = 400 << 20
	maxProblems = 10
)

// A Table is the rows of a file, in columns.
type Table struct {
	Columns []*table.Column
	Rows    int
	Notes   []string        // messages for the user about how the file was read
	Advice  []advice.Advice // the advice in Notes
	Totals  []bool          // marks the input rows that were dropped as totals of other rows; nil if there are none

	FormerNames map[string]string // see Reader.FormerNames

	skipped  []string // first cell of each line skipped between the header and the data
	firstRow []string // of a file without a header
}

// ColumnStartingWith returns the present name of the only column that begins with the number name, in a file without a header, or "".
// Settings may name a column that way; see Reader.FormerNames.
func (t *Table) ColumnStartingWith(name string) string {
	i := slices.Index(t.firstRow, name)
	if i < 0 || !table.StartsWithNumber(name) || slices.Contains(t.firstRow[i+1:], name) {
		return ""
	}
	return fmt.Sprintf("column%d", i+1)
}

// HasRow reports whether name is the heading of a row: the first cell of exactly one row, or of a skipped line. If the user
// expected a column of that name, the table is probably transposed.
func (t *Table) HasRow(name string) bool {
	return slices.Contains(t.skipped, name) || len(t.Columns) > 0 && t.Columns[0].Form.Text && t.Columns[0].Count(100_000)[name] == 1
}

// Read reads all rows. The error lists up to maxProblems problems, one per line.
func Read(r *Reader) (*Table, error) {
	t := &Table{skipped: r.skipped, firstRow: r.firstRow, FormerNames: r.FormerNames()}
	problems, err := t.read(r, true)
	if err != nil {
		problems = append(problems, err.Error())
	}
	if len(problems) == maxProblems {
		problems = append(problems, fmt.Sprintf("There may be more: these are the first %d problems.", maxProblems))
	}
	if len(problems) > 0 {
		return nil, errors.New(strings.Join(problems, "\n"))
	}
	if t.Rows == 0 {
		return nil, errors.New("the file has no rows below its header")
	}
	if isTotal, first := table.DropTotals(t.Columns); isTotal != nil {
		n := t.Rows - t.Columns[0].Added()
		t.Rows -= n
		t.Totals = isTotal
		t.note("Skipped (totals of other rows): %s, such as %.100q.", phrase.Count(n, "row", "rows"), strings.Join(Filled(first), " "))
	}
	t.Notes = append(t.Notes, table.InferForms(t.Columns, r.Separator())...)
	if sheet, ok := r.source.(sheetRows); ok {
		for i, c := range t.Columns {
			c.Form.Fractions = c.Form.Percent && sheet.HasFractions(i)
		}
	}
	t.Notes, t.Advice = append(r.Notes(), t.Notes...), r.advice
	return t, nil
}

// ScanForms scans a whole file and returns the format of each column, so that all chunks of the file are parsed alike. A
// column with an ambiguous decimal mark or date order is reported as text, so each model parses it in its own format.
func ScanForms(r *Reader) ([]table.Form, error) { return scanForms(r, false) }

// GuessForms is like ScanForms, but resolves ambiguous columns in the same way as training does.
func GuessForms(r *Reader) ([]table.Form, error) { return scanForms(r, true) }

func scanForms(r *Reader, guesses bool) (forms []table.Form, err error) {
	t := &Table{}
	problems, err := t.read(r, false)
	if err != nil {
		return nil, err
	}
	if len(problems) > 0 {
		return nil, errors.New(problems[0])
	}
	table.InferForms(t.Columns, r.Separator())
	for _, c := range t.Columns {
		if c.IsAmbiguous() && !guesses {
			c.Form = table.Form{Text: true}
		}
		forms = append(forms, c.Form)
	}
	return forms, nil
}

// read scans all rows for clues to each column's type and format. If keep is set, it also stores the cells.
func (t *Table) read(r *Reader, keep bool) (problems []string, err error) {
	for i, name := range r.Names() {
		c := table.NewColumn(name, r.isTimestamp(i))
		c.Unnamed = r.Header()[i] == ""
		c.IsRangeIndex = r.IsRangeIndex(i)
		t.Columns = append(t.Columns, c)
	}
	if rows, ok := r.source.(*parquetRows); ok && !keep {
		return nil, rows.Scan(t.Columns)
	}
	bytes := 0
	for len(problems) < maxProblems {
		cells, err := r.Next()
		switch {
		case err == io.EOF:
			return problems, nil
		case err != nil && errors.As(err, new(RowError)):
			problems = append(problems, err.Error())
			continue
		case err != nil:
			return problems, err
		case keep && ((t.Rows+1)*len(cells) > maxCells || bytes > maxBytes):
			t.note("The file is very large: only its first %d rows are used.", t.Rows)
			return problems, nil
		}
		t.Rows++
		for i, c := range t.Columns {
			if keep {
				c.Add(cells[i])
				bytes += len(cells[i])
			} else {
				c.Scan(cells[i])
			}
		}
	}
	return problems, nil
}

func (t *Table) note(format string, a ...any) { t.Notes = append(t.Notes, fmt.Sprintf(format, a...)) }
