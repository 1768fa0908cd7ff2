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

	"caucus/cluster/state"
	"caucus/ml"
)

func isWorkbook(path string) bool { return strings.EqualFold(filepath.Ext(path), ".xlsx") }

// saveWorkbook makes a workbook of the finished answers. It gets its name when it is whole.
func (s *scoring) saveWorkbook(ctx context.Context) error {
	if err := state.Save(s.Save, func(file io.Writer) error { return s.writeWorkbook(ctx, file) }); err != nil {
		const rest = "has all answers as CSV. To try again, run the same command with --resume"
		return fmt.Errorf("the workbook is not finished: %w. %s %s", err, s.csvPath(), rest)
	}
	return os.Remove(s.csvPath())
}

// writeWorkbook writes the answers. Nothing in it is a formula.
func (s *scoring) writeWorkbook(ctx context.Context, file io.Writer) error {
	book := excelize.NewFile()
	defer book.Close()
	stream, err := book.NewStreamWriter("Sheet1")
	if err != nil {
		return err
	}
	sheet := &sheet{Screen: s.Screen, book: book, stream: stream, columns: s.sheetColumns(), styles: map[string]int{}}
	for _, pass := range []func(int, []string) error{sheet.look, sheet.write} {
		if err := s.eachAnswer(ctx, pass); err != nil {
			return err
		}
	}
	if err := stream.Flush(); err != nil {
		return err
	}
	return book.Write(file)
}

// eachAnswer reads the saved answers. Line 1 has the names.
func (s *scoring) eachAnswer(ctx context.Context, do func(line int, cells []string) error) error {
	file, err := os.Open(s.csvPath())
	if err != nil {
		return err
	}
	defer file.Close()
	rows, _, err := s.readAnswers(file)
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

// sheetColumns says what is known about the columns of the answers, without a look at their cells.
func (s *scoring) sheetColumns() []sheetColumn {
	own := len(s.in.Header())
	prediction := own + len(s.labels)
	if s.Sure {
		prediction++
	}
	textLabels := slices.ContainsFunc(s.card.Classes, func(label string) bool { _, err := strconv.Atoi(label); return err != nil })
	columns := make([]sheetColumn, len(s.header))
	for i, name := range s.header {
		c := &columns[i]
		if c.answer = i >= own; c.answer {
			c.text = textLabels && i >= prediction && i != prediction+1
			continue
		}
		if s.forms != nil {
			c.form = s.forms[i]
		}
		k := s.card.Find(name)
		c.text = k >= 0 && s.card.Columns[k].Text || textLabels && ml.ColumnKey(name) == ml.ColumnKey(s.card.Target)
	}
	if s.sample == nil {
		return columns
	}
	wanted := make([]sheetColumn, len(s.sample.plan.source))
	for i, k := range s.sample.plan.source {
		if k != rowNumber {
			wanted[i] = columns[k]
		}
	}
	return wanted
}
