package batch

import (
	"encoding/csv"
	"slices"
	"strings"
)

// A resumePoint is where the output of an earlier run continues. The zero value starts a new output.
type resumePoint struct {
	end       int64  // offset after the last complete row
	tail      string // what follows it: a row that an interrupted write has truncated, or one that the user has edited
	copied    []int  // see resumableLayout.restore
	separator rune
}

// mayReplaceTail reports whether the tail is a truncated form of the first of these newly predicted rows.
func (p resumePoint) mayReplaceTail(rows string, classes []string) bool {
	if strings.HasPrefix(rows, p.tail) {
		return true
	}
	// The votes may have changed since. Then the tail must lack cells, have the same input, and no foreign text.
	old := p.firstRow(p.tail)
	fresh := p.firstRow(rows)
	if len(old) >= len(fresh) {
		return false
	}
	for i, cell := range old {
		if cell != fresh[i] && !mayStartOutput(cell, classes) {
			return false
		}
	}
	inputLineBreaks := 0
	for i, k := range p.copied[:min(len(old), len(p.copied))] {
		if k >= 0 && old[i] != fresh[i] {
			return false
		}
		inputLineBreaks += strings.Count(fresh[i], "\n")
	}
	return strings.Count(p.tail, "\n") == inputLineBreaks // an unclosed quote can span many rows
}

func (p resumePoint) firstRow(text string) []string {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = p.separator
	r.LazyQuotes = true
	cells, _ := r.Read() // with lazy quotes, only an empty text fails
	return cells
}

// mayStartOutput reports whether a cell may be the start of a number or a class.
func mayStartOutput(cell string, classes []string) bool {
	startsClass := func(class string) bool { return strings.HasPrefix(class, cell) }
	return strings.Trim(cell, "0123456789.,-+e") == "" || slices.ContainsFunc(classes, startsClass)
}
