package tests

import (
	"os"
	"regexp"
	"testing"
)

// Files are renamed more often than the pages for developers are read.
func TestPathsInDeveloperDocsExist(t *testing.T) {
	// A path is a Go file, or relative with a slash. That leaves out routes such as /docs, and commands.
	quotedPath := regexp.MustCompile("`(\\w+\\.go|[\\w.-]+/[\\w./-]*)`")
	pages := readFiles(`^(CONTRIBUTING|docs/development/.*)\.md$`)
	if !quotedPath.MatchString(pages["docs/development/architecture.md"]) {
		t.Fatal("docs/development/architecture.md is missing, or names no path")
	}
	for name, page := range pages {
		for _, found := range quotedPath.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
			if _, err := os.Stat(found[1]); err != nil {
				t.Errorf("%s names %s, which does not exist", name, found[1])
			}
		}
	}
}
