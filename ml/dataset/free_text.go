package dataset

import (
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

// isVaried reports whether most texts occur only once, which means that the column is not categorical.
func isVaried(c *table.Column) bool {
	texts := known(c)
	return len(c.Words) > texts/2 && (texts >= 20 || len(c.Words) == texts)
}

// meanWords returns how many words a text has on average.
func meanWords(c *table.Column) float64 {
	words := 0.0
	for _, s := range c.Words {
		words += ml.CountWords(s)
	}
	return words / float64(len(c.Words))
}

// hasUnspacedText reports whether some cell has a script without spaces between words.
func hasUnspacedText(c *table.Column) bool {
	return slices.ContainsFunc(c.Words, func(s string) bool { return strings.ContainsFunc(s, ml.IsUnspaced) })
}

// isList reports whether the cells are lists of tags, such as Action|Comedy. Such a column is treated as free text.
func isList(c *table.Column) bool {
	words := c.Words[:min(len(c.Words), 1000)]
	for _, mark := range []string{"|", ";", ",", "、", "，", "；", "｜", "،", "؛"} {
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
