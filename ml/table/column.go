package table

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strings"
)

// A Column is one column of a table. Until Read is called, it has its cells as they are in the file.
type Column struct {
	Name    string
	Unnamed bool // the file has no name for it
	Form    Form

	Numbers []float64 // for each row; NaN if it is unknown. nil if these are words
	Texts   []int32   // for each row, 1 + the place of its text in Words, or 0. nil if these are numbers
	Words   []string  // the different texts
	Joined  []string  // other spellings of them

	evidence evidence
	rows     int
	unsure   bool            // Form is only one of two possible ones
	pages    []string        // the cells, with a zero byte behind each
	raw      strings.Builder // the last page
}

// Known returns how many cells have a value.
func (c *Column) Known() int { return c.evidence.known() }

// Len returns the number of rows.
func (c *Column) Len() int { return max(len(c.Numbers), len(c.Texts)) }

// Odd returns a cell that is no number, if most are numbers or dates, and yet too few of them.
func (c *Column) Odd() string {
	if e := &c.evidence; c.Form.Text && e.numbers+e.dates > e.known()/2 {
		return cmp.Or(slices.Concat(e.fewOdd, e.few)...)
	}
	return ""
}

// Unknown returns the words that stand for an unknown value in a column of numbers or dates, such as
// Refused, and how many cells have them.
func (c *Column) Unknown() (words []string, cells int) {
	if c.Form.Text {
		return nil, 0
	}
	return c.evidence.words, c.evidence.withWords
}

// UnknownUses returns how many cells have each word of Unknown.
func (c *Column) UnknownUses() []int { return c.evidence.wordUses[:len(c.evidence.words)] }

// Count returns how often each text is there, before Read. It stops after so many different ones.
func (c *Column) Count(most int) map[string]int {
	cells, texts := map[string]int{}, map[string]int{}
	for cell := range c.cells() {
		if cells[cell]++; len(cells) > most {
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

// add adds a cell as it is in the file.
func (c *Column) add(cell string) {
	const page = 64 << 10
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

func (c *Column) cells() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, page := range append(c.pages, c.raw.String()) {
			for len(page) > 0 {
				end := strings.IndexByte(page, 0)
				if !yield(page[:end]) {
					return
				}
				page = page[end+1:]
			}
		}
	}
}

// Read reads all cells in one form, which may be another one than c.Form.
func (c *Column) Read(f Form) {
	if c.Form = f; f.Text {
		c.readTexts()
	} else {
		c.Numbers = make([]float64, 0, c.rows)
		for cell := range c.cells() {
			x, ok := f.Number(cell)
			if !ok {
				x = math.NaN()
			}
			c.Numbers = append(c.Numbers, x)
		}
	}
	c.pages, c.raw = nil, strings.Builder{}
}

func (c *Column) readTexts() {
	places := map[string]int32{"": 0}
	c.Texts = make([]int32, 0, c.rows)
	for cell := range c.cells() {
		place, known := places[cell]
		if !known {
			cell = strings.Clone(cell) // else it would keep its page in memory
			text, _ := c.Form.Read(cell).Text()
			if place, known = places[text]; !known {
				c.Words = append(c.Words, text)
				place = int32(len(c.Words))
				places[text] = place
			}
			places[cell] = place
		}
		c.Texts = append(c.Texts, place)
	}
	c.joinSpellings()
}

// joinSpellings makes one text of those with the same Key: the most common one.
func (c *Column) joinSpellings() {
	if len(c.Words) > 10_000 { // these are no categories
		return
	}
	uses := c.Uses()
	groups := map[string][]int{} // the places of words that are the same
	for i, word := range c.Words {
		groups[Key(word)] = append(groups[Key(word)], i)
	}
	if len(groups) == len(c.Words) {
		return
	}
	places, words := make([]int32, 1+len(c.Words)), c.Words
	c.Words = nil
	for i, word := range words {
		if places[1+i] > 0 {
			continue // it is in the new list already
		}
		group := groups[Key(word)]
		slices.SortFunc(group, func(a, b int) int {
			return cmp.Or(cmp.Compare(uses[b], uses[a]), cmp.Compare(words[b], words[a])) // yes before YES
		})
		c.Words = append(c.Words, words[group[0]])
		for _, other := range group {
			places[1+other] = int32(len(c.Words))
			if other != group[0] {
				c.Joined = append(c.Joined, words[other])
			}
		}
	}
	for i, place := range c.Texts {
		c.Texts[i] = places[place]
	}
}

// Uses returns how many rows have each of Words.
func (c *Column) Uses() []int {
	uses := make([]int, 1+len(c.Words))
	for _, place := range c.Texts {
		uses[place]++
	}
	return uses[1:] // without the unknown ones
}

// Value returns the value of a row.
func (c *Column) Value(row int) Value {
	if c.Texts == nil {
		return Number(c.Numbers[row])
	}
	if place := c.Texts[row]; place > 0 {
		return Text(c.Words[place-1])
	}
	return Value{}
}

// Keep returns the values for which keep is true, in the memory of all. nil stays nil.
func Keep[T any](values []T, keep []bool) []T {
	kept := values[:0]
	for i, value := range values {
		if keep[i] {
			kept = append(kept, value)
		}
	}
	return kept
}
