package dataset

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/internal/phrase"
	"caucus/ml/table"
)

const (
	constant  = "constant"
	different = "unique in nearly every row"
	counting  = "row numbers"
	personal  = "identifies persons"

	freeTextWords = 6.0 // the mean number of words from which varied texts are sentences, and not names

	exampleMark = "EXAMPLE" // placeholder in a reason, replaced by a cell of the column
)

// selectFeatures adds the useful columns to t, and notes why the others are left out. Short texts that differ in most rows,
// such as people's names, are not used: a model trained on them does worse on requests that omit them.
func (f *file) selectFeatures(t *Dataset) {
	out := map[string][]string{}    // names of the omitted columns, by reason
	examples := map[string]string{} // for each reason, an example cell to quote in its message
	words := freeTextWords
	if len(f.Columns) == 1 {
		words = 2
	}
	for _, c := range slices.Concat(f.dropped, f.Columns) {
		if f.identifiesPersons(t, c) {
			t.Identifying = append(t.Identifying, c.Name)
		}
	}
	t.Identifying = append(t.Identifying, f.oneHotPersons()...)
	for _, c := range f.Columns {
		free := c.Texts != nil && (isList(c) || isVaried(c) && meanWords(c) >= words)
		why, example := f.whyUseless(c, free)
		switch {
		case c == f.id, c == f.person && t.StatesPersons:
			why = "the id"
		case slices.Contains(t.Identifying, c.Name) && why == "" && !free:
			why = personal
		}
		if examples[why] == "" {
			examples[why] = example
		}
		switch why {
		case "":
			t.cells, t.Columns = append(t.cells, c), append(t.Columns, describe(c, free))
			continue
		case constant:
			t.Constant = append(t.Constant, describe(c, false))
		}
		out[why] = append(out[why], c.Name)
	}
	f.keepLast(t, out, counting, "looks like row numbers")
	f.keepLast(t, out, personal, "may identify persons")
	if f.options.ForApp {
		f.keepUnique(t, out, func(c *table.Column) bool { return c.Texts != nil && isVaried(c) })
		f.keepUnique(t, out, func(c *table.Column) bool { return c.Texts == nil && known(c) > 1 && numbering(c) != "" })
	}
	for why, names := range out {
		out[why] = slices.DeleteFunc(names, func(name string) bool { return name == t.guessedColumn }) // it has its own note
	}
	maps.DeleteFunc(out, func(_ string, names []string) bool { return len(names) == 0 })
	var unused []string
	for _, why := range slices.Sorted(maps.Keys(out)) {
		reason := strings.Replace(why, exampleMark, fmt.Sprintf("%.40q", examples[why]), 1)
		unused = append(unused, fmt.Sprintf("%s (%s)", phrase.And(out[why], 12), reason))
	}
	if unused != nil {
		f.note("Not used as features: %s.", strings.Join(unused, "; "))
	}
	var notes phrase.ColumnNotes
	if t.Numbers != nil {
		noteCodes(&notes, t.Target, t.Numbers, slices.Min(t.Numbers), slices.Max(t.Numbers))
	}
	for j, c := range t.cells {
		noteCodes(&notes, c.Name, c.Numbers, t.Columns[j].Min, t.Columns[j].Max)
	}
	f.Notes = append(f.Notes, notes.Texts()...)
}

// keepLast moves a column that is omitted for one reason to the features, if there are no others.
func (f *file) keepLast(t *Dataset, omitted map[string][]string, why, doubt string) {
	for _, c := range f.Columns {
		if len(t.cells) > 0 || c.Unnamed || !slices.Contains(omitted[why], c.Name) {
			continue
		}
		t.cells = append(t.cells, c)
		t.Columns = append(t.Columns, describe(c, false))
		omitted[why] = slices.DeleteFunc(omitted[why], func(name string) bool { return name == c.Name })
		f.note("%s %s. It is kept, because no other feature is left.", c.Name, doubt)
	}
}

// keepUnique moves columns such as host names from omitted to the features, if there are no others. Texts count as free
// text, so none of them is on the model card.
func (f *file) keepUnique(t *Dataset, omitted map[string][]string, isUnique func(*table.Column) bool) {
	if len(t.cells) > 0 {
		return
	}
	for _, c := range f.Columns {
		isID := c == f.id || c == f.person && t.StatesPersons || c.Unnamed
		if isID || !isUnique(c) {
			continue
		}
		t.cells = append(t.cells, c)
		t.Columns = append(t.Columns, describe(c, true))
		for why, names := range omitted {
			omitted[why] = slices.DeleteFunc(names, func(name string) bool { return name == c.Name })
		}
	}
}

var severalNumbers = regexp.MustCompile(`^[-(\[]*[\d.]+[^\pL\d.]*[^\pL\d.-][^\pL]*\d|^[\d.]+ ?x ?\d`)

// numbersAndWords matches 3 yrs 2 mos and 14MAR2021:08:15, but not an address or an id such as 3fa85f64.
var numbersAndWords = regexp.MustCompile(`^\d+( ?\pL+\.?,? \d|[-/.]?\pL{3,}[-/.]?\d{2,4}\b)`)

// whyUseless returns the reason why nothing can be learnt from a column, or "". If the reason contains the placeholder
// exampleMark, the second result is the cell to put in its place.
func (f *file) whyUseless(c *table.Column, free bool) (why, example string) {
	n, withoutTarget := known(c), f.Rows-c.Len()
	switch {
	case n <= c.Len()/100 && min(c.CountNonMissing(), withoutTarget) > 10*(n+1):
		return "filled only in rows without a target; if a record has several rows, merge them into one", ""
	case n <= c.Len()/100:
		return "nearly empty", ""
	case n == c.Len() && isConstant(c):
		return constant, ""
	case c.Texts != nil && isVaried(c) && !free:
		return uselessTexts(c)
	case c.Texts != nil || c.Form.Date != "" || n < 2:
		return "", ""
	}
	return numbering(c), ""
}

// uselessTexts returns the reason to leave out a column of mostly unique texts, and a cell to quote in that reason, if any.
func uselessTexts(c *table.Column) (why, example string) {
	switch first := c.Words[0]; {
	case c.Odd() != "":
		return "mixed text and numbers, such as " + exampleMark, c.Odd()
	case severalNumbers.MatchString(first):
		return "cells such as " + exampleMark + " hold several numbers; split them into one column each", first
	case numbersAndWords.MatchString(first) && !IsIDName(c.Name):
		return "cells such as " + exampleMark + " are neither numbers nor dates; write numbers like 3.5, and dates like 2006-12-31 08:15", first
	case 2*known(c) < c.Len():
		return "mostly empty, and otherwise unique", ""
	}
	return different, ""
}

// known returns how many rows have a value.
func known(c *table.Column) (n int) {
	n = len(c.Numbers) - floats.Count(math.IsNaN, c.Numbers)
	for _, code := range c.Texts {
		if code > 0 {
			n++
		}
	}
	return n
}

func isConstant(c *table.Column) bool {
	if c.Texts != nil {
		return !slices.ContainsFunc(c.Texts, func(code int32) bool { return code != c.Texts[0] })
	}
	return !slices.ContainsFunc(c.Numbers, func(x float64) bool { return x != c.Numbers[0] })
}
