package parquetfile

import (
	"errors"
	"fmt"
	"math"

	"github.com/parquet-go/parquet-go"
)

// A valueReader reads one leaf column of a row group.
type valueReader interface {
	parquet.ValueReader
	Close() error
}

// values returns a reader for each leaf of a stored column. They have the table's type, whatever the part declares.
func (g *rowGroup) values(c *parquetColumn) (readers []valueReader) {
	own := g.stored[c.position]
	if own.isNullFor(c.stored) {
		for range leavesOf(c.stored.Column) {
			readers = append(readers, nullValues{})
		}
		return readers
	}
	for _, leaf := range leavesOf(own.Column) {
		var r valueReader = parquet.NewColumnChunkValueReader(g.ColumnChunks()[leaf.Index()])
		if own.unit != c.stored.unit {
			r = convertedValues{valueReader: r, from: own, to: c.stored}
		}
		readers = append(readers, r)
	}
	return readers
}

// isNullFor reports whether c has only nulls, and another type than the table's column.
func (c *storedColumn) isNullFor(table *storedColumn) bool {
	return c.isNull && (c.declared != table.declared || c.unit != table.unit)
}

// nullValues reads nulls without end.
type nullValues struct{}

func (nullValues) ReadValues(values []parquet.Value) (int, error) {
	clear(values)
	return len(values), nil
}

func (nullValues) Close() error { return nil }

// convertedValues reads durations or timestamps in a finer unit.
type convertedValues struct {
	valueReader
	from, to *storedColumn
}

var errOverflow = errors.New("name one file, or save all with one unit")

func (r convertedValues) ReadValues(values []parquet.Value) (int, error) {
	factor := int64(r.from.unit / r.to.unit)
	n, err := r.valueReader.ReadValues(values)
	for i, v := range values[:n] {
		if v.IsNull() {
			continue
		}
		if v.Int64() > math.MaxInt64/factor || v.Int64() < math.MinInt64/factor {
			const text = "the column %.100q has a value that is out of range in units of %v, which %s has: %w"
			return 0, fmt.Errorf(text, r.from.Name(), r.to.unit, r.to.part.name, errOverflow)
		}
		values[i] = parquet.Int64Value(v.Int64()*factor).Level(0, v.DefinitionLevel(), v.Column())
	}
	return n, err
}
