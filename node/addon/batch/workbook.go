package batch

import (
	"context"
	"io"
	"slices"
	"strconv"

	"github.com/xuri/excelize/v2"

	"caucus/ml"
)

// writeWorkbook writes the CSV output to file as an Excel workbook. No cell becomes a formula.
func (j *job) writeWorkbook(ctx context.Context, file io.Writer) error {
	book := excelize.NewFile()
	defer book.Close()
	stream, err := book.NewStreamWriter("Sheet1")
	if err != nil {
		return err
	}
	sheet := &sheet{Screen: j.Screen, book: book, stream: stream, columns: j.sheetColumns(), styles: map[string]int{}}
	if err := j.eachOutputRow(ctx, sheet.scan); err != nil {
		return err
	}
	if err := j.keepCodesInSheet(ctx, sheet.columns); err != nil {
		return err
	}
	if err := j.eachOutputRow(ctx, sheet.write); err != nil {
		return err
	}
	if err := stream.Flush(); err != nil {
		return err
	}
	return book.Write(file)
}

// keepCodesInSheet makes text of the input's columns in which two different cells would be one number.
func (j *job) keepCodesInSheet(ctx context.Context, columns []sheetColumn) error {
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
	err := j.findCodes(ctx, finders)
	for _, f := range finders {
		columns[f.cell].text = f.found
	}
	return err
}

// predictionColumn returns the index of the prediction in j.header.
func (j *job) predictionColumn() int {
	column := len(j.in.Header()) + len(j.labels)
	if j.Sure {
		column++
	}
	return column
}

// sheetColumns returns the types of the output columns, as far as they are known without reading the cells.
func (j *job) sheetColumns() []sheetColumn {
	inputs := len(j.in.Header())
	prediction := j.predictionColumn()
	textLabels := slices.ContainsFunc(j.classes(), func(label string) bool { _, err := strconv.Atoi(label); return err != nil })
	columns := make([]sheetColumn, len(j.header))
	find := ml.NameFinder(ml.Names(j.card.Columns))
	for i, name := range j.header {
		c := &columns[i]
		if c.answer = i >= inputs; c.answer {
			c.text = textLabels && i >= prediction && i != prediction+1
			continue
		}
		c.form = j.forms[i]
		k := find(name)
		c.text = k >= 0 && j.card.Columns[k].Text || textLabels && ml.ColumnKey(name) == ml.ColumnKey(j.card.Target)
	}
	if j.sample == nil {
		return columns
	}
	wanted := make([]sheetColumn, len(j.sample.plan.source))
	for i, k := range j.sample.plan.source {
		if k != rowNumber {
			wanted[i] = columns[k]
		}
	}
	return wanted
}
