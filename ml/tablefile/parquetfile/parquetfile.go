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

	packed, unpacked int64 // size of the files, and the uncompressed size that they declare
}

// A parquetColumn is stored in the files, is a rangeIndex, or is a key of the partitions.
type parquetColumn struct {
	name        string
	stored      *parquet.Column
	parquetType // of a flat stored column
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
	for _, part := range parts {
		if err := rows.add(part); err != nil {
			return nil, part.named(err)
		}
		if !layout.Streamed && rows.unpacked > tablefile.UnpackedLimit(rows.packed) {
			const text = "this Parquet file is too large when decompressed (%d MB): save it as CSV"
			return nil, part.named(fmt.Errorf(text, rows.unpacked>>20))
		}
	}
	rows.findColumns(layout)
	return rows, nil
}

// Columns implements tablefile.Parquet.
func (p *parquetTable) Columns() (columns []tablefile.ParquetColumn) {
	for _, c := range p.columns {
		columns = append(columns, tablefile.ParquetColumn{
			Name:         c.name,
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
	if difference := firstDifference(describeColumns(part, f), describeColumns(p.parts[0], p.first)); difference != "" {
		const text = "its columns differ from those of %s: %s. Name one file, or save all with one schema"
		return fmt.Errorf(text, p.parts[0].name, difference)
	}
	return nil
}

func groupTooLarge(bytes int64) error {
	return fmt.Errorf("a row group of this Parquet file is too large when decompressed (%d MB or more): "+
		"save it with a smaller row_group_size, or as CSV", bytes>>20)
}

// describeColumns returns the names and types of a part's columns, such as "optional double age".
func describeColumns(part *parquetPart, f *parquet.File) (columns []string) {
	for _, c := range f.Root().Columns() {
		words := strings.Fields(parquet.NewSchema("m", parquet.Group{c.Name(): c}).String()) // message m { ... }
		columns = append(columns, strings.TrimSuffix(strings.Join(words[3:len(words)-1], " "), ";"))
	}
	for _, key := range part.keys {
		columns = append(columns, "partition "+key)
	}
	return columns
}

func firstDifference(got, want []string) string {
	for i := range max(len(got), len(want)) {
		switch {
		case i == len(got):
			return fmt.Sprintf("it lacks %.100q", want[i])
		case i == len(want):
			return fmt.Sprintf("it also has %.100q", got[i])
		case got[i] != want[i]:
			return fmt.Sprintf("it has %.100q instead of %.100q", got[i], want[i])
		}
	}
	return ""
}

func (p *parquetTable) findColumns(o tablefile.Layout) {
	if index := namedRange(p.first); index != nil && !o.SkipRangeIndex {
		p.columns = append(p.columns, parquetColumn{name: fmt.Sprint(index.Name), isRange: true})
	}
	types := arrowTypes(p.first)
	for _, stored := range indexFirst(p.first) {
		c := parquetColumn{name: stored.Name(), stored: stored}
		if strings.HasPrefix(c.name, "__index_level_") { // row hashes depend on reading it by its Parquet type alone
			delete(types, c.name)
		}
		if stored.Leaf() && !stored.Repeated() {
			c.parquetType = newParquetType(stored.Type(), types[c.name])
		}
		p.columns = append(p.columns, c)
	}
	if p.parts == nil {
		return
	}
	for i, key := range p.parts[0].keys {
		if !slices.ContainsFunc(p.columns, func(c parquetColumn) bool { return c.name == key }) { // Polars stores it, too
			p.columns = append(p.columns, parquetColumn{name: key, key: i})
		}
	}
}

// A rowGroup is a row group with its place in the table.
type rowGroup struct {
	parquet.RowGroup
	part  *parquetPart
	index *rangeIndex // nil if the part has none
	first int64       // number of rows of the part before this group
}

// groups returns the row groups that have rows.
func (p *parquetPart) groups() (groups []rowGroup, err error) {
	f, err := p.open()
	if err != nil {
		return nil, p.named(err)
	}
	next := rowGroup{part: p, index: namedRange(f)}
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
	}
	return fmt.Errorf("this Parquet file is damaged (%v): download it again, or save it as CSV", err)
}

func recoverDamaged(err *error) {
	if problem := recover(); problem != nil {
		*err = damaged(fmt.Errorf("%v", problem))
	}
}
