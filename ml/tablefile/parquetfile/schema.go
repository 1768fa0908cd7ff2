package parquetfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// Each part of a folder has its own schema, which its writer has inferred from its rows alone. For each column, the
// table takes the type of one part, to which the values of the others can be converted.

// A storedColumn is a column as one part declares it.
type storedColumn struct {
	*parquet.Column
	part  *parquetPart
	file  *parquet.File
	arrow arrowField

	declared string        // its name and type without the unit, such as "optional double age"
	unit     time.Duration // of a duration or a timestamp, otherwise 0
	isNull   bool          // it has only nulls, so its type may be a guess
}

func storedColumns(part *parquetPart, f *parquet.File) (columns []*storedColumn) {
	fields := arrowFields(f)
	for _, column := range f.Root().Columns() {
		c := &storedColumn{Column: column, part: part, file: f, arrow: fields[column.Name()]}
		words := strings.Fields(parquet.NewSchema("m", parquet.Group{c.Name(): column}).String()) // message m { ... }
		c.declared = strings.TrimSuffix(strings.Join(words[3:len(words)-1], " "), ";")
		c.isNull = hasOnlyNulls(f, column)
		if timestamp, ok := logicalType(column).(*format.TimestampType); ok && !c.Repeated() {
			c.unit = timestamp.Unit.Value.Duration()
			c.declared = strings.Replace(c.declared, ",unit="+timestamp.Unit.String(), "", 1)
		} else if c.arrow.duration != 0 {
			c.unit = c.arrow.duration
			c.declared += " (DURATION)"
		} else if periodOf(c.arrow) != nil {
			c.declared += " (period " + frequencyOf(c.arrow) + ")"
		}
		columns = append(columns, c)
	}
	return columns
}

// logicalType returns nil for a column without one.
func logicalType(c *parquet.Column) any {
	if logical := c.Type().LogicalType(); logical != nil {
		return logical.Value
	}
	return nil
}

// hasOnlyNulls reports whether the type or the statistics of a flat column say so.
func hasOnlyNulls(f *parquet.File, c *parquet.Column) bool {
	if !c.Leaf() || !c.Optional() {
		return false
	}
	if _, ok := logicalType(c).(*format.NullType); ok {
		return true
	}
	return !slices.ContainsFunc(f.Metadata().RowGroups, func(group format.RowGroup) bool {
		return group.Columns[c.Index()].MetaData.Statistics.NullCount != group.NumRows
	})
}

// merge adapts the table's columns to those of one more part, or says how they differ.
func (p *parquetTable) merge(part *parquetPart, columns []*storedColumn) error {
	for i := range min(len(columns), len(p.stored)) {
		if err := p.mergeColumn(i, columns[i]); err != nil {
			return err
		}
	}
	first := p.parts[0]
	switch {
	case len(columns) < len(p.stored):
		return columnsDiffer(first, "lacks %.100q", p.stored[len(columns)].declared)
	case len(columns) > len(p.stored):
		return columnsDiffer(first, "also has %.100q", columns[len(p.stored)].declared)
	case !slices.Equal(part.keys, first.keys):
		return columnsDiffer(first, "has %.100q instead of %.100q", describeKeys(part), describeKeys(first))
	}
	return nil
}

func describeKeys(part *parquetPart) string {
	if part.keys == nil {
		return "no partition"
	}
	return "partition " + strings.Join(part.keys, "/")
}

func (p *parquetTable) mergeColumn(position int, next *storedColumn) error {
	have := p.stored[position]
	isSameName := next.Name() == have.Name()
	switch {
	case isSameName && next.isNull && have.Optional():
		return nil
	case isSameName && have.isNull && next.Optional():
		p.stored[position] = next
		return nil
	case next.declared != have.declared:
		return columnsDiffer(have.part, "has %.100q instead of %.100q", next.declared, have.declared)
	}
	if !have.arrow.canDescribe(next.arrow) {
		const text = "the column %.100q has different Arrow types in %s and %s: " +
			"save the predictions as CSV, or all parts with one schema"
		p.conflicts[position] = fmt.Errorf(text, have.Name(), have.part.name, next.part.name)
	}
	if next.isMorePrecise(have) {
		p.stored[position] = next
	}
	return nil
}

// mergeRange takes the table's RangeIndex from the first part that names one.
func (p *parquetTable) mergeRange(index *rangeIndex) error {
	p.index = cmp.Or(p.index, index)
	if index != nil && index.name() != p.index.name() {
		const text = "its index is named %.100q, but %.100q in an earlier part. Name one file, or give all one index"
		return fmt.Errorf(text, index.name(), p.index.name())
	}
	return nil
}

func columnsDiffer(from *parquetPart, format string, a ...any) error {
	const text = "its columns differ from those of %s: it %s. Name one file, or save all with one schema"
	return fmt.Errorf(text, from.name, fmt.Sprintf(format, a...))
}

// isMorePrecise reports whether c has a finer unit than other, or an Arrow field that other lacks.
func (c *storedColumn) isMorePrecise(other *storedColumn) bool {
	switch {
	case c.unit != other.unit:
		return c.unit < other.unit
	case c.arrow.table == nil || other.arrow.table == nil:
		return c.arrow.table != nil
	}
	return c.arrow.unit < other.arrow.unit // Parquet stores Arrow's seconds as milliseconds
}
