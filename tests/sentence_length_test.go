package tests

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"caucus/internal/must"
)

// Many readers are not native speakers.
func TestSentencesAreShort(t *testing.T) {
	t.Parallel()
	const most = 25
	end := regexp.MustCompile(`[.?!]\s|\n\n|\n  `)
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			literal, ok := n.(*ast.BasicLit)
			if !ok || literal.Kind != token.STRING {
				return true
			}
			text, _ := strconv.Unquote(literal.Value)
			if description, isTag := reflect.StructTag(text).Lookup("description"); isTag {
				text = description
			}
			for _, sentence := range end.Split(text, -1) {
				if words := len(strings.Fields(sentence)); words > most {
					t.Errorf("%s: %d words, and %d are enough: %s", files.Position(n.Pos()), words, most, sentence)
				}
			}
			return true
		})
		return nil
	})
	must.NoError(t, err)
}
