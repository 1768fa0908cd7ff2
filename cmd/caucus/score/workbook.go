package score

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"

	"caucus/cmd/caucus/terminal"
	"caucus/ml"
	"caucus/ml/table"
)

func isWorkbook(path string) bool { return strings.EqualFold(filepath.Ext(path), ".xlsx") }

// saveWorkbook makes a workbook of the finished answers. Nothing in it is a formula.
func (s *scoring) saveWorkbook(ctx context.Context) error {
	book := excelize.NewFile()
	defer book.Close()
	stream, err := book.NewStreamWriter("Sheet1")
	if err != nil {
		return err
	}
	sheet := sheet{StreamWriter: stream, columns: s.sheetColumns()}
	for _, pass := range []func(int, []string) error{sheet.look, sheet.write} {
		if err := s.eachAnswer(ctx, pass); err != nil {
			return fmt.Errorf("%s cannot be written: %w. %s has all answers as CSV", s.Save, err, s.csvPath())
		}
	}
	if err := stream.Flush(); err != nil {
		return err
	}
	if err := book.SaveAs(s.Save); err != nil {
		return err
	}
	return os.Remove(s.csvPath())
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
	wanted := make([]sheetColumn, len(s.sample.source))
	for i, k := range s.sample.source {
		wanted[i] = columns[k]
	}
	return wanted
}

type sheet struct {
	*excelize.StreamWriter
	columns []sheetColumn
}

type sheetColumn struct {
	form   table.Form // in the file
	answer bool       // it is not from the file
	text   bool
}

// look finds the columns that must stay text. One cell is enough, so that postcodes are all alike.
func (s sheet) look(line int, cells []string) error {
	if line > excelize.TotalRows {
		return fmt.Errorf("a sheet has at most %s", terminal.Rows(excelize.TotalRows))
	}
	for i, cell := range cells {
		if utf8.RuneCountInString(cell) > excelize.TotalCellChars {
			return fmt.Errorf("a text in line %d has more than %s characters", line, thousands(excelize.TotalCellChars))
		}
		if _, ok := s.columns[i].number(cell); !ok && line > 1 && !table.IsUnknown(cell) {
			s.columns[i].text = true
		}
	}
	return nil
}

func (s sheet) write(line int, cells []string) error {
	row := make([]any, len(cells))
	for i, cell := range cells {
		switch x, ok := s.columns[i].number(cell); {
		case cell == "":
		case ok && line > 1:
			row[i] = x
		case s.columns[i].answer:
			row[i] = withoutGuard(cell)
		default:
			row[i] = cell
		}
	}
	return s.SetRow("A"+strconv.Itoa(line), row)
}

// plainNumber is what a spreadsheet can hold without loss: not 007, +49, 12E3, or an ID of 16 digits.
var plainNumber = regexp.MustCompile(`^-?(0|[1-9]\d{0,14})([.,]\d+)*(e[-+]\d+)?$`)

func (c sheetColumn) number(cell string) (float64, bool) {
	if c.text || c.form.Text || c.form.Date != "" || !plainNumber.MatchString(cell) {
		return 0, false
	}
	if c.answer {
		x, err := strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64)
		return x, err == nil
	}
	return c.form.Number(cell)
}
