package table

import (
	"math"
	"slices"
	"strings"
)

// DropTotals replaces the columns by ones without the rows whose numbers are sums of other rows. It marks those rows, and
// returns the first of them. Both results are nil if there are none. Call it before InferForms.
func DropTotals(columns []*Column) (isTotal []bool, first []string) {
	rows := amounts(columns)
	isTotal = findTotals(rows)
	if isTotal == nil { // totals may also come above the rows that they sum
		slices.Reverse(rows)
		isTotal = findTotals(rows)
		slices.Reverse(isTotal)
	}
	if isTotal == nil {
		return nil, nil
	}
	for j, old := range columns {
		c, row := &Column{Name: old.Name, Unnamed: old.Unnamed}, 0
		c.originals = old.originals
		for cell := range old.originalCells() {
			if !isTotal[row] {
				c.Add(cell)
			} else if len(first) == j {
				first = append(first, strings.Clone(strings.TrimSpace(cell)))
			}
			row++
		}
		columns[j] = c
	}
	return isTotal, first
}

// amounts returns each row's values in the first numeric columns, with 0 for missing ones. It returns nil for a large
// table, which is assumed to be machine-written and free of totals.
func amounts(columns []*Column) [][]float64 {
	const rowLimit, columnLimit = 50_000, 20
	if len(columns) == 0 || columns[0].rows > rowLimit {
		return nil
	}
	rows := make([][]float64, columns[0].rows)
	for _, c := range columns {
		form, sure := c.evidence.form()
		if !sure { // 3.546 could be a decimal or 3546; totals are large, so assume a thousands separator
			form.Comma = strings.Contains(c.evidence.anAmbiguous, ".")
		}
		if form.Text || form.Date != "" || len(rows) > 0 && len(rows[0]) == columnLimit {
			continue
		}
		i := 0
		for cell := range c.RawCells() {
			x, _ := form.Number(cell)
			rows[i] = append(rows[i], x)
			i++
		}
	}
	return rows
}

// A block holds the running column sums of consecutive rows.
type block struct {
	rows    int
	sums    []float64
	largest []float64 // largest absolute value in each column
}

// findTotals marks each row that is the sum of the rows above it, starting at the top or after an earlier total.
// Small numbers can add up by chance, so it returns nil unless the totals cover most rows.
func findTotals(rows [][]float64) []bool {
	const minRows, maxBlocks = 8, 100
	if len(rows) == 0 {
		return nil
	}
	newBlock := func() *block {
		return &block{sums: make([]float64, len(rows[0])), largest: make([]float64, len(rows[0]))}
	}
	isTotal, blocks := make([]bool, len(rows)), []*block{newBlock()}
	withTotals, totals, covered := newBlock(), 0, 0 // withTotals also sums subtotal rows, as a spreadsheet's SUM of a column does
	for i, row := range rows {
		isTotal[i] = withTotals.addsUpTo(row) || slices.ContainsFunc(blocks, func(b *block) bool { return b.addsUpTo(row) })
		withTotals.add(row)
		if !isTotal[i] {
			for _, b := range blocks {
				b.add(row)
			}
			continue
		}
		totals, covered = totals+1, blocks[0].rows
		if blocks = append(blocks, newBlock()); len(blocks) > maxBlocks {
			blocks = slices.Delete(blocks, 1, 2)
		}
	}
	if covered < minRows || 2*covered < len(rows)-totals || 2*covered < 3*totals { // last test: a repeated row is no total of one row
		return nil
	}
	return isTotal
}

func (b *block) add(row []float64) {
	b.rows++
	for j, x := range row {
		b.sums[j], b.largest[j] = b.sums[j]+x, max(b.largest[j], math.Abs(x))
	}
}

// addsUpTo reports whether row is the block's total. Not every column must match, since a total row may also hold means or
// a year.
func (b *block) addsUpTo(row []float64) bool {
	sums, rounding := 0, 0.005
	if len(row) == 1 {
		rounding = 1e-9
	}
	for j, x := range row {
		if (b.rows == 1 || math.Abs(x) > b.largest[j]) && math.Abs(x-b.sums[j]) < rounding*math.Abs(x) {
			sums++
		}
	}
	if b.rows == 1 { // the total of one row is a copy of it; neighbouring rows often share a few values, so most must match
		return sums > 1 && 4*sums >= 3*len(row)
	}
	return sums > 0 && sums >= min(2, len(row)) && 4*sums >= len(row)
}
