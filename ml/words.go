package ml

import (
	"slices"
	"strings"
	"unicode"
)

// unspacedScripts are written without spaces between words. wordLength is the usual number of code points in a word.
var unspacedScripts = []struct {
	letters    *unicode.RangeTable
	wordLength float64
}{
	{unicode.Han, 2},
	{unicode.Hiragana, 2},
	{unicode.Katakana, 4},
	{&unicode.RangeTable{R16: []unicode.Range16{{Lo: 'ー', Hi: 'ー', Stride: 1}}}, 4}, // the long vowel of both kana
	{unicode.Thai, 6},
	{unicode.Lao, 6},
	{unicode.Khmer, 6},
	{unicode.Myanmar, 6},
	{unicode.Tibetan, 6},
}

// shareOfWord returns which part of a word r is on average, or 0 if its script has spaces.
func shareOfWord(r rune) float64 {
	if r <= unicode.MaxLatin1 {
		return 0
	}
	for _, script := range unspacedScripts {
		if unicode.Is(script.letters, r) {
			return 1 / script.wordLength
		}
	}
	return 0
}

// IsUnspaced reports whether r belongs to a script without spaces between words, such as Chinese, Japanese or Thai.
func IsUnspaced(r rune) bool { return shareOfWord(r) > 0 }

// CountWords returns the number of words in a text. Where a script has no spaces, it is estimated from the length.
func CountWords(s string) (words float64) {
	const minPhrase = 3 // fewer estimated words count as one, since they are usually a name
	for field := range strings.FieldsSeq(s) {
		estimate := 0.0
		for _, r := range field {
			estimate += shareOfWord(r)
		}
		if estimate < minPhrase {
			estimate = 1
		}
		words += estimate
	}
	return words
}

// tokens splits a cell of free text into the entries of its bag of words.
func (c *Column) tokens(s string) (tokens []string) {
	s = strings.ToLower(s)
	if !c.Bigrams {
		return strings.FieldsFunc(s, isSeparator)
	}
	isBoundary := func(r rune) bool { return isSeparator(r) && !unicode.IsMark(r) } // Thai vowels are marks
	for field := range strings.FieldsFuncSeq(s, isBoundary) {
		for rest := []rune(field); len(rest) > 0; {
			isUnspaced := IsUnspaced(rest[0])
			end := slices.IndexFunc(rest, func(r rune) bool { return IsUnspaced(r) != isUnspaced })
			if end < 0 {
				end = len(rest)
			}
			if isUnspaced {
				tokens = appendBigrams(tokens, rest[:end])
			} else {
				tokens = append(tokens, string(rest[:end]))
			}
			rest = rest[end:]
		}
	}
	return tokens
}

func isSeparator(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

// appendBigrams appends each pair of adjacent characters, and each character that may be a word by itself.
func appendBigrams(tokens []string, text []rune) []string {
	for i, r := range text {
		if len(text) == 1 || unicode.Is(unicode.Han, r) {
			tokens = append(tokens, string(r))
		}
		if i > 0 {
			tokens = append(tokens, string(text[i-1:i+1]))
		}
	}
	return tokens
}
