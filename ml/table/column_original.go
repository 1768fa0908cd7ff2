package table

import "strings"

// originals has a column's cells as the file has them, where the parsed values do not tell.
type originals struct {
	text     string             // the spellings, each terminated by a zero byte
	starts   []uint32           // for each row, where its spelling starts in text; nil if not needed
	byNumber map[float64]string // replaces both if there are few numbers, each with one spelling

	areTimestamps bool // the cells are Parquet timestamps
	differ        bool // normalize changes some cell
}

// Normalize returns the spelling of a cell that is parsed and hashed: trimmed or, for a result of Timestamp, in UTC and
// whole seconds.
func Normalize(cell string, isTimestamp bool) string {
	if isTimestamp {
		return utcSeconds(cell)
	}
	return strings.TrimSpace(cell)
}

// Cell returns the value of a row with its original text.
func (c *Column) Cell(row int) Value {
	v := c.Value(row)
	switch {
	case c.originals.starts != nil:
		cell, _, _ := strings.Cut(c.originals.text[c.originals.starts[row]:], "\x00")
		return v.WithOriginal(cell)
	case c.Form.Text:
		return v
	}
	if cell, ok := c.originals.byNumber[c.Numbers[row]]; ok {
		return v.WithOriginal(cell)
	}
	return v
}

// HasFewNumbers reports whether the column has so few distinct numbers that they may be categories.
func (c *Column) HasFewNumbers() bool { return len(c.evidence.few) <= fewNumbers }

// HasCodes reports whether the column has zero-padded codes or long ids, which lose digits as numbers.
func (c *Column) HasCodes() bool { return c.evidence.hasCodes }

// HasSymbols reports whether the column has numbers that are written with a unit, a currency or in several parts.
func (c *Column) HasSymbols() bool {
	return !c.Form.Text && !c.Form.Fractions && c.Form.Date == "" && (c.evidence.hasSymbols || c.Form.Notation != "")
}

// KeepRows removes the rows for which keep is false. Call it after Read.
func (c *Column) KeepRows(keep []bool) {
	c.Numbers = Filter(c.Numbers, keep)
	c.Texts = Filter(c.Texts, keep)
	c.originals.starts = Filter(c.originals.starts, keep)
}

// keepOriginals stores the original text of each row.
func (c *Column) keepOriginals() {
	const maxShared = 10_000 // more spellings than this rarely repeat
	var text strings.Builder
	shared, starts := map[string]uint32{}, make([]uint32, 0, c.rows)
	for cell := range c.originalCells() {
		start, known := shared[cell]
		if !known {
			start = uint32(text.Len())
			text.WriteString(cell)
			text.WriteByte(0)
			if len(shared) < maxShared {
				shared[cell] = start
			}
		}
		starts = append(starts, start)
	}
	c.originals.text, c.originals.starts = text.String(), starts
}

// keepNumberOriginals stores the originals of a numeric column that a model may take as strings: dates, codes, numbers with
// units, and possible categories. A column of plain numbers takes no memory per row.
func (c *Column) keepNumberOriginals() {
	e := &c.evidence
	isFormatted := c.Form.Date != "" || c.Form.Notation != "" || e.hasSymbols || e.hasCodes
	if isFormatted || c.HasFewNumbers() && e.odd+e.marks+e.dates > 0 {
		c.keepOriginals()
		return
	}
	if !c.HasFewNumbers() {
		return
	}
	c.originals.byNumber = map[float64]string{}
	for _, cell := range e.few {
		x, _ := c.Form.Number(cell)
		c.originals.byNumber[x] = cell
	}
	if len(c.originals.byNumber) < len(e.few) { // such as the versions 1.1 and 1.10
		c.keepOriginals()
	}
}
