package batch

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/note"
)

// A sheet converts CSV output cells to typed workbook cells.
type sheet struct {
	show    note.Sink
	book    *excelize.File
	stream  *excelize.StreamWriter
	columns []sheetColumn
	styles  map[string]int // cache of style IDs by number format
	warned  bool           // the warning about control characters has been shown
}

type sheetColumn struct {
	form   table.Form // the column's number or date format in the input
	answer bool       // the column was added by the node, not copied from the input
	text   bool
}

// errNoFit is the cause of an error that only another format or another input ends.
var errNoFit = errors.New("does not fit into a workbook")

func tooManySheetRows() error {
	return fmt.Errorf("the table %w, which has at most %s with the header", errNoFit, ml.CountRows(excelize.TotalRows))
}

// scan checks a row against Excel's limits. One non-numeric cell, such as postcode 01067, makes its whole column text.
func (s *sheet) scan(line int, cells []string) error {
	if line > excelize.TotalRows {
		return tooManySheetRows()
	}
	for i, cell := range cells {
		if len(cell) > excelize.TotalCellChars && len(utf16.Encode([]rune(cell))) > excelize.TotalCellChars {
			return fmt.Errorf("a cell in line %d %w, which allows %s characters", line, errNoFit, thousands(excelize.TotalCellChars))
		}
		if !s.warned && strings.ContainsFunc(cell, isControl) {
			const text = "line %d has a control character, which a workbook cannot store. Save as CSV to keep it."
			s.show(note.Notice(text, line))
			s.warned = true
		}
		if _, _, ok := s.columns[i].number(cell); !ok && line > 1 && !table.IsMissingNumber(cell) {
			s.columns[i].text = true
		}
	}
	return nil
}

func isControl(r rune) bool { return r < ' ' && r != '\t' && r != '\n' && r != '\r' }

func (s *sheet) write(line int, cells []string) error {
	row := make([]any, len(cells))
	for i, cell := range cells {
		switch x, format, ok := s.columns[i].number(cell); {
		case cell == "":
		case ok && line > 1:
			row[i] = excelize.Cell{Value: x, StyleID: s.style(format)}
		case s.columns[i].answer:
			row[i] = table.UnescapeFormula(cell)
		default:
			row[i] = cell
		}
	}
	return s.stream.SetRow("A"+strconv.Itoa(line), row)
}

func (s *sheet) style(format string) int {
	if format != "" && s.styles[format] == 0 {
		s.styles[format], _ = s.book.NewStyle(&excelize.Style{CustomNumFmt: &format}) // fails only for an empty format
	}
	return s.styles[format]
}

// plainNumber matches numbers that a spreadsheet stores without loss: not 007, +49, 12E3, or a 16-digit ID.
var plainNumber = regexp.MustCompile(`^-?(0|[1-9]\d{0,14})([.,]\d{1,30})*(e[-+]\d+)?$`)

// number converts a cell to a spreadsheet number. format is the Excel number format that makes it look as in the CSV
// file, such as "0.00" for 3.10, or "" if none is needed. ok is false for text.
func (c sheetColumn) number(cell string) (x float64, format string, ok bool) {
	bare, percent := strings.CutSuffix(cell, "%")
	switch {
	case c.text || c.form.Text:
		return 0, "", false
	case c.form.Date != "":
		return date(cell)
	case !plainNumber.MatchString(bare):
		return 0, "", false
	case c.answer:
		x, err := table.ParseDecimal(cell)
		return x, "", err == nil
	}
	x, ok = c.form.Number(bare)
	mark := "."
	if c.form.Comma {
		mark = ","
	}
	_, decimals, _ := strings.Cut(bare, mark)
	format = strings.TrimSuffix("0."+strings.Repeat("0", len(decimals)), ".")
	switch {
	case strings.Contains(bare, "e"):
		return x, "", ok && !percent
	case !strings.HasSuffix(strconv.FormatFloat(x, 'f', len(decimals), 64), decimals):
		return 0, "", false // a float64 would lose digits
	case percent:
		return table.Shift(x, -2), format + "%", ok
	case strings.HasSuffix(decimals, "0"): // preserve trailing zeros: version 3.10 is not 3.1
		return x, format, ok
	}
	return x, "", ok
}

// dateFormats maps Go time layouts to Excel formats. Other date layouts can be ambiguous, so they stay text.
var dateFormats = map[string]string{
	time.DateOnly: "yyyy-mm-dd",
	time.DateTime: "yyyy-mm-dd hh:mm:ss",
	time.TimeOnly: "hh:mm:ss",
}

// date converts a cell to Excel's serial date: days since 30 December 1899, which is valid from March 1900 on.
func date(cell string) (days float64, format string, ok bool) {
	for layout, format := range dateFormats {
		t, err := time.Parse(layout, cell)
		if err != nil || len(cell) != len(layout) {
			continue
		}
		if layout == time.TimeOnly {
			return t.Sub(t.Truncate(24*time.Hour)).Hours() / 24, format, true
		}
		days = float64(t.Unix())/(24*60*60) + 25569
		return days, format, days > 60
	}
	return 0, "", false
}
