package table

import "strings"

// Cell returns the value of a row with its original text.
func (c *Column) Cell(row int) Value {
	v := c.Value(row)
	switch {
	case c.originals != nil:
		return v.WithOriginal(c.spellings[c.originals[row]])
	case c.Form.Text:
		return v.WithOriginal(v.text)
	}
	if cell, ok := c.fewSpellings[c.Numbers[row]]; ok {
		return v.WithOriginal(cell)
	}
	return v
}

// HasFewNumbers reports whether the column has so few distinct numbers that they may be categories.
func (c *Column) HasFewNumbers() bool { return len(c.evidence.few) <= fewNumbers }

// HasCodes reports whether the column has zero-padded codes or long ids, which lose digits as numbers.
func (c *Column) HasCodes() bool { return c.evidence.hasCodes }

// KeepRows removes the rows for which keep is false. Call it after Read.
func (c *Column) KeepRows(keep []bool) {
	c.Numbers = Filter(c.Numbers, keep)
	c.Texts = Filter(c.Texts, keep)
	c.originals = Filter(c.originals, keep)
}

// keepOriginals stores the original text of each row.
func (c *Column) keepOriginals() {
	const maxShared = 10_000 // more spellings than this rarely repeat
	indexes := map[string]int32{}
	c.originals = make([]int32, 0, c.rows)
	for cell := range c.untrimmedCells() {
		index, known := indexes[cell]
		if !known {
			index = int32(len(c.spellings))
			c.spellings = append(c.spellings, strings.Clone(cell))
			if len(indexes) < maxShared {
				indexes[cell] = index
			}
		}
		c.originals = append(c.originals, index)
	}
}

// keepNumberOriginals stores the originals of a numeric column that a model may take as strings: dates, codes, numbers with
// units, and possible categories. A column of plain numbers takes no memory per row.
func (c *Column) keepNumberOriginals() {
	e := &c.evidence
	isFormatted := c.Form.Date != "" || c.Form.Unit != "" || c.Form.Notation != "" || c.Form.Percent
	if isFormatted || e.hasCodes || e.odd+e.marks > 0 || len(e.units) > 0 {
		c.keepOriginals()
		return
	}
	if !c.HasFewNumbers() {
		return
	}
	c.fewSpellings = map[float64]string{}
	for _, cell := range e.few {
		x, _ := c.Form.Number(cell)
		c.fewSpellings[x] = cell
	}
	if len(c.fewSpellings) < len(e.few) { // such as the versions 1.1 and 1.10
		c.keepOriginals()
	}
}
