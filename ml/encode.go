package ml

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"caucus/ml/table"
)

// An Encoder converts rows to the numeric feature vectors that package algorithms takes.
type Encoder struct {
	columns    []Column
	categories []map[string]int // per column, the code of each category; nil if not categorical
	hasNumbers []bool           // per column, whether a category is a number
	plain      []Span           // per column, the range in which a number is used as it is (fast path)
	width      int              // length of an encoded row
}

// NewEncoder returns the encoder for rows with these columns.
func NewEncoder(columns []Column) *Encoder {
	e := &Encoder{columns: columns, categories: make([]map[string]int, len(columns)), hasNumbers: make([]bool, len(columns))}
	for i, c := range columns {
		if e.plain = append(e.plain, c.PassThroughRange()); len(c.Values) == 0 {
			continue
		}
		choices := map[string]int{}
		for k, v := range c.Values {
			choices[v] = k
		}
		for k, v := range c.Values {
			for _, other := range []string{strings.ToLower(v), canonicalNumber(v), table.Key(v)} {
				if _, ok := choices[other]; !ok && other != "" {
					choices[other] = k
				}
			}
		}
		e.categories[i] = choices
		for name := range choices {
			e.hasNumbers[i] = e.hasNumbers[i] || canonicalNumber(name) != ""
		}
	}
	e.width = len(e.Sizes())
	return e
}

// canonicalNumber returns the canonical form of a numeric string, such as 1.5 for 1.50, or "" if s is not a number.
func canonicalNumber(s string) string {
	x, ok := table.Form{}.Number(s)
	if !ok {
		return ""
	}
	return Number(x).String()
}

// Sizes returns the number of categories of each encoded feature, for algorithms.Data. Free-text columns are skipped.
func (e *Encoder) Sizes() []int {
	sizes := []int{}
	for _, c := range e.columns {
		if !c.IsFreeText() {
			sizes = append(sizes, len(c.Values))
			for _, cycle := range c.Cycles {
				sizes = append(sizes, cycle.categoryCounts()...)
			}
		}
	}
	return sizes
}

// Dates returns the indexes of the encoded features that are dates.
func (e *Encoder) Dates() (indexes []int) {
	next := 0
	for _, c := range e.columns {
		if c.Date != "" {
			indexes = append(indexes, next)
		}
		next += c.Inputs()
	}
	return indexes
}

// Inputs returns the number of features that encode one cell of c.
func (c Column) Inputs() int { return len((&Encoder{columns: []Column{c}}).Sizes()) }

// IsFreeText reports whether c holds free text, which models treat as a bag of words.
func (c Column) IsFreeText() bool { return c.Text && len(c.Values) == 0 && c.Hidden == 0 }

// Encode returns the row's numeric features and the words of its free text. A non-empty problem says why the model should
// abstain. A few bad values are tolerated, and count as missing: up to 10% of the row's values may be out of bounds, and up
// to 1% of the wrong type.
func (e *Encoder) Encode(row Row) (x []float64, words []string, problem string) {
	if len(row) != len(e.columns) {
		return nil, nil, fmt.Sprintf("the row has %d values, but this model has %d features", len(row), len(e.columns))
	}
	x = make([]float64, 0, e.width)
	known, wrongType, far := false, 0, 0
	for i, v := range row {
		if k, ok := v.Number(); ok && k >= e.plain[i].Low && k <= e.plain[i].High {
			x, known = append(x, k), true
			continue
		}
		c := &e.columns[i]
		if c.IsFreeText() {
			words = append(words, c.tokens(v.String())...)
			known = known || len(words) > 0
			continue
		}
		k, why := e.value(i, v)
		if why != "" {
			if math.IsNaN(k) {
				wrongType++
			} else {
				far++
			}
			k, problem = math.NaN(), cmp.Or(problem, why)
		}
		x = append(x, k)
		for _, cycle := range c.Cycles {
			x = cycle.encode(x, k)
		}
		known = known || !math.IsNaN(k)
	}
	switch {
	case wrongType > len(row)/100 || far > len(row)/10:
		return nil, nil, problem
	case !known:
		return x, words, "no feature has a usable value"
	}
	return x, words, ""
}

// value encodes one cell, or says what is wrong with it. A value of the wrong type gives NaN. A number is refused only if
// it is also out of bounds for the rounded Min and Max on the shared card, since teammates clip the values that they send
// by that card. The message quotes the rounded range too, because the exact one is private.
func (e *Encoder) value(column int, v Value) (x float64, problem string) {
	c := &e.columns[column]
	if c.Text {
		x, ok := e.category(column, v)
		if !ok {
			return math.NaN(), c.Name + " is a number, but this model expects a category"
		}
		return x, ""
	}
	x, ok := c.number(v)
	switch {
	case !ok && c.Date != "":
		return math.NaN(), fmt.Sprintf("%s is not a %s such as %s", c.Name, table.DateWord(c.Date), c.rounded().Example())
	case !ok:
		return math.NaN(), c.Name + " is text, but this model expects a number"
	case c.IsOutOfBounds(x):
		if redacted := c.rounded(); redacted.IsOutOfBounds(x) {
			const far = "%s %v is far outside the training data (%v to %v)"
			return x, fmt.Sprintf(far, c.Name, v, Number(redacted.Min), Number(redacted.Max))
		}
	}
	return x, ""
}

// category returns the category code of v, or NaN if it is unseen. It returns false for a number where only words are
// expected.
func (e *Encoder) category(column int, v Value) (float64, bool) {
	s := v.String()
	choices := e.categories[column]
	if k, ok := choices[s]; ok {
		return float64(k), true
	}
	s = strings.ToLower(strings.TrimSpace(s))
	if k, ok := choices[s]; ok {
		return float64(k), true
	}
	if k, ok := choices[table.Key(s)]; ok {
		return float64(k), true
	}
	if e.hasNumbers[column] {
		if number := canonicalNumber(s); number != "" {
			if k, ok := choices[number]; ok {
				return float64(k), true
			}
		}
		return math.NaN(), true
	}
	c := &e.columns[column]
	mayBeUnlisted := len(c.Values) == MaxCategories || c.Hidden > 0
	return math.NaN(), mayBeUnlisted || canonicalNumber(s) == ""
}
