package batch

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"

	"caucus/internal/output"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/ml/tablefile/parquetfile"
	"caucus/node/note"
)

// A Parquet file is unreadable until it is complete. So, as for a workbook, the predictions are appended to a CSV file
// that --resume can continue, and converted at the end. If the input is Parquet too, its values are copied from there,
// and the CSV file is compact: it has a checksum in place of each row's input cells.

func (j *job) isCompact() bool {
	return j.format == parquetFormat && j.in.IsParquet() && j.sample == nil
}

// copiedHeader returns the columns that stand for the input in the CSV output.
func (j *job) copiedHeader() []string {
	if !j.isCompact() {
		return j.in.Header()
	}
	return []string{fmt.Sprintf("checksum_%08x", crc32.ChecksumIEEE([]byte(strings.Join(j.in.Header(), "\n"))))}
}

// checksum identifies a row of raw values. A later release may resume the output, so it must not change.
func checksum(raw ml.Row) string {
	var sum uint64
	for _, v := range raw {
		if x, ok := v.Number(); ok {
			sum = table.Mix(^sum ^ math.Float64bits(x))
		} else {
			sum = table.Mix(sum ^ uint64(crc32.ChecksumIEEE([]byte(v.String()))))
		}
	}
	return strconv.FormatUint(sum, 36)
}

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
func (j *job) parquetColumns() (all []parquetfile.OutputColumn, converted []cellColumn) {
	inputs := len(j.in.Header())
	prediction := j.predictionColumn()
	classes := j.classType()
	for i, sheet := range j.sheetColumns() {
		var name string
		source := i
		if j.sample != nil {
			name, source = j.sample.names[i], j.sample.plan.source[i]
		} else {
			name = j.header[i]
		}
		if j.in.IsParquet() && source != rowNumber && source < inputs {
			if j.sample == nil {
				name = "" // keep the file's spelling, which may have decomposed accents
			}
			all = append(all, parquetfile.OutputColumn{Name: name, Copy: source})
			continue
		}
		c := cellColumn{sheetColumn: sheet, cell: i - inputs + len(j.copiedHeader()), cellType: new(parquetfile.Empty)}
		switch isVote := source == prediction || source > prediction+1; {
		case isVote && !j.summary.number:
			c.cellType = &classes
		case c.answer:
			c.cellType = new(parquetfile.Float)
			c.isKnown = true
		}
		all = append(all, parquetfile.OutputColumn{Name: name, Copy: -1})
		converted = append(converted, c)
	}
	return all, converted
}

// classType returns the type that holds all classes, so that it does not depend on which of them are predicted.
func (j *job) classType() (t parquetfile.CellType) {
	for _, class := range j.classes() {
		if j.sample != nil {
			class = j.sample.plan.spelling[class]
		}
		t = t.With(class)
		if t == parquetfile.Float || class != "" && table.IsNA(class) { // 1.10 and 1.1 may be two classes, and NA a third
			return parquetfile.String
		}
	}
	return t
}

// writeParquet converts the CSV output.
func (j *job) writeParquet(ctx context.Context, file io.Writer) error {
	all, converted := j.parquetColumns()
	err := j.eachOutputRow(ctx, func(line int, row []string) error {
		for i := range converted {
			if c := &converted[i]; line > 1 && !c.isKnown {
				*c.cellType = c.cellType.With(c.plain(row, parquetfile.Float))
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := j.keepCodesInParquet(ctx, converted); err != nil {
		return err
	}
	rest := converted
	for i := range all {
		if all[i].Copy < 0 {
			all[i].Type = *rest[0].cellType
			rest = rest[1:]
		}
	}
	return j.withOutputRows(ctx, func(next func() ([]string, error)) error {
		if _, err := next(); err != nil { // the header
			return err
		}
		cells := make([]string, len(converted))
		return parquetfile.Write(file, j.in, all, func() ([]string, error) {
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
func (j *job) keepCodesInParquet(ctx context.Context, columns []cellColumn) error {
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
	err := j.findCodes(ctx, finders)
	for i, f := range finders {
		if f.found {
			*types[i] = parquetfile.String
		}
	}
	return err
}

// resumeFinished is --resume for a Parquet output that exists, and is thus complete. It fails unless that has the rows
// of the input.
func (j *job) resumeFinished() error {
	if err := j.outputAt(j.Save, output.Resumed).Check(); err != nil {
		return err
	}
	file, err := os.Open(j.Save)
	if err != nil {
		return err
	}
	defer file.Close()
	saved, err := tablefile.Open(file, tablefile.Layout{Streamed: true})
	if err != nil {
		return fmt.Errorf("%s: %w", j.Save, err)
	}
	if !saved.IsParquet() {
		return fmt.Errorf("cannot resume %s: it is no Parquet file. If it is CSV, rename it to end in .csv, and resume that", j.Save)
	}
	copied, ok := j.copiedInParquet(saved.Header())
	for rows := 0; ok; rows++ {
		got, savedErr := saved.NextRaw()
		want, err := j.in.NextRaw()
		if err == io.EOF && savedErr == io.EOF {
			j.Say("%s is complete: the last run predicted %s.", j.Save, ml.CountRows(rows))
			if j.Check {
				j.Show(note.Notice("--check writes nothing now. If you lack the rows to check, delete %s and start again.", j.Save))
			}
			return nil
		}
		ok = err == nil && savedErr == nil
		for i, k := range copied {
			ok = ok && (k < 0 || j.isSavedAs(k, want[k], got[i]))
		}
	}
	return fmt.Errorf(notMadeFrom, j.Save, j.Data)
}

// copiedInParquet is like restoreHeader for a finished Parquet output, in which repeated names have a suffix.
func (j *job) copiedInParquet(header []string) (copied []int, ok bool) {
	if j.sample != nil {
		copied, _ = j.restoreHeader(header)
		return copied, slices.EqualFunc(header, j.sample.names, strings.HasPrefix)
	}
	inputs := min(len(j.in.Header()), len(header))
	for i := range inputs {
		copied = append(copied, i)
	}
	isPrediction := func(name string) bool { return strings.HasPrefix(name, "prediction") }
	isAgreement := func(name string) bool { return strings.HasPrefix(name, "agreement") }
	hasOutputs := slices.ContainsFunc(header[inputs:], isPrediction) && slices.ContainsFunc(header[inputs:], isAgreement)
	hasInputs := slices.EqualFunc(header[:inputs], j.in.Header(), strings.HasPrefix)
	return copied, hasInputs && hasOutputs
}

// isSavedAs reports whether the raw value of an input column can have become this one in a Parquet output.
func (j *job) isSavedAs(column int, raw, saved ml.Value) bool {
	if raw == saved {
		return true
	}
	cell := plainCell(table.FormatRaw(raw), j.forms[column])
	if saved.IsUnknown() {
		return table.IsMissingNumber(cell)
	}
	x, err := strconv.ParseFloat(cell, 64)
	return cell == table.FormatRaw(saved) || err == nil && saved == ml.Number(x)
}
