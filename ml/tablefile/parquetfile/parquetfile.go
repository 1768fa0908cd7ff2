// Package parquetfile reads and writes Parquet files. Importing it lets package tablefile open them.
package parquetfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/parquet-go/parquet-go"

	"caucus/ml/tablefile"
)

func init() { tablefile.RegisterParquet(open) }

// A parquetTable describes a Parquet file, or the parts in a folder. It holds no rows.
type parquetTable struct {
	parts   []*parquetPart // those that have rows
	first   *parquet.File  // the metadata of the first one
	columns []parquetColumn
	rows    int64

	stored    []*storedColumn // in the order of the files, each from the part whose type the table takes
	conflicts map[int]error   // by index in stored: why a column cannot be copied
	index     *rangeIndex     // nil if no part has a named one

	packed, unpacked int64 // size of the files, and the uncompressed size that they declare
}

// A parquetColumn is stored in the files, is a rangeIndex, or is a key of the partitions.
type parquetColumn struct {
	name        string
	stored      *storedColumn
	position    int // index in parquetTable.stored
	parquetType     // of a flat stored column
	isRange     bool
	key         int // index in parquetPart.keys
}

func (c *parquetColumn) isFlat() bool { return c.kind != nil }

// open checks the metadata of all parts, so that a bad one fails before any work is done.
func open(file *os.File, names []string, layout tablefile.Layout) (_ tablefile.Parquet, err error) {
	parts, err := findParts(file, names)
	if err != nil {
		return nil, err
	}
	defer recoverDamaged(&err)
	rows := &parquetRows{layout: layout}
	rows.conflicts = map[int]error{}
	for _, part := range parts {
		if err := rows.add(part); err != nil {
			return nil, part.named(err)
		}
		if !layout.Streamed && rows.unpacked > tablefile.UnpackedLimit(rows.packed) {
			const text = "this Parquet file is too large when decompressed (%d MB): %s. Save it as CSV"
			return nil, part.named(fmt.Errorf(text, rows.unpacked>>20, tablefile.UnpackedRule))
		}
	}
	rows.findColumns(layout)
	return rows, nil
}

// Columns implements tablefile.Parquet.
func (p *parquetTable) Columns() (columns []tablefile.ParquetColumn) {
	for _, c := range p.columns {
		columns = append(columns, tablefile.ParquetColumn{
			Name:         textOrHex(c.name),
			IsNested:     c.stored != nil && !c.isFlat(),
			IsTimestamp:  c.isTimestamp,
			IsRangeIndex: c.isRange,
		})
	}
	return columns
}

// add appends a part. It skips an empty one, whose types pandas and Dask can only guess.
func (p *parquetTable) add(part *parquetPart) error {
	f, err := part.open()
	if err != nil {
		return err
	}
	if p.parts == nil {
		p.first = f
		p.stored = storedColumns(part, f)
		p.index = namedRange(f)
	}
	p.packed += part.info.Size()
	var rows int64
	for _, group := range f.Metadata().RowGroups {
		if group.TotalByteSize > tablefile.UnpackedLimit(p.packed) {
			return groupTooLarge(group.TotalByteSize)
		}
		p.unpacked += group.TotalByteSize
		rows += group.NumRows
	}
	if rows == 0 {
		return nil
	}
	p.rows += rows
	p.parts = append(p.parts, part)
	if err := p.merge(part, storedColumns(part, f)); err != nil {
		return err
	}
	return p.mergeRange(namedRange(f))
}

func groupTooLarge(bytes int64) error {
	return fmt.Errorf("a row group of this Parquet file is too large when decompressed (%d MB or more). "+
		"For each, %s. Save it with a smaller row_group_size, or as CSV", bytes>>20, tablefile.UnpackedRule)
}

func (p *parquetTable) findColumns(o tablefile.Layout) {
	if p.index != nil && !o.SkipRangeIndex {
		p.columns = append(p.columns, parquetColumn{name: p.index.name(), isRange: true})
	}
	for _, position := range indexFirst(p.first) {
		stored := p.stored[position]
		c := parquetColumn{name: stored.Name(), stored: stored, position: position}
		arrow := stored.arrow
		if strings.HasPrefix(c.name, "__index_level_") { // row hashes depend on reading it without Arrow's zone and unit
			arrow = arrowField{extension: arrow.extension}
		}
		if stored.Leaf() && !stored.Repeated() {
			c.parquetType = newParquetType(stored.Type(), arrow)
		}
		p.columns = append(p.columns, c)
	}
	if p.parts == nil {
		return
	}
	for i, key := range p.parts[0].keys {
		isKey := func(c parquetColumn) bool { return textOrHex(c.name) == key }
		if !slices.ContainsFunc(p.columns, isKey) { // Polars stores it, too
			p.columns = append(p.columns, parquetColumn{name: key, key: i})
		}
	}
}

// A rowGroup is a row group with its place in the table.
type rowGroup struct {
	parquet.RowGroup
	part   *parquetPart
	stored []*storedColumn // the columns of the part
	index  *rangeIndex     // nil if the part has none
	first  int64           // number of rows of the part before this group
}

// groups returns the row groups that have rows.
func (p *parquetPart) groups() (groups []rowGroup, err error) {
	f, err := p.open()
	if err != nil {
		return nil, p.named(err)
	}
	next := rowGroup{part: p, stored: storedColumns(p, f), index: namedRange(f)}
	for _, group := range f.RowGroups() {
		if group.NumRows() > 0 {
			next.RowGroup = group
			groups = append(groups, next)
			next.first += group.NumRows()
		}
	}
	return groups, nil
}

// implied returns a row's cell in a column that is not stored.
func (g *rowGroup) implied(c *parquetColumn, row int64) string {
	switch {
	case !c.isRange:
		return g.part.values[c.key]
	case g.index == nil:
		return ""
	}
	return strconv.FormatInt(g.index.Start+(g.first+row)*g.index.Step, 10)
}

// damaged explains an error of the Parquet library, unless the file system has caused it.
func damaged(err error) error {
	if cause, ok := errors.AsType[*fs.PathError](err); ok {
		return cause
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errChanged):
		return errChanged
	case errors.Is(err, errOverflow):
		return err
	}
	return fmt.Errorf("this Parquet file is damaged (%v): download it again, or save it as CSV", err)
}

func recoverDamaged(err *error) {
	if problem := recover(); problem != nil {
		*err = damaged(fmt.Errorf("%v", problem))
	}
}
