package parquetfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/parquet-go/parquet-go"
)

// copyRows is how many rows are written at once, column by column.
const copyRows = 256

var errRowCount = errors.New("the input and the new columns differ in their number of rows")

// A parquetWriter joins the columns of a Parquet input with new cells.
type parquetWriter struct {
	*parquet.Writer
	fields  []outputField
	next    func() ([]string, error)
	values  [][]parquet.Value // for each field that is not stored, those of the next rows
	flushed int64             // size of the file before the current row group
}

// writeCells writes a table that has no copies.
func (w *parquetWriter) writeCells() error {
	for {
		rows, err := w.readCells(copyRows, nil, 0)
		if rows == 0 || err != nil {
			return err
		}
		if err := w.write(rows, nil); err != nil {
			return err
		}
	}
}

// eachGroup calls do for each row group that has rows.
func (p *parquetTable) eachGroup(do func(*rowGroup) error) error {
	for _, part := range p.parts {
		groups, err := part.groups()
		if err != nil {
			return err
		}
		for _, group := range groups {
			if err := do(&group); err != nil {
				return part.named(err)
			}
		}
	}
	return nil
}

func (w *parquetWriter) copyTable(input *parquetTable) error {
	if err := input.eachGroup(w.copyGroup); err != nil {
		return err
	}
	if _, err := w.next(); err != io.EOF {
		return cmp.Or(err, errRowCount)
	}
	return nil
}

func (w *parquetWriter) copyGroup(g *rowGroup) error {
	var leaves []leafReader
	for _, f := range w.fields {
		if !f.isStored() {
			continue
		}
		for _, values := range g.values(f.source) {
			defer values.Close()
			leaves = append(leaves, leafReader{values: values, isFlat: f.source.isFlat()})
		}
	}
	for done := int64(0); done < g.NumRows(); done += copyRows {
		want := int(min(copyRows, g.NumRows()-done))
		if rows, err := w.readCells(want, g, done); rows < want {
			return cmp.Or(err, errRowCount)
		}
		if err := w.write(want, leaves); err != nil {
			return err
		}
	}
	return nil
}

// readCells fills w.values with up to limit rows, of which the first has the given index in g.
func (w *parquetWriter) readCells(limit int, g *rowGroup, first int64) (rows int, err error) {
	for ; rows < limit; rows++ {
		cells, err := w.next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return 0, err
		}
		for i := range w.fields {
			var v parquet.Value
			switch f := &w.fields[i]; {
			case f.isStored():
				continue
			case f.source != nil:
				v = f.cellType.value(g.implied(f.source, first+int64(rows)))
			default:
				v = f.cellType.value(cells[0])
				cells = cells[1:]
			}
			if !v.IsNull() {
				v.SetDefinitionLevel(1)
			}
			w.values[i] = append(w.values[i][:rows], v)
		}
	}
	return rows, nil
}

// write writes the rows in w.values, and as many from the leaves.
func (w *parquetWriter) write(rows int, leaves []leafReader) error {
	columns := w.ColumnWriters()
	for i, f := range w.fields {
		if !f.isStored() {
			if _, err := columns[0].WriteRowValues(w.values[i]); err != nil {
				return err
			}
			columns = columns[1:]
			continue
		}
		for range leavesOf(f.source.stored.Column) {
			if err := leaves[0].copyTo(columns[0], rows); err != nil {
				return err
			}
			columns = columns[1:]
			leaves = leaves[1:]
		}
	}
	if w.Size()-w.flushed < groupBytes {
		return nil
	}
	err := w.Flush()
	w.flushed = w.Size()
	return err
}

// A leafReader copies one physical column of a row group.
type leafReader struct {
	values parquet.ValueReader
	isFlat bool // it has one value in each row
	buffer [copyRows]parquet.Value
	row    []parquet.Value // otherwise, the values of the current row so far
}

func (r *leafReader) copyTo(w *parquet.ColumnWriter, rows int) error {
	if !r.isFlat {
		return r.copyNested(w, rows)
	}
	for rows > 0 {
		n, err := r.values.ReadValues(r.buffer[:rows])
		if err != nil {
			return damaged(err)
		}
		if _, err := w.WriteRowValues(r.buffer[:n]); err != nil {
			return err
		}
		rows -= n
	}
	return nil
}

// copyNested reads one value ahead, since only the start of the next row shows that a list has ended.
func (r *leafReader) copyNested(w *parquet.ColumnWriter, rows int) error {
	const maxValues = 4_000_000
	for rows > 0 {
		_, err := r.values.ReadValues(r.buffer[:1])
		isLast := err == io.EOF && len(r.row) > 0
		if err != nil && !isLast {
			return damaged(err)
		}
		if len(r.row) > maxValues {
			return fmt.Errorf("a list has more than %d values: remove its column, or save as CSV", maxValues)
		}
		isNextRow := r.buffer[0].RepetitionLevel() == 0 && len(r.row) > 0
		if isLast || isNextRow {
			if _, err := w.WriteRowValues(r.row); err != nil {
				return err
			}
			r.row = r.row[:0]
			rows--
		}
		if !isLast {
			r.row = append(r.row, r.buffer[0].Clone())
		}
	}
	return nil
}
