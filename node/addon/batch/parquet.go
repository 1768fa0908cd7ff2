package batch

import (
	"context"
	"io"
	"math"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile/parquetfile"
	"caucus/node/addon/batch/submission"
)

// A cellColumn is a column of the Parquet output that is converted from the CSV output.
type cellColumn struct {
	sheetColumn
	cell     int                   // index in a row of the CSV output
	cellType *parquetfile.CellType // widened by each cell, unless isKnown; all columns of classes share one
	isKnown  bool
}

// plain returns the column's cell without what only a spreadsheet needs: a decimal comma, or an escaped formula.
func (c *cellColumn) plain(row []string, t parquetfile.CellType) string {
	cell := row[c.cell]
	switch {
	case c.answer && c.isKnown:
		return strings.Replace(cell, ",", ".", 1)
	case c.answer:
		return table.UnescapeFormula(cell)
	case t == parquetfile.String || t == parquetfile.Empty:
		return cell
	}
	return plainCell(cell, c.form)
}

// plainCell rewrites a number such as 1.234,5 as 1234.5.
func plainCell(cell string, form table.Form) string {
	cell = strings.TrimSpace(cell)
	if form.Comma && !strings.Contains(cell, ".") {
		return strings.Replace(cell, ",", ".", 1)
	}
	if form.Comma && plainNumber.MatchString(cell) {
		if x, ok := form.Number(cell); ok {
			return ml.Number(x).String()
		}
	}
	return cell
}

// parquetColumns returns the columns of the output, and those of them that are not copied from a Parquet input.
func (c converter) parquetColumns() (all []parquetfile.OutputColumn, converted []cellColumn) {
	final := c.csv.layout.finalColumns()
	types := c.sheetColumns(final)
	classes := c.classType()
	for i, column := range final {
		isInput := column.source != submission.RowNumber && !types[i].answer
		if isInput && c.in.rows.IsParquet() {
			all = append(all, parquetfile.OutputColumn{Name: column.name, Copy: column.source})
			continue
		}
		cells := cellColumn{sheetColumn: types[i], cell: column.cell, cellType: new(parquetfile.Empty)}
		switch {
		case c.isVote(column.source) && !c.columns.isRegression:
			cells.cellType = &classes
		case cells.answer:
			cells.cellType = new(parquetfile.Float)
			cells.isKnown = true
		}
		all = append(all, parquetfile.OutputColumn{Name: column.name, Copy: -1})
		converted = append(converted, cells)
	}
	return all, converted
}

// classType returns the type that holds all classes, so that it does not depend on which of them are predicted.
func (c converter) classType() (t parquetfile.CellType) {
	for _, class := range c.columns.classes() {
		class = c.csv.layout.spell(class)
		t = t.With(class)
		looksMissing := class != "" && table.IsNA(class)
		if t == parquetfile.Float || looksMissing { // 1.10 and 1.1 may be two classes, and NA a third
			return parquetfile.String
		}
	}
	return t
}

// writeParquet converts the CSV output.
func (c converter) writeParquet(ctx context.Context, file io.Writer) error {
	all, converted := c.parquetColumns()
	err := c.csv.eachRow(ctx, func(line int, row []string) error {
		for i := range converted {
			if column := &converted[i]; line > 1 && !column.isKnown {
				*column.cellType = column.cellType.With(column.plain(row, parquetfile.Float))
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := keepCodesInParquet(ctx, c.csv, converted); err != nil {
		return err
	}
	rest := converted
	for i := range all {
		if all[i].Copy < 0 {
			all[i].Type = *rest[0].cellType
			rest = rest[1:]
		}
	}
	return c.csv.withRows(ctx, func(next func() ([]string, error)) error {
		if _, err := next(); err != nil { // the header
			return err
		}
		cells := make([]string, len(converted))
		return parquetfile.Write(file, c.in.rows, all, func() ([]string, error) {
			row, err := next()
			if err != nil {
				return nil, err
			}
			for i := range converted {
				cells[i] = converted[i].plain(row, *converted[i].cellType)
			}
			return cells, nil
		})
	})
}

// keepCodesInParquet makes strings of the input's columns in which two different cells would be one number.
func keepCodesInParquet(ctx context.Context, rows csvOutput, columns []cellColumn) error {
	var finders []*codeFinder
	var types []*parquetfile.CellType
	for _, c := range columns {
		if c.answer || *c.cellType != parquetfile.Float {
			continue
		}
		number := func(cell string) (float64, bool) {
			x, err := strconv.ParseFloat(plainCell(cell, c.form), 64)
			return x, err == nil && !math.IsNaN(x)
		}
		finders = append(finders, &codeFinder{cell: c.cell, comma: c.form.Comma, number: number})
		types = append(types, c.cellType)
	}
	err := findCodes(ctx, rows, finders)
	for i, f := range finders {
		if f.found {
			*types[i] = parquetfile.String
		}
	}
	return err
}
