package dataset

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// describe returns what the card says about a column.
func describe(c *table.Column, free bool) ml.Column {
	column := ml.Column{Name: c.Name, Text: c.Form.Text, Date: c.Form.Date, Form: c.Form, Empty: 2*known(c) < c.Len()}
	column.Form.Text, column.Form.Date = false, "" // ml.Column has its own fields for these two
	if column.Text {
		column.Bigrams = free && hasUnspacedText(c)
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
