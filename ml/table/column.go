package table

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strings"
)

// A Column is one column of a table. It holds raw, unparsed cells until Read is called.
type Column struct {
	Name    string
	Unnamed bool // the file has no name for it
	Form    Form

	IsRangeIndex bool // see tablefile.Reader.IsRangeIndex

	Numbers []float64 // value of each row, NaN if missing; nil for a text column
	Texts   []int32   // for each row, 1 + the index of its text in Words, or 0 if missing; nil for a numeric column
	Words   []string  // the distinct texts
	Joined  []string  // variant spellings that were merged into an entry of Words

	evidence evidence
	rows     int
	unsure   bool            // see IsAmbiguous
	pages    []string        // the raw cells, each terminated by a zero byte
	raw      strings.Builder // the raw cells not yet moved to pages

	originals originals
}

// NewColumn returns an empty column. hasTimestamps says that its cells will be results of Timestamp.
func NewColumn(name string, hasTimestamps bool) *Column {
	return &Column{Name: name, originals: originals{areTimestamps: hasTimestamps}}
}

// CountNonMissing returns how many cells have a value.
func (c *Column) CountNonMissing() int { return c.evidence.known() }

// Len returns the number of rows.
func (c *Column) Len() int { return max(len(c.Numbers), len(c.Texts)) }

// Odd returns one of the cells that made the column text although most of its cells are numbers or dates. For any other
// column it returns "".
func (c *Column) Odd() string {
	e := &c.evidence
	numbers := e.numbers
	if len(e.units) > fewWords { // so many suffixes are no units, but text such as the street in 88 Dawnview Way
		_, numbers = e.unit()
	}
	if c.Form.Text && numbers+e.dates > e.known()/2 {
		return cmp.Or(slices.Concat(e.fewOdd, e.few)...)
	}
	return ""
}

// MissingMarkers returns the words that stand for an unknown value in a column of numbers or dates, such as
// Refused, and how many cells have them.
func (c *Column) MissingMarkers() (words []string, cells int) {
	if c.Form.Text {
		return nil, 0
	}
	return c.evidence.words, c.evidence.withWords
}

// MissingMarkerCounts returns a cell count for each word, such as Refused, that c.MissingMarkers returns.
func (c *Column) MissingMarkerCounts() []int { return c.evidence.wordUses[:len(c.evidence.words)] }

// Count returns how often each text occurs. It must be called before Read, and stops once it exceeds limit distinct cells.
func (c *Column) Count(limit int) map[string]int {
	cells, texts := map[string]int{}, map[string]int{}
	for cell := range c.RawCells() {
		if cells[cell]++; len(cells) > limit {
			break
		}
	}
	for cell, n := range cells {
		if text := (Form{Text: true}).Read(cell); !text.IsUnknown() {
			texts[text.String()] += n
		}
	}
	return texts
}

// Scan counts a raw cell as evidence for the column's Form, without storing it.
func (c *Column) Scan(cell string) { c.evidence.see(strings.TrimSpace(cell)) }

// Added returns the number of stored cells, also before Read.
func (c *Column) Added() int { return c.rows }

// IsAmbiguous reports whether Form is a guess, because the decimal mark or the order of day and month is ambiguous.
func (c *Column) IsAmbiguous() bool { return c.unsure }

// MayBeJanuary reports whether the column's dates were taken for the months of one year, although they could be days.
func (c *Column) MayBeJanuary() bool {
	return c.Form.IsOrderGuessed && c.evidence.order.monthly() != NoOrder
}

// Add appends a raw cell, and counts it as evidence.
func (c *Column) Add(cell string) {
	const page = 64 << 10
	normal := Normalize(cell, c.originals.areTimestamps)
	c.evidence.see(normal)
	c.originals.differ = c.originals.differ || len(normal) != len(cell)
	if c.raw.Len() > page {
		c.pages = append(c.pages, c.raw.String())
		c.raw = strings.Builder{}
		c.raw.Grow(page + 1000)
	}
	if strings.IndexByte(cell, 0) >= 0 {
		cell = strings.ReplaceAll(cell, "\x00", "")
	}
	c.raw.WriteString(cell)
	c.raw.WriteByte(0)
	c.rows++
}

// RawCells returns the cells unparsed, as Normalize spells them. Call it before Read.
func (c *Column) RawCells() iter.Seq[string] { return c.cells(c.originals.differ) }

func (c *Column) originalCells() iter.Seq[string] { return c.cells(false) }

func (c *Column) cells(normalized bool) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, page := range append(c.pages, c.raw.String()) {
			for len(page) > 0 {
				end := strings.IndexByte(page, 0)
				cell := page[:end]
				if normalized {
					cell = Normalize(cell, c.originals.areTimestamps)
				}
				if !yield(cell) {
					return
				}
				page = page[end+1:]
			}
		}
	}
}

// Read parses all cells in format f, which replaces c.Form, and frees the raw cells.
func (c *Column) Read(f Form) {
	if c.Form = f; f.Text {
		c.readTexts()
	} else {
		c.Numbers = make([]float64, 0, c.rows)
		for cell := range c.RawCells() {
			x, ok := f.Number(cell)
			if !ok {
				x = math.NaN()
			}
			c.Numbers = append(c.Numbers, x)
		}
		c.keepNumberOriginals()
	}
	c.pages, c.raw = nil, strings.Builder{}
}

func (c *Column) readTexts() {
	indexes := map[string]int32{"": 0}
	changed := c.originals.differ
	c.Texts = make([]int32, 0, c.rows)
	for cell := range c.RawCells() {
		index, known := indexes[cell]
		if !known {
			cell = strings.Clone(cell) // a substring would keep a whole 64 KB block of raw cells in memory
			text, _ := c.Form.Read(cell).Text()
			changed = changed || text != cell
			if index, known = indexes[text]; !known {
				c.Words = append(c.Words, text)
				index = int32(len(c.Words))
				indexes[text] = index
			}
			indexes[cell] = index
		}
		c.Texts = append(c.Texts, index)
	}
	c.joinSpellings()
	if changed || c.Joined != nil {
		c.keepOriginals()
	}
}

// joinSpellings replaces variants of a text, such as "Yes" and "YES ", with the most common one.
func (c *Column) joinSpellings() {
	if len(c.Words) > 10_000 { // too many distinct texts to be categories
		return
	}
	uses := c.CategoryCounts()
	groups := map[string][]int{} // indexes in c.Words, by Key
	for i, word := range c.Words {
		groups[Key(word)] = append(groups[Key(word)], i)
	}
	if len(groups) == len(c.Words) {
		return
	}
	indexes, words := make([]int32, 1+len(c.Words)), c.Words
	c.Words = nil
	for i, word := range words {
		if indexes[1+i] > 0 {
			continue // already merged with an earlier spelling
		}
		group := groups[Key(word)]
		slices.SortFunc(group, func(a, b int) int {
			return cmp.Or(cmp.Compare(uses[b], uses[a]), cmp.Compare(words[b], words[a])) // on a tie, prefer yes to YES
		})
		c.Words = append(c.Words, words[group[0]])
		for _, other := range group {
			indexes[1+other] = int32(len(c.Words))
			if other != group[0] {
				c.Joined = append(c.Joined, words[other])
			}
		}
	}
	for i, index := range c.Texts {
		c.Texts[i] = indexes[index]
	}
}

// CategoryCounts returns the number of rows for each distinct text, in the order of c.Words.
func (c *Column) CategoryCounts() []int {
	uses := make([]int, 1+len(c.Words))
	for _, index := range c.Texts {
		uses[index]++
	}
	return uses[1:] // entry 0 counts the missing values
}

// Value returns the value of a row.
func (c *Column) Value(row int) Value {
	if c.Texts == nil {
		return Number(c.Numbers[row])
	}
	if index := c.Texts[row]; index > 0 {
		return Text(c.Words[index-1])
	}
	return Value{}
}

// Filter filters values in place, and returns the entries for which keep is true. nil stays nil.
func Filter[T any](values []T, keep []bool) []T {
	kept := values[:0]
	for i, value := range values {
		if keep[i] {
			kept = append(kept, value)
		}
	}
	return kept
}

// Pick returns the values at the given indexes, or nil if values is nil.
func Pick[S ~[]E, E any](values S, indexes []int) S {
	if values == nil {
		return nil
	}
	picked := make(S, len(indexes))
	for k, i := range indexes {
		picked[k] = values[i]
	}
	return picked
}
