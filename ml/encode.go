package ml

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"unicode"

	"caucus/ml/table"
)

// An Encoder turns rows into the numbers that package algorithms wants.
type Encoder struct {
	columns []Column
	choices []map[string]int // for each column, the number of each category; nil if it has none
	plain   []Span           // of each column
	width   int              // how many numbers a row becomes
}

// NewEncoder returns the encoder for rows with these columns.
func NewEncoder(columns []Column) *Encoder {
	e := &Encoder{columns: columns, choices: make([]map[string]int, len(columns))}
	for i, c := range columns {
		if e.plain = append(e.plain, c.Plain()); len(c.Values) == 0 {
			continue
		}
		choices := map[string]int{}
		for k, v := range c.Values {
			choices[v] = k
		}
		for k, v := range c.Values {
			for _, other := range []string{strings.ToLower(v), usualNumber(v), table.Key(v)} {
				if _, ok := choices[other]; !ok && other != "" {
					choices[other] = k
				}
			}
		}
		e.choices[i] = choices
	}
	e.width = len(e.Sizes())
	return e
}

// usualNumber writes a number as Number does: 1.5 for 1.50. It returns "" for a word.
func usualNumber(s string) string {
	x, ok := table.Form{}.Number(s)
	if !ok {
		return ""
	}
	return Number(x).String()
}

// Sizes returns for each column how many categories it has, as models.Data wants it. Free
// texts are no column there.
func (e *Encoder) Sizes() []int {
	sizes := []int{}
	for _, c := range e.columns {
		if !c.IsFree() {
			sizes = append(sizes, len(c.Values))
			for _, cycle := range c.Cycles {
				sizes = append(sizes, cycle.choices()...)
			}
		}
	}
	return sizes
}

// Inputs returns how many numbers a cell of c becomes.
func (c Column) Inputs() int { return len((&Encoder{columns: []Column{c}}).Sizes()) }

// IsFree reports whether c holds free texts, of which only the words count.
func (c Column) IsFree() bool { return c.Text && len(c.Values) == 0 && c.Hidden == 0 }

// Encode returns the row as numbers, and the words of its free texts. problem says why the model
// should abstain. A strange value is a reason, but among many columns a few count as unknown:
// one in ten may be far, and one in a hundred of the wrong kind.
func (e *Encoder) Encode(row Row) (x []float64, words []string, problem string) {
	if len(row) != len(e.columns) {
		return nil, nil, fmt.Sprintf("the row has %d values, and this model needs %d", len(row), len(e.columns))
	}
	x = make([]float64, 0, e.width)
	known, strange, far := false, 0, 0
	for i, v := range row {
		if k, ok := v.Number(); ok && k >= e.plain[i].Low && k <= e.plain[i].High {
			x, known = append(x, k), true
			continue
		}
		c := &e.columns[i]
		if c.IsFree() {
			words = append(words, splitWords(v.String())...)
			known = known || len(words) > 0
			continue
		}
		k, why := e.value(i, v)
		if why != "" {
			if math.IsNaN(k) {
				strange++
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
	case strange > len(row)/100 || far > len(row)/10:
		return nil, nil, problem
	case !known:
		return x, words, "no known value was given"
	}
	return x, words, ""
}

// value returns one value as a number, or says what is strange about it. A value of the wrong kind is NaN.
// Others read the problem, and move values into the bounds of the told card, so its rounded numbers count.
func (e *Encoder) value(column int, v Value) (x float64, problem string) {
	c := &e.columns[column]
	if c.Text {
		x, ok := e.choice(column, v)
		if !ok {
			return math.NaN(), c.Name + " is a number here, and this model reads it as a text"
		}
		return x, ""
	}
	x, ok := c.number(v)
	switch {
	case !ok && c.Date != "":
		return math.NaN(), fmt.Sprintf("%s is no %s here, such as %s", c.Name, table.DateWord(c.Date), c.rounded().Example())
	case !ok:
		return math.NaN(), c.Name + " is a text here, and this model reads it as a number"
	case c.isFar(x):
		if told := c.rounded(); told.isFar(x) {
			const far = "%s %v is far outside the training data (%v to %v)"
			return x, fmt.Sprintf(far, c.Name, v, Number(told.Min), Number(told.Max))
		}
	}
	return x, ""
}

// choice returns the category of v; NaN if it is unknown.
func (e *Encoder) choice(column int, v Value) (float64, bool) {
	s := v.String()
	choices := e.choices[column]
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
	number := usualNumber(s)
	if number == "" {
		return math.NaN(), true
	}
	if k, ok := choices[number]; ok {
		return float64(k), true
	}
	if len(e.columns[column].Values) == MaxChoices {
		return math.NaN(), true // rare ones are not in the list
	}
	// A new number is fine where others are known, and suspicious between words.
	for name := range choices {
		if usualNumber(name) != "" {
			return math.NaN(), true
		}
	}
	return 0, false
}

// splitWords returns the words of a text in small letters.
func splitWords(s string) []string {
	return strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
