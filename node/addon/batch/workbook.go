package batch

import (
	"context"
	"io"

	"github.com/xuri/excelize/v2"
)

// writeWorkbook writes the CSV output to file as an Excel workbook. No cell becomes a formula.
func (c converter) writeWorkbook(ctx context.Context, file io.Writer) error {
	book := excelize.NewFile()
	defer book.Close()
	stream, err := book.NewStreamWriter("Sheet1")
	if err != nil {
		return err
	}
	columns := c.sheetColumns(c.csv.layout.finalColumns())
	sheet := &sheet{show: c.show, book: book, stream: stream, columns: columns, styles: map[string]int{}}
	if err := c.csv.eachRow(ctx, sheet.scan); err != nil {
		return err
	}
	if err := keepCodesInSheet(ctx, c.csv, sheet.columns); err != nil {
		return err
	}
	if err := c.csv.eachRow(ctx, sheet.write); err != nil {
		return err
	}
	if err := stream.Flush(); err != nil {
		return err
	}
	return book.Write(file)
}

// keepCodesInSheet makes text of the input's columns in which two different cells would be one number.
func keepCodesInSheet(ctx context.Context, rows csvOutput, columns []sheetColumn) error {
	var finders []*codeFinder
	for i, c := range columns {
		if c.answer || c.text || c.form.Text || c.form.Date != "" {
			continue
		}
		number := func(cell string) (float64, bool) {
			x, _, ok := c.number(cell)
			return x, ok
		}
		finders = append(finders, &codeFinder{cell: i, comma: c.form.Comma, number: number})
	}
	err := findCodes(ctx, rows, finders)
	for _, f := range finders {
		columns[f.cell].text = f.found
	}
	return err
}
