package tablefile

import (
	"slices"
	"strings"

	"caucus/ml/table"
)

// findSeparator returns the separator that occurs equally often in the most lines. The result ' ' stands for any run of spaces
// and tabs. inQuotes reports that each whole line is quoted, as if it were one cell.
func findSeparator(start string) (separator rune, inQuotes bool) {
	if whole, _, _ := strings.CutLast(start, "\n"); whole != "" {
		start = whole // the last line may be cut
	}
	lines, all := splitLines(withoutQuoted(start)), splitLines(start)
	separator, consistent := bestSeparator(lines)
	tabs := func(s string) int { return strings.Count(s, "\t") }
	if n := max(consistentLines(all, tabs), consistentLines(lines, tabs)); n > 0 && n >= consistent {
		separator, consistent = '\t', n // tabs inside quotes count too, since TSV files often have stray quotes
	}
	if separator != ',' && isPunctuation(separator, lines) {
		consistent = 0
	}
	switch {
	case (consistent == 0 || separator == '\t') && areSpaceSeparated(lines, consistent):
		return ' ', false
	case consistent > 0:
		return separator, false
	}
	for i, line := range all {
		line = strings.TrimSuffix(strings.TrimPrefix(line, `"`), `"`)
		all[i] = withoutQuoted(strings.ReplaceAll(line, `""`, `"`))
	}
	if separator, consistent = bestSeparator(all); consistent > 0 && consistent == len(all) {
		return separator, true
	}
	return ',', false
}

// isPunctuation reports whether a separator occurs only here and there, as in one column of texts. A table has it in most
// of its text, or, below a long preamble, in all of the last lines. Its lines also follow each other.
func isPunctuation(separator rune, lines []string) bool {
	var linesWith, bytesWith, allBytes, runs, finalRun int
	for _, line := range lines {
		allBytes += len(line)
		if !strings.ContainsRune(line, separator) {
			finalRun = 0
			continue
		}
		if finalRun == 0 {
			runs++
		}
		linesWith++
		bytesWith += len(line)
		finalRun++
	}
	isRare := 2*linesWith < len(lines) && 2*bytesWith < allBytes && finalRun < 3
	isScattered := runs > 3 && 5*runs > linesWith && !strings.ContainsRune(lines[0], separator)
	return isRare || isScattered
}

// areSpaceSeparated reports whether spaces separate the cells: nearly all lines have the same number
// of words, with numbers among them. tabLines is how many lines have the same number of tabs.
func areSpaceSeparated(lines []string, tabLines int) bool {
	n := consistentLines(lines, func(s string) int { return len(strings.Fields(s)) - 1 })
	if n < 5 || n < len(lines)-1 || len(strings.Fields(lines[0])) < 2 {
		return false
	}
	last := lines[len(lines)-1]
	if table.IsDate(last) {
		return false
	}
	return slices.ContainsFunc(strings.Fields(last), table.StartsWithNumber) && (n > tabLines || strings.Contains(last, "  "))
}

func bestSeparator(lines []string) (best rune, consistent int) {
	for _, separator := range []rune{';', '|', ','} {
		if n := consistentLines(lines, func(s string) int { return strings.Count(s, string(separator)) }); n > consistent {
			best, consistent = separator, n
		}
	}
	return best, consistent
}

// consistentLines calls count on each line, and returns how many lines share the most common result, ignoring 0. For the
// results 4, 4, 2, 4 it returns 3.
func consistentLines(lines []string, count func(string) int) int {
	lengths, most := map[int]int{}, 0
	for _, line := range lines {
		if n := count(line); n != 0 {
			lengths[n]++
			most = max(most, lengths[n])
		}
	}
	return most
}

// splitLines returns the lines that are not empty.
func splitLines(text string) []string {
	lines := strings.Split(strings.ReplaceAll(text, "\r", ""), "\n")
	return slices.DeleteFunc(lines, func(s string) bool { return strings.TrimSpace(s) == "" })
}

// withoutQuoted replaces each quoted section by one letter, so that separators inside it are not counted.
func withoutQuoted(text string) string {
	var out strings.Builder
	for {
		before, rest, found := strings.Cut(text, `"`)
		out.WriteString(before)
		if !found {
			return out.String()
		}
		if text = rest; before == "" || strings.ContainsAny(before[len(before)-1:], "\n\t ,;|") { // not a mid-cell quote like 17"
			text = afterQuoted(rest)
		}
		out.WriteByte('x')
	}
}

// afterQuoted skips the rest of a quoted cell, whose opening quote is already removed. It tries all usual separators.
func afterQuoted(text string) string {
	for _, escapes := range []bool{false, true} {
		for _, separator := range ",;|\t " {
			if end, ok := (&textRows{separator: separator}).findQuote(text, '"', escapes); ok {
				return text[end+1:]
			}
		}
	}
	_, rest, _ := strings.Cut(text, `"`)
	return rest
}
