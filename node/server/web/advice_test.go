//go:build full

package web_test

import (
	"encoding/json"
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"caucus/ml/dataset"
)

var (
	flagName    = regexp.MustCompile(`(^|[ (])--[a-z%]`)
	sentenceEnd = regexp.MustCompile(`[.?] `)

	// terminalOnly matches "FILE: TEXT" if the page never shows that text. It belongs to a command, or to a setting that
	// only a command line has.
	terminalOnly = regexp.MustCompile(strings.Join([]string{
		`^cmd/caucus/(\w+\.go|resume/|terminal/|host/(screen|upstream|demo|export)\w*\.go)`,
		`^configs/(args|configs|flags|service|token)\.go`,
		`^node/(addon/(batch|pack|upstream)/|config\.go|listen\.go|seeds\.go)`,
		`^ml/onnx/`,
		`with --child|--node starts|a notebook cannot|To agree, add|To keep that here|To send no groups|whether it was closed`,
		`other labels than --label-names|Nobody else was found|caucus invite --password|caucus export|as a file for --with`,
		`into the --token-file|without --log-format`,
	}, "|"))
)

// advisesFlag reports whether a sentence has a flag, and does not send its reader to a terminal.
func advisesFlag(text string) bool {
	return slices.ContainsFunc(sentenceEnd.Split(text, -1), func(sentence string) bool {
		return flagName.MatchString(sentence) && !strings.Contains(sentence, "a terminal")
	})
}

// seeNoFlag checks the visible sentences. Commands to copy may have flags, and so may the privacy sheet, a document.
func (p *page) seeNoFlag() {
	p.t.Helper()
	text := p.eval(`[...document.querySelectorAll(":is(p, li, td):not(:has(code), #sheet *, #in-short *)")].filter((e) => e.offsetParent).map((e) => e.innerText).join("\n")`)
	for line := range strings.Lines(text) {
		if advisesFlag(line) {
			p.t.Errorf("the page names a flag: %s", line)
		}
	}
}

// readSources returns the project's files with one of the endings, by path, without tests.
func readSources(t *testing.T, endings string) map[string]string {
	root, sources := os.DirFS("../../.."), map[string]string{}
	wanted := regexp.MustCompile(`^(cluster|cmd|configs|ml|node)/.*\.(` + endings + `)$`)
	err := fs.WalkDir(root, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !wanted.MatchString(path) || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(root, path)
		sources[path] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return sources
}

// textsWithFlags returns the program's string literals that have a flag and can reach the page.
func textsWithFlags(t *testing.T) (texts []string) {
	isProse := regexp.MustCompile(`(?i)(^| )[a-z]+,? [a-z]+|\(--`) // and no piece of a command
	for path, source := range readSources(t, "go") {
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(path, -1, len(source)), []byte(source), nil, 0)
		for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
			text, _ := strconv.Unquote(literal) // empty for other tokens
			if flagName.MatchString(text) && isProse.MatchString(text) && !terminalOnly.MatchString(path+": "+text) {
				texts = append(texts, strings.ReplaceAll(text, "{{.for}}", "me"))
			}
		}
	}
	return texts
}

func TestAdviceNamesButtonsAndNoFlag(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].PageLink())
	texts, _ := json.Marshal(textsWithFlags(t))
	p.eval(fmt.Sprintf(`window.texts = %s, import("/advice.js").then((module) => { window.advice = module; })`, texts))
	p.wait("window.advice")
	if unused := p.eval(`advice.catalogue.filter(([pattern]) => !texts.some((text) => pattern.test(text))).join("\n")`); unused != "" {
		t.Errorf("no text of the program needs these lines of advice.js:\n%s", unused)
	}
	var page strings.Builder
	for _, source := range readSources(t, "js|html") {
		page.WriteString(source)
	}
	quoted := regexp.MustCompile(`“(.+?)”`)
	for text := range strings.Lines(p.eval(`texts.map(advice.forPage).join("\n")`)) {
		if advisesFlag(text) {
			t.Errorf("add this text to advice.js, or to terminalOnly: %s", text)
		}
		for _, name := range quoted.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(page.String(), `"`+name[1]+`"`) && !strings.Contains(page.String(), ">"+name[1]) {
				t.Errorf("the page has no %s: %s", name[0], text)
			}
		}
	}
}
