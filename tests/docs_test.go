package tests

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestLinksInTheHandbook(t *testing.T) {
	documents, _ := filepath.Glob("docs/*.md")
	decisions, _ := filepath.Glob("docs/decisions/*.md")
	for _, document := range slices.Concat(documents, decisions, []string{"README.md", "CHANGELOG.md"}) {
		for _, link := range regexp.MustCompile(`\]\(([\w./-]*)(?:#([\w-]+))?\)`).FindAllStringSubmatch(string(must(os.ReadFile(document))), -1) {
			path := filepath.Join(filepath.Dir(document), cmp.Or(link[1], filepath.Base(document)))
			text, err := os.ReadFile(path)
			heading := regexp.MustCompile(`(?im)^#+ ` + strings.ReplaceAll(link[2], "-", `\W+`) + `\W*$`)
			if err != nil || link[2] != "" && !heading.Match(text) {
				t.Errorf("%s has a link that leads nowhere: %s", document, link[0])
			}
		}
	}
}

func TestTheReadmeBeginsWithTheWaysToUseIt(t *testing.T) {
	lines := strings.SplitAfter(string(must(os.ReadFile("README.md"))), "\n")
	beginning := strings.Join(lines[:min(60, len(lines))], "")
	for _, way := range []string{
		"go run ./cmd/caucus up", "go test ./...", "docker compose up", "--join", "curl", "/consensus", "ngrok", "Flask", "caucus aggregate",
	} {
		if !strings.Contains(beginning, way) {
			t.Errorf("its first 60 lines do not say %q", way)
		}
	}
}

func TestANewcomerMeetsNoInnerTerms(t *testing.T) {
	lookUp := []string{"architecture.md", "glossary.md", "http.md", "operations.md", "security.md", "simulation.md"}
	term := regexp.MustCompile(`(?i)\b(trust|own part|cards?|tokens?|keeper)\b`)
	codeOrLink := regexp.MustCompile("`[^`\n]+`|\\]\\([^)]*\\)")
	documents, _ := filepath.Glob("docs/*.md")
	for _, document := range append(documents, "README.md") {
		prose := codeOrLink.ReplaceAll(must(os.ReadFile(document)), nil)
		if word := term.Find(prose); word != nil && !slices.Contains(lookUp, filepath.Base(document)) {
			t.Errorf("%s says %q: use a word of docs/glossary.md", document, word)
		}
	}
}
