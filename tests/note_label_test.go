package tests

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"strings"
	"testing"

	"caucus/internal/must"
)

// mayLabel lists the source files that write the label of a note, and why.
var mayLabel = map[string]string{
	"cmd/caucus/terminal/notes.go": "it prints notes",
	"ml/dataset/read.go":           "the label is part of an error's text, which every front end shows",
}

// hasLabel reports whether a string literal in a Go file has the label of a note.
func hasLabel(file string) (bool, error) {
	syntax, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	if err != nil {
		return false, err
	}
	for node := range ast.Preorder(syntax) {
		if literal, ok := node.(*ast.BasicLit); ok && strings.Contains(literal.Value, "Note:") {
			return true, nil
		}
	}
	return false, nil
}

func TestNotesAreLabelledOnlyByTerminalPackage(t *testing.T) {
	t.Parallel()
	visit := func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return err
		}
		found, err := hasLabel(file)
		switch {
		case found && mayLabel[file] == "":
			t.Errorf(`%s writes "Note:": pass a note.Notice or a note.Warning to a note.Sink`, file)
		case !found && mayLabel[file] != "":
			t.Errorf("%s writes no label: remove it from mayLabel", file)
		}
		return err
	}
	for _, root := range []string{"cluster", "cmd", "internal", "ml", "node"} {
		must.NoError(t, fs.WalkDir(os.DirFS("."), root, visit))
	}
}
