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

const maxProblems = 10

// A Table is the rows of a file, in columns.
type Table struct {
	Columns []*table.Column
	Rows    int
	Notes   []string        // messages for the user about how the file was read
	Advice  []advice.Advice // the advice in Notes
	InFile  []int           // for each row, its index in the Reader; totals, and rows outside the sample, leave gaps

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

// Read reads all rows or, if they exceed maxSize, a uniform random sample. The error lists up to maxProblems problems,
// one per line.
func Read(r *Reader) (*Table, error) { return read(r, maxSize) }

func read(r *Reader, limit capacity) (*Table, error) {
	t := &Table{Columns: r.newColumns(), skipped: r.skipped, firstRow: r.firstRow, FormerNames: r.FormerNames()}
	rows := newSampler(t, limit)
	problems, err := r.forEachRow(rows.add)
	if err != nil {
		problems = append(problems, err.Error())
	}
	if len(problems) == maxProblems {
		problems = append(problems, fmt.Sprintf("There may be more: these are the first %d problems.", maxProblems))
	}
	if len(problems) > 0 {
		return nil, errors.New(strings.Join(problems, "\n"))
	}
	rows.finish()
	if t.Rows == 0 {
		return nil, errors.New("the file has no rows below its header")
	}
	if isTotal, first := table.DropTotals(t.Columns); isTotal != nil {
		n := t.Rows - t.Columns[0].Added()
		t.Rows -= n
		keep := make([]bool, len(isTotal))
		for i := range keep {
			keep[i] = !isTotal[i]
		}
		t.InFile = table.Filter(t.InFile, keep)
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
	columns := r.newColumns()
	if err := r.scan(columns); err != nil {
		return nil, err
	}
	table.InferForms(columns, r.Separator())
	for _, c := range columns {
		c.Form.MayBeJanuary = c.MayBeJanuary() && !guesses
		if c.IsAmbiguous() && !guesses {
			c.Form = table.Form{Text: true}
		}
		forms = append(forms, c.Form)
	}
	return forms, nil
}

func (t *Reader) newColumns() (columns []*table.Column) {
	for i, name := range t.Names() {
		c := table.NewColumn(name, t.isTimestamp(i))
		c.Unnamed = t.Header()[i] == ""
		c.IsRangeIndex = t.IsRangeIndex(i)
		columns = append(columns, c)
	}
	return columns
}

// scan gives each column the evidence for its type and format, and stores no cell.
func (t *Reader) scan(columns []*table.Column) error {
	if rows, ok := t.source.(*parquetRows); ok {
		return rows.Scan(columns)
	}
	problems, err := t.forEachRow(func(cells []string) {
		for i, c := range columns {
			c.Scan(cells[i])
		}
	})
	if err == nil && len(problems) > 0 {
		return errors.New(problems[0])
	}
	return err
}

// forEachRow passes on the remaining rows. It returns the problems of the bad ones, and stops at maxProblems.
func (t *Reader) forEachRow(use func(cells []string)) (problems []string, err error) {
	for len(problems) < maxProblems {
		switch cells, err := t.Next(); {
		case err == nil:
			use(cells)
		case err == io.EOF:
			return problems, nil
		case errors.As(err, new(RowError)):
			problems = append(problems, err.Error())
		default:
			return problems, err
		}
	}
	return problems, nil
}

func (t *Table) note(format string, a ...any) { t.Notes = append(t.Notes, fmt.Sprintf(format, a...)) }
