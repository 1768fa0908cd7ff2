package identity_test

import (
	"strings"
	"testing"
	"unicode"

	"caucus/cluster/identity"
)

// Any text gives an error, or links that are safe to paste into a shell and that keep their token when they are passed on.
func FuzzJoinLink(f *testing.F) {
	token := identity.Token{1, 2, 3}.String()
	for _, text := range []string{
		"https://example.org/a%20b/#join=" + token,
		`Run: caucus serve --join “http://[::1]:5001/#join=` + token[:20] + "\n" + token[20:] + `”.`,
		"localhost:5001,bücher.example:80",
		token,
		token[:40] + "\n\n\n", // base64 skips line breaks, which leaves too few bytes
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if token, err := identity.ParseToken(text); err == nil && token.String() != text {
			t.Errorf("%q is read as the token %q", text, token.String())
		}
		links, _ := identity.FindLinks(text)
		for _, link := range links {
			if strings.ContainsAny(link.URL, " \"'`$\\;&|<>()!#") || strings.ContainsFunc(link.URL, unicode.IsControl) {
				t.Errorf("a shell would interpret %q", link.URL)
			}
			again, err := identity.ParseLink(link.String())
			if link.Token != nil && err == nil && (again.Token == nil || *again.Token != *link.Token) {
				t.Errorf("%q loses its token", link.String())
			}
		}
	})
}
