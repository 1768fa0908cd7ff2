package tablefile

import (
	"errors"
	"io"

	"caucus/internal/advice"
)

// A Sheet is the rows of one worksheet.
type Sheet interface {
	// Next returns the cells of the next row, and its number from 1. After the last row the error is io.EOF.
	Next() (cells []string, line int, err error)
	// Progress returns the part of the rows that Next has returned.
	Progress() float64
	// HasFractions reports whether a column has so far had a cell that shows 0.12 as 12%.
	HasFractions(column int) bool
	// Names returns the name of this sheet, and those of all sheets of its workbook.
	Names() (own string, all []string)
}

// A SheetOpener opens the named sheet of a workbook, which may decompress to limit bytes. Without a name, it looks for the
// sheet with the table. If there were several to choose from, guessed is the name of that one.
type SheetOpener func(workbook []byte, name string, limit int64) (_ Sheet, guessed string, err error)

var sheetOpener SheetOpener

// RegisterXLSX lets Open read Excel workbooks. Package xlsxfile calls it when it is imported.
func RegisterXLSX(open SheetOpener) { sheetOpener = open }

// Sheets returns the sheets of a workbook, and the one that Open reads by default. That one need not have a table.
func Sheets(file io.Reader) (all []string, chosen string, err error) {
	t := &Reader{file: &counter{Reader: file}}
	err = t.open(t.file)
	if sheet, ok := t.source.(sheetRows); ok {
		chosen, all = sheet.Names()
	}
	return all, chosen, err
}

// sheetRows makes a Sheet a source of rows.
type sheetRows struct{ Sheet }

func (s sheetRows) next() row {
	cells, line, err := s.Next()
	return row{cells: cells, line: line, err: err}
}

func (t *Reader) openSheet(workbook []byte) error {
	if sheetOpener == nil {
		return errors.New("this program cannot read .xlsx files: import caucus/ml/tablefile/xlsxfile")
	}
	sheet, guessed, err := sheetOpener(workbook, t.layout.Sheet, UnpackedLimit(t.file.read))
	if err != nil {
		return err
	}
	if guessed != "" {
		t.note("Read the sheet %s. %s", guessed, advice.ChooseSheet)
	}
	t.source = sheetRows{sheet}
	t.needsBOM = true
	return nil
}
