package ml

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/ml/table"
)

// MinRows is the privacy threshold: a value is disclosed to other members only if at least this many rows share it.
const MinRows = 5

// Redacted returns the copy of c that may be sent to other members. All code that sends a card must use it. It drops categories
// of fewer than max(minRows, MinRows) rows, trims the ranges to rest on as many, and rounds the numbers. Labels stay,
// because predictions reveal them anyway.
func (c Card) Redacted(minRows int) Card {
	if c.Least == 0 { // otherwise it has been published already
		c = c.Trimmed(minRows)
	}
	c.Least, c.Columns = max(minRows, MinRows), slices.Clone(c.Columns)
	c.Facts = c.Facts.redacted(c.Least)
	tooFew := func(rows int) bool { return rows > 0 && rows < c.Least } // 0 means that the count is unknown
	if c.Number != nil && tooFew(c.Rows) {
		c.Number = &NumberCard{Error: c.Number.Error, Most: c.Number.Most, Form: c.Number.Form, NonNegative: c.Number.NonNegative}
		c.Facts = nil // Facts.Fixed, the error of always predicting the median, would reveal how far apart these few targets are
	}
	for i := range c.Columns {
		column := &c.Columns[i]
		if c.Number != nil && column.hasGaps(c.Rows, c.Least) {
			column.HasGaps = true
		}
		if c.isPrivate(column) {
			column.removeValues()
		}
		if tooFew(cmp.Or(column.Filled, c.Rows)) {
			column.removeRange()
		}
		*column = column.WithoutRareTexts(c.Least)
	}
	return c.Rounded()
}

// WithoutRareTexts returns c without the categories and missing-value texts that are known to have fewer than minRows rows.
func (c Column) WithoutRareTexts(minRows int) Column {
	if c.Uses == nil || minRows == 0 {
		return c
	}
	isRare := func(word string) bool { return c.Uses[word] < minRows }
	before := len(c.Values) + len(c.Unknown)
	c.Values = without(c.Values, isRare)
	c.Unknown = without(c.Unknown, isRare)
	c.Hidden += before - len(c.Values) - len(c.Unknown)
	c.Uses = maps.Clone(c.Uses)
	maps.DeleteFunc(c.Uses, func(word string, _ int) bool { return isRare(word) })
	return c
}

// hasGaps reports whether 5% of the rows, and minRows at least, are known to lack a value.
func (c *Column) hasGaps(rows, minRows int) bool {
	filled := c.Filled
	if c.Text && c.Hidden == 0 {
		for _, n := range c.Uses {
			filled += n
		}
	}
	return filled > 0 && rows-filled >= max(minRows, rows/20)
}

// CountPersons returns how many persons have each text in c.Uses. persons is equal for the rows of one person.
func (c Column) CountPersons(persons []int32, cell func(row int) Value) map[string]int {
	if c.Uses == nil {
		return nil
	}
	type use struct {
		text   string
		person int32
	}
	seen := map[use]bool{}
	counts := map[string]int{}
	for text := range c.Uses {
		counts[text] = 0
	}
	for row, person := range persons {
		value := cell(row)
		u := use{value.String(), person}
		if value.IsUnknown() {
			u.text = strings.TrimSpace(value.Original())
		}
		if _, isListed := counts[u.text]; isListed && !seen[u] {
			seen[u] = true
			counts[u.text]++
		}
	}
	return counts
}

// CountingPersons returns c with the results of CountPersons, one for each column, in place of its row counts. Redacted
// then hides the categories of few persons.
func (c Card) CountingPersons(counts []map[string]int) Card {
	if counts == nil {
		return c
	}
	c.PersonCounts = counts
	c.Columns = slices.Clone(c.Columns)
	for j, column := range c.Columns[:min(len(c.Columns), len(counts))] {
		c.Columns[j].Uses = maps.Clone(column.Uses)
		for text, rows := range column.Uses {
			c.Columns[j].Uses[text] = min(rows, counts[j][text])
		}
	}
	return c
}

// isPrivate reports whether nothing but the name and the type of a column may be published.
func (c Card) isPrivate(column *Column) bool {
	return slices.Contains(c.Dropped, column.Name) || slices.Contains(c.Persons.Features, column.Name) || column.MayIdentifyPersons()
}

// removeValues deletes everything that c says about its training data, except how to parse a cell.
func (c *Column) removeValues() {
	c.Hidden = min(1, c.Hidden+len(c.Values)) // a text column without any category would count as free text
	c.Values, c.Unknown, c.Cycles = nil, nil, nil
	c.removeRange()
	c.Tells, c.Empty = 0, false
	c.HasGaps = false
}

// HasRange reports whether the column's Min and Max are known.
func (c *Column) HasRange() bool { return c.Min != 0 || c.Max != 0 }

// Widen extends c's range to include the range of other.
func (c *Column) Widen(other Column) {
	switch {
	case !other.HasRange():
		c.Typical = cmp.Or(c.Typical, other.Typical)
	case !c.HasRange():
		c.Min, c.Max, c.Typical = other.Min, other.Max, other.Typical
	default:
		c.Min, c.Max = min(c.Min, other.Min), max(c.Max, other.Max)
	}
}

// HiddenRanges returns the columns of c whose rounded range is not the one on its redacted card.
func (c Card) HiddenRanges(redacted Card) (hidden []Column) {
	for i, column := range c.Columns[:min(len(c.Columns), len(redacted.Columns))] {
		own, published := column.rounded(), redacted.Columns[i]
		if own.HasRange() && (own.Min != published.Min || own.Max != published.Max) {
			hidden = append(hidden, column)
		}
	}
	return hidden
}

// WithZeroCounts returns c with an empty Uses in each column that lists categories but has no row counts. Redacted then
// removes those categories as rare; with a nil Uses it would keep them all.
func (c Card) WithZeroCounts() Card {
	c.Columns = slices.Clone(c.Columns)
	for i, column := range c.Columns {
		if column.Uses == nil && len(column.Values)+len(column.Unknown) > 0 {
			c.Columns[i].Uses = map[string]int{}
		}
	}
	return c
}

func without(words []string, isRare func(string) bool) (kept []string) {
	for _, word := range words {
		if !isRare(word) {
			kept = append(kept, word)
		}
	}
	return kept
}

// RareCategories returns the categories and missing-value texts that Redacted removes from c.
func (c Card) RareCategories(minRows int) (rare []string) {
	for _, column := range c.Columns {
		isShared := func(word string) bool { return column.Uses == nil || column.Uses[word] >= max(minRows, MinRows) }
		rare = append(rare, without(slices.Concat(column.Values, column.Unknown), isShared)...)
	}
	return rare
}

// Redactor returns a function that replaces private values in a message by "...". A category or number is private if the
// full card c has it, but its redacted copy does not.
func (c Card) Redactor(redacted Card) func(string) string {
	secrets := c.CountingPersons(redacted.PersonCounts).RareCategories(redacted.Least)
	for _, column := range c.HiddenRanges(redacted) {
		r := column.rounded()
		secrets = append(secrets, Number(r.Min).String(), Number(r.Max).String(), r.Example())
	}
	for _, column := range c.Columns {
		if redacted.isPrivate(&column) {
			secrets = slices.Concat(secrets, column.Values, column.Unknown)
		}
		r := column.rounded()
		for _, x := range []float64{column.Min, column.Max, column.Typical} {
			if x != r.Min && x != r.Max && x != r.Typical {
				secrets = append(secrets, Number(x).String())
			}
		}
	}
	if secrets == nil {
		return strings.Clone
	}
	for i, secret := range secrets {
		secrets[i] = regexp.QuoteMeta(strings.ToValidUTF8(secret, ""))
	}
	found, err := regexp.Compile(`(^|[^\pL\d])(?:` + strings.Join(secrets, "|") + `)($|[^\pL\d])`)
	if err != nil { // too many secrets for one regexp: replace the whole message
		return func(string) string { return "its model cannot predict this row" }
	}
	found.Longest()
	return func(text string) string { // two passes: in "a b", the match of a consumes the space that the match of b needs
		return found.ReplaceAllString(found.ReplaceAllString(text, "$1...$2"), "$1...$2")
	}
}

// Rounded returns c with its figures rounded for privacy and its per-column row counts removed. All categories stay.
func (c Card) Rounded() Card {
	c.Balanced = twoDigits(c.Balanced) // more digits would give the size of each class
	c.Columns = slices.Clone(c.Columns)
	for i, column := range c.Columns {
		c.Columns[i] = column.rounded()
		c.Columns[i].Uses, c.Columns[i].Filled = nil, 0
		c.Columns[i].extremes = nil
	}
	if c.Number != nil {
		number := *c.Number
		r := number.Column().rounded()
		number.Min, number.Max, number.Typical = r.Min, r.Max, r.Typical
		number.extremes = nil
		number.Error, number.Most = twoDigits(number.Error), twoDigits(number.Most)
		number.Spread = number.Spread.rounded(number.Typical)
		c.Number = &number
	}
	if c.Later != nil {
		later := *c.Later
		later.Days, later.Error, later.Most = twoDigits(later.Days), twoDigits(later.Error), twoDigits(later.Most)
		c.Later = &later
	}
	c.Facts = c.Facts.rounded()
	return c
}

// rounded rounds the error bound Base + Slope*x for privacy. It keeps two digits of Slope, and of the bound at x = typical.
// Base is derived from those, because rounding it separately could shift the bound a lot.
func (s Spread) rounded(typical float64) Spread {
	slope := twoDigits(s.Slope)
	return Spread{Base: twoDigits(s.Base+s.Slope*typical) - slope*typical, Slope: slope, Least: twoDigits(s.Least)}
}

func twoDigits(x float64) float64 { return roundAt(x, exponent(x)-1, math.Round) }

// rounded returns c with Min rounded down and Max rounded up, to two digits of their difference: 17.3 to 92.8 becomes 17
// to 93. Rounding the result again changes nothing.
func (c Column) rounded() Column {
	isShared := c.Min == c.Max && !c.Empty // most rows have this one value, so it is not private
	if isShared || !c.HasRange() {
		return c
	}
	for range 3 { // repeat until stable: rounding can widen the range past a power of ten, which calls for coarser rounding
		power := exponent(c.Max-c.Min) - 1
		if c.Min == c.Max {
			power = exponent(c.Max)
		}
		c.Min, c.Max = roundAt(c.Min, power, math.Floor), roundAt(c.Max, power, math.Ceil)
	}
	c.Typical = min(max(roundAt(c.Typical, exponent(c.Max-c.Min)-1, math.Round), c.Min), c.Max)
	return c
}

// roundAt rounds x to a multiple of 10^power, but keeps at least one significant digit, so x never becomes 0.
func roundAt(x float64, power int, round func(float64) float64) float64 {
	power = max(min(power, exponent(x)), -300)
	return table.Shift(round(table.Shift(x, -power)), power)
}

// exponent returns x's decimal exponent: 2 for 100 to 999. Unlike math.Log10 it is exact, and the same on every CPU.
func exponent(x float64) int {
	_, text, _ := strings.Cut(strconv.FormatFloat(x, 'e', 9, 64), "e")
	n, _ := strconv.Atoi(text)
	return n
}
