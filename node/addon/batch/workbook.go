package batch

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"caucus/internal/output"
	"caucus/ml"
)

func isWorkbook(path string) bool { return strings.EqualFold(filepath.Ext(path), ".xlsx") }

// saveWorkbook converts the finished CSV output to a workbook, saves that atomically, and removes the CSV file.
func (j *job) saveWorkbook(ctx context.Context) error {
	out := j.outputAt(j.Save, output.Predictions)
	if err := out.Save(func(file io.Writer) error { return j.writeWorkbook(ctx, file) }); err != nil {
		const rest = "has all predictions as CSV. To try again, run the same command with --resume"
		return fmt.Errorf("the workbook is incomplete: %w. %s %s", err, j.csvPath(), rest)
	}
	return os.Remove(j.csvPath())
}

// writeWorkbook writes the CSV output to file as an Excel workbook. No cell becomes a formula.
func (j *job) writeWorkbook(ctx context.Context, file io.Writer) error {
	book := excelize.NewFile()
	defer book.Close()
	stream, err := book.NewStreamWriter("Sheet1")
	if err != nil {
		return err
	}
	sheet := &sheet{Screen: j.Screen, book: book, stream: stream, columns: j.sheetColumns(), styles: map[string]int{}}
	for _, pass := range []func(int, []string) error{sheet.scan, sheet.write} {
		if err := j.eachOutputRow(ctx, pass); err != nil {
			return err
		}
	}
	if err := stream.Flush(); err != nil {
		return err
	}
	return book.Write(file)
}

// eachOutputRow calls do for each line of the CSV output. Line 1 is the header.
func (j *job) eachOutputRow(ctx context.Context, do func(line int, cells []string) error) error {
	file, err := os.Open(j.csvPath())
	if err != nil {
		return err
	}
	defer file.Close()
	rows, _, err := j.readOutput(file)
	for line := 1; err == nil && ctx.Err() == nil; line++ {
		var cells []string
		if cells, err = rows.Read(); err == nil {
			err = do(line, cells)
		}
	}
	if err == nil || err == io.EOF {
		return ctx.Err()
	}
	return err
}

// sheetColumns returns the types of the output columns, as far as they are known without reading the cells.
func (j *job) sheetColumns() []sheetColumn {
	inputs := len(j.in.Header())
	prediction := inputs + len(j.labels)
	if j.Sure {
		prediction++
	}
	textLabels := slices.ContainsFunc(j.card.Classes, func(label string) bool { _, err := strconv.Atoi(label); return err != nil })
	columns := make([]sheetColumn, len(j.header))
	for i, name := range j.header {
		c := &columns[i]
		if c.answer = i >= inputs; c.answer {
			c.text = textLabels && i >= prediction && i != prediction+1
			continue
		}
		if j.forms != nil {
			c.form = j.forms[i]
		}
		k := j.card.Find(name)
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
