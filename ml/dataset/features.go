package dataset

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
)

const (
	constant  = "constant"
	different = "unique in nearly every row"
	counting  = "row numbers"

	exampleMark = "EXAMPLE" // placeholder in a reason, replaced by a cell of the column
)

// selectFeatures adds the useful columns to t, and notes why the others are left out. Short texts that differ in most rows,
// such as people's names, are not used: a model trained on them does worse on requests that omit them.
func (f *file) selectFeatures(t *Dataset) {
	out := map[string][]string{}    // names of the omitted columns, by reason
	examples := map[string]string{} // for each reason, an example cell to quote in its message
	words := 6.0
	if len(f.Columns) == 1 {
		words = 2
	}
	for _, c := range f.Columns {
		free := c.Texts != nil && (isList(c) || isVaried(c) && meanWords(c) >= words)
		why, example := f.whyUseless(c, free)
		if c == f.id || c == f.person {
			why = "the id"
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
	for _, c := range f.Columns {
		if len(t.cells) == 0 && !c.Unnamed && slices.Contains(out[counting], c.Name) {
			t.cells, t.Columns = append(t.cells, c), append(t.Columns, describe(c, false))
			out[counting] = slices.DeleteFunc(out[counting], func(name string) bool { return name == c.Name })
			f.note("%s looks like row numbers. It is kept, because no other feature is left.", c.Name)
		}
	}
	if f.options.ForApp {
		f.keepUnique(t, out, func(c *table.Column) bool { return c.Texts != nil && isVaried(c) })
		f.keepUnique(t, out, func(c *table.Column) bool { return c.Texts == nil && known(c) > 1 && numbering(c) != "" })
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

// keepUnique moves columns such as host names from omitted to the features, if there are no others. Texts count as free
// text, so none of them is on the model card.
func (f *file) keepUnique(t *Dataset, omitted map[string][]string, isUnique func(*table.Column) bool) {
	if len(t.cells) > 0 {
		return
	}
	for _, c := range f.Columns {
		isID := c == f.id || c == f.person || c.Unnamed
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

// IDName matches the names of columns that number the rows.
var IDName = regexp.MustCompile(`(?i:^(id|index|unnamed.*)$)|(Id|ID|_id)$`)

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
	case numbersAndWords.MatchString(first) && !IDName.MatchString(c.Name):
		return "cells such as " + exampleMark + " are neither numbers nor dates; write numbers like 3.5, and dates like 2006-12-31 08:15", first
	case 2*known(c) < c.Len():
		return "mostly empty, and otherwise unique", ""
	}
	return different, ""
}

// rowName matches other names that a column of row numbers may have, such as "obs" or "case no". Unlike a match of IDName,
// a match is only a hint, because real measurements have such names too.
var rowName = regexp.MustCompile(`(?i)^(row.?(names?|id|n|index)?|obs|case|serial|idx|key|#|level_0|s\.?no)$|(^|[ ._-])(no|nr|num|number)\.?$`)

// numbering returns the reason to leave out a column of row numbers or ids (distinct integers), or "" for other columns.
func numbering(c *table.Column) string {
	var numbers []float64
	seen := map[float64]bool{}
	for _, x := range c.Numbers {
		if math.IsNaN(x) {
			continue
		}
		if x != math.Trunc(x) || x < 0 || seen[x] {
			return ""
		}
		seen[x], numbers = true, append(numbers, x)
	}
	n, low, high := float64(len(numbers)), slices.Min(numbers), slices.Max(numbers)
	rising := slices.IsSorted(numbers)
	slices.Sort(numbers)
	median := numbers[len(numbers)/2]
	// The rows may be a random sample of a larger numbered table. Their numbers then begin near 0 and are spread evenly, but
	// not in equal steps.
	isSample := n >= 20 && low <= 6*high/n && math.Abs(median/high-0.5) < 1.5/math.Sqrt(n) && high-low != (n-1)*(numbers[1]-low)
	switch {
	case IDName.MatchString(c.Name):
		return different
	case c.Unnamed, n >= 20 && high < 2*n, n >= 10 && rising && low <= 1 && high-low == n-1,
		n >= 10 && rowName.MatchString(c.Name) && (rising || isSample),
		isSample && (rising || n*n/(2*high) > 7): // n real measurements up to high would repeat about n²/(2·high) times; these never do
		return counting
	}
	return ""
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

// isVaried reports whether most texts occur only once, which means that the column is not categorical.
func isVaried(c *table.Column) bool {
	texts := known(c)
	return len(c.Words) > texts/2 && (texts >= 20 || len(c.Words) == texts)
}

// meanWords returns how many words a text has on average.
func meanWords(c *table.Column) float64 {
	words := 0
	for _, s := range c.Words {
		words += len(strings.Fields(s))
	}
	return float64(words) / float64(len(c.Words))
}

// isList reports whether the cells are lists of tags, such as Action|Comedy. Such a column is treated as free text.
func isList(c *table.Column) bool {
	words := c.Words[:min(len(c.Words), 1000)]
	for _, mark := range []string{"|", ";", ","} {
		items, all := map[string]bool{}, 0
		for _, s := range words {
			for item := range strings.SplitSeq(s, mark) {
				items[strings.TrimSpace(item)] = true
				all++
			}
		}
		if n := len(words); n >= 10 && all >= 3*n/2 && 2*len(items) <= n {
			return true
		}
	}
	return false
}

// describe returns what the card says about a column.
func describe(c *table.Column, free bool) ml.Column {
	column := ml.Column{Name: c.Name, Text: c.Form.Text, Date: c.Form.Date, Form: c.Form, Empty: 2*known(c) < c.Len()}
	column.Form.Text, column.Form.Date = false, "" // ml.Column has its own fields for these two
	if column.Text {
		if !free {
			column.Values, column.Uses, column.Hidden = categories(c)
		}
		return column
	}
	if column.Unknown, _ = c.MissingMarkers(); column.Unknown != nil {
		column.Uses = map[string]int{}
		for i, n := range c.MissingMarkerCounts() {
			column.Uses[column.Unknown[i]] = n
		}
	}
	column.Filled = known(c)
	var sample []float64 // the median is taken from a sample, since sorting a million numbers is slow
	for i, x := range c.Numbers {
		if math.IsNaN(x) {
			continue
		}
		if len(sample) == 0 {
			column.Min, column.Max = x, x
		}
		column.Min, column.Max = min(column.Min, x), max(column.Max, x)
		if len(sample) == 0 || i%(1+len(c.Numbers)/10_000) == 0 {
			sample = append(sample, x)
		}
	}
	if len(sample) > 0 {
		slices.Sort(sample)
		column.Typical = sample[len(sample)/2]
	}
	return column
}

// categories returns the most frequent categories in descending order, their row counts, and how many were omitted.
func categories(c *table.Column) (texts []string, rows map[string]int, more int) {
	uses := c.CategoryCounts()
	indexes := make([]int, 0, len(uses))
	for i, n := range uses {
		if n > 0 {
			indexes = append(indexes, i)
		}
	}
	slices.SortFunc(indexes, func(a, b int) int {
		return cmp.Or(cmp.Compare(uses[b], uses[a]), cmp.Compare(c.Words[a], c.Words[b]))
	})
	rows = map[string]int{}
	for _, code := range indexes[:min(len(indexes), ml.MaxCategories)] {
		texts, rows[c.Words[code]] = append(texts, c.Words[code]), uses[code]
	}
	return texts, rows, len(indexes) - len(texts)
}
