package identity_test

import (
	"slices"
	"testing"

	"caucus/cluster/identity"
)

func TestParseTokenErrors(t *testing.T) {
	token := identity.NewToken().String()
	for text, want := range map[string]string{
		token[:20]:       "the token in the link has 20 characters, not 43. Copy the whole link again, once",
		token + token:    "the token in the link has 86 characters, not 43. Copy the whole link again, once",
		"ä" + token[1:]:  "the token in the link has an invalid character. Copy the whole link again",
		token[:42] + "B": "the token in the link has an invalid character. Copy the whole link again",
		"*" + token[1:]:  "the token in the link has an invalid character. Copy the whole link again",
	} {
		if _, err := identity.ParseToken(text); err == nil || err.Error() != want {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestFindLinks(t *testing.T) {
	token := identity.NewToken()
	link := "http://192.168.1.20:5001/#join=" + token.String()
	half := len(link) - 20
	for text, want := range map[string]string{
		link: link,
		`caucus serve --model randforest --data YOUR.csv --join "` + link + `"`: link,
		"Hi Ben, paste this: " + link + " Thanks!":                              link,
		"See https://example.org, then <" + link + ">.":                         link,
		"[" + link + "](" + link + ")":                                          link,
		"Join me: \"" + link[:half] + "\n  " + link[half:] + "\"":               link, // cut by a mail program
		"http://knn:5001, " + link:                                              "http://knn:5001 " + link,
		"knn:5001,svm:5002":                                                     "http://knn:5001 http://svm:5002",
		"":                                                                      "",
		"my data.csv":                                                           "no link",
		link[:half]:                                                             "no link",
	} {
		links, err := identity.FindLinks(text)
		got := ""
		for _, l := range links {
			got += " " + l.String()
		}
		if err != nil {
			got = " no link"
		}
		if want != "" {
			want = " " + want
		}
		if got != want {
			t.Errorf("%q:\n got%s,\nwant%s", text, got, want)
		}
	}
}

func TestAPastedInvitationYieldsAllLinksOfItsTeam(t *testing.T) {
	token := "/#join=" + identity.NewToken().String()
	a, b, c, d := "https://a.test"+token, "https://b.test"+token, "http://c.test:8001"+token, "https://d.test"+token
	foreign := "https://e.test/#join=" + identity.NewToken().String()
	for name, test := range map[string]struct {
		text string
		want []string
	}{
		"a command":      {`caucus serve --drop "+x,y" --join "` + a + "," + b + "," + c + `"`, []string{a, b, c}},
		"a wrapped line": {`Run --join "` + a + "," + b[:30] + "\n " + b[30:] + `"`, []string{a, b}},
		"another team":   {"Join " + a + " and not " + foreign, []string{a}},
		"too many":       {"Try " + a + " or " + b + " or " + c + " or " + d, []string{a, b, c}},
	} {
		t.Run(name, func(t *testing.T) {
			links, err := identity.FindLinks(test.text)
			isSame := func(link identity.Link, text string) bool { return link.String() == text }
			if err != nil || !slices.EqualFunc(links, test.want, isSame) {
				t.Errorf("got %v, %v", links, err)
			}
		})
	}
}

func TestATokenCommitsToOneNodeOrToNone(t *testing.T) {
	ana, bo := identity.Generate().ID(), identity.Generate().ID()
	token := identity.NewTokenOf(ana)
	parsed, err := identity.ParseToken(token.String())
	if err != nil || !parsed.IsOf(ana) || parsed.IsOf(bo) || identity.NewToken().IsOf(ana) {
		t.Errorf("of ana: %v, of bo: %v, %v", parsed.IsOf(ana), parsed.IsOf(bo), err)
	}
	if token == identity.NewTokenOf(ana) {
		t.Error("two tokens of one node are equal")
	}
}
