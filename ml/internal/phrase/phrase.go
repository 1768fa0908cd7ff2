// Package phrase formats lists, counts and spelling suggestions for messages to users.
package phrase

import (
	"fmt"
	"slices"
	"strings"
)

// Similar returns the entry of words that word is probably a misspelling of, or "".
func Similar(word string, words []string) string {
	if len(word) > 50 {
		return ""
	}
	best, least := "", (1+len(word))/3
	for _, w := range words {
		if d := distance(strings.ToLower(word), strings.ToLower(w)); d <= least {
			best, least = w, d-1
		}
	}
	for _, w := range words { // fall back to a substring match, such as Status for Loan_Status
		if best == "" && len(word) > 3 && strings.Contains(strings.ToLower(w), strings.ToLower(word)) {
			best = w
		}
	}
	return best
}

// distance returns the Levenshtein distance between a and b.
func distance(a, b string) int {
	from, to := []rune(a), []rune(b)
	row := make([]int, len(to)+1)
	for j := range row {
		row[j] = j
	}
	for i, r := range from {
		diagonal := row[0]
		row[0] = i + 1
		for j, s := range to {
			change := diagonal
			if r != s {
				change++
			}
			diagonal = row[j+1]
			row[j+1] = min(change, row[j]+1, diagonal+1)
		}
	}
	return row[len(to)]
}

// List joins words to "a, b and c", and shortens a long list.
func List(words []string) string {
	const most = 12
	if n := len(words); n > most {
		words = append(slices.Clone(words[:most-1]), fmt.Sprintf("%d more", n-most+1))
	}
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " and " + words[len(words)-1]
}

// Count writes "1 row" or "2 rows".
func Count(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}
