// Package plain makes untrusted text, such as a cell or a teammate's class, safe to show in a terminal or a report.
package plain

import (
	"strings"
	"unicode"
)

// Text removes escape codes and other invisible characters, such as those that reverse the direction of writing. It keeps line
// breaks and tabs, so use it for a whole message or page, and Line for a value in one.
func Text(text string) string {
	const joiners = "\u200c\u200d" // part of the spelling in Persian, Indic scripts and emoji
	return strings.Map(func(r rune) rune {
		if unicode.IsGraphic(r) || strings.ContainsRune("\n\t"+joiners, r) {
			return r
		}
		return -1
	}, text)
}

var breaks = strings.NewReplacer("\n", " ", "\t", " ")

// Line is like Text, but turns line breaks and tabs into spaces, so that a value cannot add a line or a column.
func Line(text string) string { return breaks.Replace(Text(text)) }
