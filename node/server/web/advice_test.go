//go:build full

package web_test

import (
	"encoding/json"
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"caucus/internal/advice"
	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node/api"
)

var (
	flagName      = regexp.MustCompile(`(?:^|[ (])--([a-z%][a-z-]*)`)
	inParentheses = regexp.MustCompile(`\(--[^()]*(\)|$)`) // the web UI omits these
	sentenceEnd   = regexp.MustCompile(`[.?] `)

	// terminalOnly matches "FILE: TEXT" if the page never shows that text. It belongs to a command, or to a setting that
	// only a command line has.
	terminalOnly = regexp.MustCompile(strings.Join([]string{
		`^cmd/caucus/(cli/|terminal/\w+\.go|agent/resume/|agent/(config|screen|loader/upstream|demo|export)\w*\.go)`,
		`^cmd/caucus/settings/service\.go`,
		`^node/(addon/(batch|pack)/|model/(upstream|llm)/|names/|config\.go|listen\.go|seeds\.go)`,
		`^ml/onnx/`,
		`^node/model/lentpredictions/`,
		`description:"|--child|--node starts|a notebook cannot|add --drop %q|add --lend=false|caucus serve --join`,
		`--label-names|caucus export|as a file for --with|start with --tunnel [a-z]`,
	}, "|"))
)

func flagsWithControls() (flags []string) {
	for field := range reflect.TypeFor[api.Settings]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name != "labels-from" { // only "caucus set" changes it
			flags = append(flags, name)
		}
	}
	return flags
}

// advisesFlag reports whether a sentence names a flag for which the web UI has a control, and does not send its reader to
// a terminal.
func advisesFlag(text string) bool {
	hasControl := func(match []string) bool { return slices.Contains(flagsWithControls(), match[1]) || match[1][0] == '%' }
	return slices.ContainsFunc(sentenceEnd.Split(text, -1), func(sentence string) bool {
		return slices.ContainsFunc(flagName.FindAllStringSubmatch(sentence, -1), hasControl) && !strings.Contains(sentence, "a terminal")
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
	wanted := regexp.MustCompile(`^(cluster|cmd|internal|ml|node)/.*\.(` + endings + `)$`)
	err := fs.WalkDir(root, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !wanted.MatchString(path) || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(root, path)
		sources[path] = string(text)
		return err
	})
	must.NoError(t, err)
	return sources
}

func TestOnlyAdviceNamesTheFlagOfAControl(t *testing.T) {
	isProse := regexp.MustCompile(`(?i)(^| )[a-z]+,? [a-z]+`) // and no piece of a command
	for path, source := range readSources(t, "go") {
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(path, -1, len(source)), []byte(source), nil, 0)
		for _, kind, literal := s.Scan(); kind != token.EOF && path != catalogue; _, kind, literal = s.Scan() {
			text, _ := strconv.Unquote(literal) // empty for other tokens
			if advisesFlag(inParentheses.ReplaceAllString(text, "")) && isProse.MatchString(text) && !terminalOnly.MatchString(path+": "+text) {
				t.Errorf("%s: use package advice, put the flag in parentheses, or add the text to terminalOnly: %s", path, text)
			}
		}
	}
}

const catalogue = "internal/advice/catalogue.go"

func TestEachAdviceNamesControlsThatExist(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].WebUILink())
	p.eval(`import("/advice.js").then((module) => { window.advice = module; })`)
	p.wait("window.advice")
	var codes []string
	for _, code := range regexp.MustCompile(`Advice\{\s*(?:Code: +)?"(\w+)"`).FindAllStringSubmatch(readSources(t, "go")[catalogue], -1) {
		codes = append(codes, code[1])
	}
	slices.Sort(codes)
	if got, want := p.eval(`Object.keys(advice.sentences).sort().join(" ")`), strings.Join(codes, " "); got != want {
		t.Errorf("advice.js has the codes\n%s\nand %s has\n%s", got, catalogue, want)
	}
	var page strings.Builder
	for _, source := range readSources(t, "js|html") {
		page.WriteString(source)
	}
	for text := range strings.Lines(p.eval(`Object.values(advice.sentences).map((sentence) => sentence({})).join("\n")`)) {
		for _, name := range regexp.MustCompile(`“(.+?)”`).FindAllStringSubmatch(text, -1) {
			if !strings.Contains(page.String(), `"`+name[1]+`"`) && !strings.Contains(page.String(), ">"+name[1]) {
				t.Errorf("the page has no %s: %s", name[0], text)
			}
		}
	}

	for _, flag := range flagsWithControls() {
		if got := p.eval(fmt.Sprintf(`advice.forPage("Do it (--%s X).")`, flag)); got != "Do it." {
			t.Errorf("add %s to hintedFlags in advice.js: %s", flag, got)
		}
	}

	reply, _ := json.Marshal(api.Preview{Advice: []advice.Advice{advice.Drop("a"), advice.Drop("a,b"), {Code: "of_a_later_release", Text: "Add --x"}}})
	p.eval(fmt.Sprintf("advice.learnAdvice(%s)", reply))
	for message, want := range map[string]string{
		"Leakage. " + advice.Drop("a,b").Text: "Leakage. To train without a,b, open ",
		"2 of 3 predict negative (--ve)":      "2 of 3 predict negative (--ve)",
		"Lend your model (--lend). Add --x":   "Lend your model. Add --x",
	} {
		if got := p.eval(fmt.Sprintf("advice.forPage(%q)", message)); !strings.HasPrefix(got, want) {
			t.Errorf("%q becomes %q, want %q", message, got, want)
		}
	}
}
