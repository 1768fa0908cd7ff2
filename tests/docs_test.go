package tests

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
)

// readFiles returns the project's files whose path matches pattern, by path.
func readFiles(pattern string) map[string]string {
	files, wanted := map[string]string{}, regexp.MustCompile(pattern)
	_ = fs.WalkDir(os.DirFS("."), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && wanted.MatchString(name) {
			files[name] = string(must.Value(os.ReadFile(name)))
		}
		return nil
	})
	return files
}

// manual returns the README and the pages under docs/.
func manual() map[string]string { return readFiles(`^(README|docs/.*)\.md$`) }

var codeBlock = regexp.MustCompile("(?s)```.*?```")

// anchors returns the fragments that GitHub gives the headings of a page.
func anchors(page string) (all []string) {
	punctuation := regexp.MustCompile(`[^\pL\pN _-]`)
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)`).FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
		all = append(all, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-"))
	}
	return all
}

func leadsSomewhere(file, fragment string) bool {
	if fragment == "" {
		_, err := os.Stat(file)
		return err == nil
	}
	page, _ := os.ReadFile(file)
	return slices.Contains(anchors(string(page)), fragment)
}

func TestDocLinksResolve(t *testing.T) {
	link := regexp.MustCompile(`(?:\]\(|src=")([^\s:#)"]*)(?:#([^\s)"]+))?[)"]`)
	for name, page := range readFiles(`^(\w+|(docs|examples)/.*)\.md$`) {
		for _, found := range link.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
			if !leadsSomewhere(path.Join(path.Dir(name), cmp.Or(found[1], path.Base(name))), found[2]) {
				t.Errorf("%s has a broken link: %s", name, found[0])
			}
		}
	}
}

func TestDocPagesNamedInCodeExist(t *testing.T) {
	sources := readFiles(`^(Makefile|\.ci/.*|(bench|cluster|cmd|configs|internal|ml|node|python|tests)/.*\.(go|py|js|yaml|conf|service|in))$`)
	for name, source := range sources {
		for _, found := range regexp.MustCompile(`\b(docs/[\w/-]+\.md)(?:#([\w-]+))?`).FindAllStringSubmatch(source, -1) {
			if !leadsSomewhere(found[1], found[2]) {
				t.Errorf("%s names %s, which does not exist", name, found[0])
			}
		}
	}
}

func TestTheReadmeBeginsWithTheWaysToUseIt(t *testing.T) {
	lines := strings.SplitAfter(string(must.Value(os.ReadFile("README.md"))), "\n")
	beginning := strings.Join(lines[:min(60, len(lines))], "")
	for _, way := range []string{
		"go run ./cmd/caucus up", "go test ./...", "docker compose up", "--join", "curl", "/consensus", "ngrok", "Flask", "caucus aggregate",
	} {
		if !strings.Contains(beginning, way) {
			t.Errorf("its first 60 lines do not say %q", way)
		}
	}
}

func TestTheIndexListsEachPage(t *testing.T) {
	pages := manual()
	for name := range readFiles(`^docs/[\w-]+/[\w-]+\.md$`) {
		if !strings.Contains(pages["docs/README.md"], "]("+strings.TrimPrefix(name, "docs/")+")") {
			t.Errorf("docs/README.md has no link to %s", name)
		}
	}
}

func TestTheManualUsesStandardTerms(t *testing.T) {
	private := regexp.MustCompile(`(?i)\b(joint answer|scoreboard|held-out votes?|right answers?|own part|usually off by|exam|keeper|mend|state folder)\b`)
	codeOrLink := regexp.MustCompile("`[^`\n]+`|\\]\\([^)]*\\)")
	for name, page := range manual() {
		page = strings.ReplaceAll(page, "stackoverflow, Exam", "") // the name of a data set
		if word := private.FindString(codeOrLink.ReplaceAllString(page, "")); word != "" {
			t.Errorf("%s says %q: use the term of scikit-learn", name, word)
		}
	}
	ownTerms, _, _ := strings.Cut(manual()["docs/reference/glossary.md"], "| Name |")
	if n := strings.Count(ownTerms, "\n| ") - 2; n < 1 || n > 8 { // without the table's two header lines
		t.Errorf("the glossary has %d terms of our own, want at most 8", n)
	}
}
