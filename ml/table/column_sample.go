package table

import "strings"

// KeepCells removes the raw cells for which keep is false, and returns the size of the others. It needs memory for only
// one more page. Call it before Read, and call Rescan after the last time.
func (c *Column) KeepCells(keep []bool) (bytes int) {
	c.pages = append(c.pages, c.raw.String())
	c.raw = strings.Builder{}
	c.rows = 0
	row := 0
	for i, page := range c.pages {
		var kept strings.Builder
		kept.Grow(len(page))
		for ; page != ""; row++ {
			end := 1 + strings.IndexByte(page, 0)
			if keep[row] {
				kept.WriteString(page[:end])
				c.rows++
			}
			page = page[end:]
		}
		c.pages[i] = kept.String()
		bytes += kept.Len()
	}
	return bytes - c.rows // without the zero bytes
}

// Rescan replaces the evidence for the column's Form by that of the stored cells.
func (c *Column) Rescan() {
	c.evidence = evidence{}
	for cell := range c.RawCells() {
		c.evidence.see(cell)
	}
}
