package phrase

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/plain"
)

// And writes "a, b and c". Of more than limit words, it writes limit-1 and counts the rest: "a, b and 5 more".
func And(words []string, limit int) string { return join(shorten(words, limit, "more")) }

// AndOthers is like And, for people: "ana, bo and 5 others".
func AndOthers(names []string, limit int) string { return join(shorten(names, limit, "others")) }

// Commas writes "a, b, c". It shortens a longer list as And does.
func Commas(words []string, limit int) string {
	if len(words) > limit {
		return And(words, limit)
	}
	return strings.Join(words, ", ")
}

// First writes at most n words, and counts the rest: "a, b, c, 1 more".
func First(words []string, n int) string {
	if len(words) > n {
		words = append(slices.Clip(words[:n]), fmt.Sprintf("%d more", len(words)-n))
	}
	return strings.Join(words, ", ")
}

// Excerpt writes n words that may be very long, in at most 200 characters, and counts the rest: "a, b and 5 more".
// If only one word remains, it writes that too.
func Excerpt(words []string, n int) string {
	if len(words) > n+1 {
		return fmt.Sprintf("%s and %d more", Excerpt(words[:n], n), len(words)-n)
	}
	return fmt.Sprintf("%.200s", strings.Join(words, ", "))
}

// maxNames is how many names Names and NamesAnd write.
const maxNames = 8

// Names writes untrusted names, such as the columns of a request: "a, b, c". A long list ends with "...".
func Names(names []string) string {
	if len(names) > maxNames {
		return Names(names[:maxNames]) + ", ..."
	}
	return strings.Join(clean(names), ", ")
}

// NamesAnd is like Names, but writes a short list as "a, b and c".
func NamesAnd(names []string) string {
	if len(names) > maxNames {
		return Names(names)
	}
	return join(clean(names))
}

// Few is like And for untrusted names, such as those of members or classes, and writes at most four.
func Few(names []string) string { return And(clean(names), 4) }

// clean returns the names as short lines without escape codes.
func clean(names []string) []string {
	lines := make([]string, len(names))
	for i, name := range names {
		lines[i] = fmt.Sprintf("%.100s", plain.Line(name))
	}
	return lines
}

// shorten returns at most limit words, of which the last may count the omitted ones.
func shorten(words []string, limit int, rest string) []string {
	if len(words) <= limit {
		return words
	}
	shown := slices.Clip(words[:limit-1])
	return append(shown, fmt.Sprintf("%d %s", len(words)-len(shown), rest))
}

func join(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " and " + words[last]
}
