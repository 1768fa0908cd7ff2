package phrase_test

import (
	"slices"
	"strings"
	"testing"

	"caucus/internal/phrase"
)

func TestLists(t *testing.T) {
	letters := strings.Fields("a b c d e f g h i")
	long := strings.Repeat("x", 300)
	for _, c := range []struct{ name, got, want string }{
		{"no word", phrase.And(nil, 3), ""},
		{"one word", phrase.And(letters[:1], 3), "a"},
		{"And at its limit", phrase.And(letters[:3], 3), "a, b and c"},
		{"And above its limit", phrase.And(letters[:4], 3), "a, b and 2 more"},
		{"AndOthers above its limit", phrase.AndOthers(letters[:4], 3), "a, b and 2 others"},
		{"Commas at its limit", phrase.Commas(letters[:3], 3), "a, b, c"},
		{"Commas above its limit", phrase.Commas(letters[:4], 3), "a, b and 2 more"},
		{"First at its limit", phrase.First(letters[:3], 3), "a, b, c"},
		{"First above its limit", phrase.First(letters[:4], 3), "a, b, c, 1 more"},
		{"Excerpt does not count a single word", phrase.Excerpt(letters[:3], 2), "a, b, c"},
		{"Excerpt cuts words, and keeps the count", phrase.Excerpt([]string{long, "b", "c"}, 1), long[:200] + " and 2 more"},
		{"Names at its limit", phrase.Names(letters[:8]), "a, b, c, d, e, f, g, h"},
		{"NamesAnd at its limit", phrase.NamesAnd(letters[:8]), "a, b, c, d, e, f, g and h"},
		{"NamesAnd above its limit", phrase.NamesAnd(letters), "a, b, c, d, e, f, g, h, ..."},
		{"Names are short lines", phrase.Names([]string{"a\nb\x1b", long}), "a b, " + long[:100]},
		{"Few above its limit", phrase.Few(letters[:5]), "a, b, c and 2 more"},
		{"Few writes no escape codes", phrase.Few([]string{"ana\x1b", "bo\x1b"}), "ana and bo"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.got != c.want {
				t.Errorf("got %q, want %q", c.got, c.want)
			}
		})
	}
	if !slices.Equal(letters, strings.Fields("a b c d e f g h i")) {
		t.Errorf("the caller's words have changed to %q", letters)
	}
}
