// Package xlsxfile reads Excel workbooks. Importing it lets package tablefile open them.
package xlsxfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"caucus/ml/table"
	"caucus/ml/tablefile"
)

func init() { tablefile.RegisterXLSX(open) }

// sheetRows reads the rows of one sheet.
type sheetRows struct {
	name     string
	siblings []string // the names of all sheets
	rows     *excelize.Rows
	line     int
	last     int  // number of the last row, according to the file
	width    int  // length of the longest row so far
	from1904 bool // dates count from 1904, as in old Mac files

	merged    map[int][]merged // merged cells, keyed by their first row
	above     map[int]merged   // by column: the latest range of merged cells that the reader has reached
	fractions map[int]bool     // the columns that show 0.12 as 12%
}

// open is a tablefile.SheetOpener.
func open(packed []byte, name string, limit int64) (_ tablefile.Sheet, guessed string, err error) {
	defer func() {
		if problem := recover(); problem != nil { // excelize panics if a part of the workbook is missing
			err = fmt.Errorf("this .xlsx file lacks a part (%v): open it in a spreadsheet and save it again, or as CSV", problem)
		}
	}()
	f, err := excelize.OpenReader(bytes.NewReader(packed), excelize.Options{UnzipSizeLimit: limit, UnzipXMLSizeLimit: limit})
	if err != nil {
		return nil, "", fmt.Errorf("this is not a readable .xlsx file (%w): if it is a zip file, unpack it; otherwise save the spreadsheet as CSV", err)
	}
	if err := plainFormats(f); err != nil {
		return nil, "", err
	}
	sheets := f.GetSheetList()
	if name != "" {
		i := slices.IndexFunc(sheets, func(s string) bool { return strings.EqualFold(s, strings.TrimSpace(name)) })
		if i < 0 {
			return nil, "", fmt.Errorf("there is no sheet %q: choose one of %s", name, strings.Join(sheets, ", "))
		}
		rows, err := newSheetRows(f, sheets[i])
		return rows, "", err
	}
	if len(sheets) == 0 {
		return nil, "", errors.New("the spreadsheet has no sheet")
	}
	i := findSheet(f, sheets)
	if len(sheets) > 1 {
		guessed = sheets[i]
	}
	rows, err := newSheetRows(f, sheets[i])
	return rows, guessed, err
}

func newSheetRows(f *excelize.File, sheet string) (*sheetRows, error) {
	rows, err := f.Rows(sheet)
	if err != nil {
		return nil, err
	}
	size, err := f.GetSheetDimension(sheet) // such as A1:T100
	if err != nil {
		return nil, err
	}
	_, last, _ := excelize.CellNameToCoordinates(size[1+strings.Index(size, ":"):])
	if last < 2 { // the file does not declare its size
		last = excelize.TotalRows
	}
	props, err := f.GetWorkbookProps()
	return &sheetRows{
		name: sheet, siblings: f.GetSheetList(),
		rows: rows, last: last, from1904: props.Date1904 != nil && *props.Date1904,
		merged: mergedCells(f, sheet), above: map[int]merged{}, fractions: map[int]bool{},
	}, err
}

func (s *sheetRows) Names() (own string, all []string) { return s.name, s.siblings }

// findSheet returns the index of the first sheet with a table. It skips hidden sheets and cover sheets, which are much
// shorter and have hardly any data rows.
func findSheet(f *excelize.File, sheets []string) (best int) {
	most := 0
	for i, sheet := range sheets {
		rows, err := newSheetRows(f, sheet)
		if visible, _ := f.GetSheetVisible(sheet); err != nil || !visible {
			continue
		}
		wide, data := rows.firstRows()
		if wide > 2*most || most < 2 && wide > most {
			best, most = i, wide
		}
		if best == i && data >= 5 || most >= 50 {
			break
		}
	}
	return best
}

// firstRows counts rows among the first 100, to tell a table from a cover sheet. wide is the number of rows with two or more
// cells. data is how many of those look like data: they have a number, or all their texts occur in earlier rows.
func (s *sheetRows) firstRows() (wide, data int) {
	seen := map[string]bool{}
	for {
		row, line, err := s.Next()
		if err != nil || line > 100 {
			return wide, data
		}
		cells, before := tablefile.Filled(row), len(seen)
		if len(cells) < 2 {
			continue
		}
		for _, cell := range cells {
			seen[cell] = true
		}
		if wide++; len(seen) == before || slices.ContainsFunc(cells, table.StartsWithNumber) {
			data++
		}
	}
}

// Progress implements tablefile.Sheet.
func (s *sheetRows) Progress() float64 { return float64(s.line) / float64(s.last) }

// HasFractions implements tablefile.Sheet.
func (s *sheetRows) HasFractions(column int) bool { return s.fractions[column] }

// Next implements tablefile.Sheet.
func (s *sheetRows) Next() (cells []string, line int, err error) {
	if !s.rows.Next() {
		if err := s.rows.Error(); err != nil {
			return nil, 0, fmt.Errorf("the spreadsheet is damaged or truncated: %w", err)
		}
		return nil, 0, io.EOF
	}
	s.line++
	cells, err = s.rows.Columns()
	if err != nil {
		return nil, 0, fmt.Errorf("row %d of the spreadsheet cannot be read: %w", s.line, err)
	}
	for i, cell := range cells {
		if number, ok := strings.CutSuffix(cell, dateMark); ok {
			cells[i] = s.date(number)
		} else if number, ok := strings.CutSuffix(cell, percentMark); ok {
			if cells[i] = number; table.StartsWithNumber(number) {
				x, _ := strconv.ParseFloat(number, 64)
				cells[i], s.fractions[i] = table.Number(table.Shift(x, 2)).String()+"%", true
			}
		}
	}
	for len(cells) < s.width { // empty cells at the end are not in the file
		cells = append(cells, "")
	}
	s.width = len(cells)
	s.fill(cells)
	return cells, s.line, nil
}

// Excel stores dates and times as numbers: only their format tells what they are.
var (
	builtinDateFormats = []int{14, 15, 16, 17, 18, 19, 20, 21, 22, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 45, 47, 50, 51, 52, 53, 54, 55, 56, 57, 58}
	notLetter          = regexp.MustCompile(`"[^"]*"|\\.|\[[^\]]*\]|_.|\*.`) // literals, colours and padding in a number format
	duration           = regexp.MustCompile(`(?i)\[[hms]+\]`)
)

func isDate(style *excelize.Style) bool {
	if style.CustomNumFmt == nil {
		return slices.Contains(builtinDateFormats, style.NumFmt)
	}
	format := *style.CustomNumFmt
	return !duration.MatchString(format) && strings.ContainsAny(notLetter.ReplaceAllString(format, ""), "ymdhsYMDHS")
}

func isPercent(style *excelize.Style) bool {
	if style.CustomNumFmt == nil {
		return style.NumFmt == 9 || style.NumFmt == 10
	}
	return strings.Contains(notLetter.ReplaceAllString(*style.CustomNumFmt, ""), "%")
}

// plainFormats appends these invisible characters to numbers that are formatted as dates or percentages.
const dateMark, percentMark = "\u2063", "\u2064"

// plainFormats rewrites the workbook's number formats, so that excelize returns unrounded values, with dateMark or
// percentMark appended to dates and percentages.
func plainFormats(f *excelize.File) error {
	if f.Styles == nil || f.Styles.CellXfs == nil { // some programs write no styles
		return nil
	}
	date, err := f.NewStyle(&excelize.Style{CustomNumFmt: new(`0.00000000"` + dateMark + `"`)})
	if err != nil {
		return err
	}
	percent, err := f.NewStyle(&excelize.Style{CustomNumFmt: new(`0.0000000000"` + percentMark + `"`)})
	if err != nil {
		return err
	}
	none, styles := 1<<20, f.Styles.CellXfs.Xf
	for i := range styles[:date] {
		switch style, err := f.GetStyle(i); {
		case err != nil:
			return err
		case isPercent(style):
			styles[i].NumFmtID = styles[percent].NumFmtID
		case isDate(style):
			styles[i].NumFmtID = styles[date].NumFmtID
		default:
			styles[i].NumFmtID = &none
		}
	}
	return nil
}

// date converts an Excel serial date to ISO format. Any other cell is returned unchanged.
func (s *sheetRows) date(cell string) string {
	x, err := strconv.ParseFloat(cell, 64)
	if err != nil {
		return cell
	}
	// Excel shows no date before its epoch, but pandas and LibreOffice count backwards. Above -1, it is rather a negative time.
	if x <= -1 {
		epoch := -25569.0 // 30 December 1899
		if s.from1904 {
			epoch = -24107
		}
		if t := table.Date(epoch + max(x, -1e6)); t.Year() > 0 {
			return table.ISODate(t, false)
		}
	}
	t, err := excelize.ExcelDateToTime(x, s.from1904)
	if err != nil {
		return cell
	}
	return table.ISODate(t.Round(time.Second), x < 1)
}
