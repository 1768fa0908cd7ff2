package settings

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"caucus/cluster/state"
	"caucus/internal/textfile"
)

// An Entry is one setting of a file.
type Entry struct {
	Values []string // a single value, or the items of a list
	Line   int
}

// ReadFile reads a YAML file with one "name: value" on each line.
func ReadFile(path string) (map[string]Entry, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	return parseFile(path, text)
}

func parseFile(path string, text []byte) (map[string]Entry, error) {
	tokens := lexer.Tokenize(string(text))
	if count := countNested(tokens); count > maxNested {
		return nil, fmt.Errorf("%s has %d lists or maps, and the limit is %d. A setting is one value, or one list", path, count, maxNested)
	}
	tree, err := parser.Parse(tokens, 0)
	if err != nil {
		return nil, atLine(path, err)
	}
	found := map[string]Entry{}
	for _, doc := range tree.Docs {
		if doc.Body == nil {
			continue
		}
		settings, ok := doc.Body.(ast.MapNode)
		if !ok {
			return nil, fmt.Errorf("%s: write one setting on each line, such as \"model: knn\"", path)
		}
		for it := settings.MapRange(); it.Next(); {
			key := it.Key().GetToken()
			e := Entry{Line: key.Position.Line, Values: make([]string, 1)}
			if it.Value().Type() == ast.SequenceType {
				err = yaml.NodeToValue(it.Value(), &e.Values)
			} else {
				err = yaml.NodeToValue(it.Value(), &e.Values[0])
			}
			if err != nil {
				return nil, atLine(path, err)
			}
			if len(e.Values) == 1 {
				e.Values[0] = resolvePath(path, Key(key.Value), e.Values[0])
			}
			if name := Unalias(key.Value); name == key.Value || found[name].Values == nil { // the real name wins
				found[name] = e
			}
		}
	}
	return found, nil
}

// maxNested limits the lists and maps in a file: the parser's memory grows with the square of their depth.
const maxNested = 1000

// countNested counts the lists and maps that can nest without indentation, as in [[a]] or "- - a".
func countNested(tokens token.Tokens) (count int) {
	for _, t := range tokens {
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType, token.MappingKeyType:
			count++
		case token.SequenceEntryType:
			if t.PreviousType() == token.SequenceEntryType {
				count++
			}
		}
	}
	return count
}

// resolvePath resolves a relative path from a settings file: first in the working directory, then next to that file.
func resolvePath(settings string, k Key, value string) string {
	if path, isFile := strings.CutPrefix(value, "@"); isFile && k == Upstream {
		return "@" + resolvePath(settings, Data, path)
	}
	if !k.Exists() || !k.Is(Path) {
		return value
	}
	beside := filepath.Join(filepath.Dir(settings), value)
	if value == "" || filepath.IsAbs(value) || state.Exists(value) || !state.Exists(beside) {
		return value
	}
	return beside
}

// atLine adds the file name and line number to a YAML error.
func atLine(path string, err error) error {
	if e, ok := errors.AsType[yaml.Error](err); ok && e.GetToken() != nil {
		return fmt.Errorf("%s:%d: %s", path, e.GetToken().Position.Line, e.GetMessage())
	}
	return fmt.Errorf("%s: %w", path, err)
}

func textsOf(file map[string]Entry) texts {
	all := texts{}
	for name, e := range file {
		all[Key(name)] = strings.Join(e.Values, ",")
	}
	return all
}
