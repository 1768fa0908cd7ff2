package parquetfile

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/parquet-go/parquet-go"

	"caucus/ml/table"
	"caucus/ml/tablefile"
)

// blockCells is about how many cells are decoded at once. They fit into the processor's cache.
const blockCells = 8192

// parquetRows reads a parquetTable. It holds one page of each column, and one block of rows.
type parquetRows struct {
	parquetTable
	layout tablefile.Layout

	opened  int           // number of parts that were opened
	groups  []rowGroup    // the remaining ones of the last of these
	group   *groupReader  // nil between groups
	block   []table.Value // the decoded rows that were not yet returned, one after another
	skipped map[int]bool  // columns that are not decoded
	done    int64         // number of decoded rows
	bytes   int           // total size of the cells that Next has returned
}

// Next implements tablefile.Parquet.
func (p *parquetRows) Next() ([]string, error) {
	raw, err := p.NextRaw()
	cells := table.AppendFormatted(make([]string, 0, len(raw)), raw)
	if p.layout.Streamed {
		return cells, err
	}
	for _, cell := range cells {
		p.bytes += 1 + len(cell)
	}
	if p.bytes > tablefile.MaxUnpacked {
		return nil, errTooLarge
	}
	return cells, err
}

var errTooLarge = fmt.Errorf("this Parquet file exceeds %d MB when decompressed: save it as CSV", tablefile.MaxUnpacked>>20)

// NextRaw implements tablefile.Parquet.
func (p *parquetRows) NextRaw() (raw []table.Value, err error) {
	if len(p.block) == 0 {
		if p.block, err = p.readBlock(nil); err != nil {
			return nil, err
		}
	}
	width := len(p.columns)
	raw = p.block[:width:width]
	p.block = p.block[width:]
	return raw, nil
}

// readBlock returns at least one row, or io.EOF. It may overwrite spare, an earlier block.
func (p *parquetRows) readBlock(spare []table.Value) ([]table.Value, error) {
	if p.group == nil {
		if err := p.nextGroup(); err != nil {
			return nil, err
		}
	}
	g := p.group
	block, err := g.read(p.columns, p.skipped, spare)
	if err != nil {
		return nil, g.part.named(err)
	}
	if g.done == g.NumRows() {
		g.close()
		p.group = nil
	}
	p.done += int64(len(block) / len(p.columns))
	if p.layout.Progress != nil {
		p.layout.Progress(float64(p.done) / float64(p.rows))
	}
	return block, nil
}

func (p *parquetRows) nextGroup() (err error) {
	for ; len(p.groups) == 0; p.opened++ {
		if p.opened == len(p.parts) {
			return io.EOF
		}
		if p.groups, err = p.parts[p.opened].groups(); err != nil {
			return err
		}
	}
	p.group = &groupReader{
		rowGroup: p.groups[0],
		readers:  map[int]valueReader{},
		buffer:   make([]parquet.Value, min(p.groups[0].NumRows(), int64(16+blockCells/len(p.columns)))),
	}
	p.groups = p.groups[1:]
	return nil
}

// Scan gives each column the evidence for its form. A column of declared numbers is read only until that is certain:
// it has a value, and a decimal point if it can have one, which settles ambiguous text in other columns.
func (p *parquetRows) Scan(columns []*table.Column) (err error) {
	var block []table.Value
	p.skipped = map[int]bool{}
	for size := 0; len(p.skipped) < len(columns); {
		block, err = p.readBlock(block)
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		for j, c := range columns {
			declared := &p.columns[j]
			for i := j; i < len(block) && !p.skipped[j]; i += len(columns) {
				size += 1 + block[i].TextSize()
				if x, ok := block[i].Number(); ok && c.CountNonMissing() > 0 && x == float64(int32(x)) {
					continue // another whole number is no news
				}
				cell := table.FormatRaw(block[i])
				c.Scan(cell)
				hasPoint := declared.isFloat && strings.Contains(cell, ".")
				if hasPoint || declared.isInteger && cell != "" {
					p.skipped[j] = true
				}
			}
		}
		if !p.layout.Streamed && size > tablefile.MaxUnpacked {
			return errTooLarge
		}
	}
	if p.layout.Progress != nil && p.done < p.rows {
		p.layout.Progress(1)
	}
	return nil
}

// A groupReader decodes a row group, block by block.
type groupReader struct {
	rowGroup
	readers map[int]valueReader // by the column's position in the file
	buffer  []parquet.Value     // has one value for each row of a block
	done    int64               // number of decoded rows
	bytes   int64               // their size; a dictionary can make that far more than is declared
}

func (g *groupReader) read(columns []parquetColumn, skipped map[int]bool, spare []table.Value) (block []table.Value, err error) {
	defer recoverDamaged(&err)
	width := len(columns)
	rows := int(min(int64(len(g.buffer)), g.NumRows()-g.done))
	block = slices.Grow(spare[:0], rows*width)[:rows*width]
	if g.bytes += int64(len(block)); g.bytes > tablefile.MaxUnpacked {
		return nil, groupTooLarge(g.bytes)
	}
	for j := range columns {
		switch c := &columns[j]; {
		case skipped[j]:
		case c.stored == nil:
			for i := range rows {
				block[i*width+j] = table.Text(g.implied(c, g.done+int64(i)))
			}
		case c.isFlat():
			if err := g.readColumn(c, rows, block[j:], width); err != nil {
				return nil, err
			}
		}
	}
	g.done += int64(rows)
	return block, nil
}

// readColumn decodes the next values of a column to into[0], into[stride] and so on.
func (g *groupReader) readColumn(c *parquetColumn, rows int, into []table.Value, stride int) error {
	if g.readers[c.position] == nil {
		g.readers[c.position] = g.values(c)[0]
	}
	for row := 0; row < rows; {
		n, err := g.readers[c.position].ReadValues(g.buffer[:rows-row])
		if err != nil {
			return damaged(err)
		}
		for _, v := range g.buffer[:n] {
			raw := c.raw(v)
			if g.bytes += int64(raw.TextSize()); g.bytes > tablefile.MaxUnpacked {
				return groupTooLarge(g.bytes)
			}
			into[row*stride] = raw
			row++
		}
	}
	return nil
}

// close returns the buffers of the pages to the library.
func (g *groupReader) close() {
	for _, reader := range g.readers {
		reader.Close()
	}
}
