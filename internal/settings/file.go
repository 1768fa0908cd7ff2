package settings

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"

	"caucus/cluster/state"
)

// entry is one setting of a file.
type entry struct {
	values []string // a single value, or the items of a list
	line   int
}

// readFile reads a YAML file with one "name: value" on each line.
func readFile(path string) (map[string]entry, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	tree, err := parser.ParseBytes(text, 0)
	if err != nil {
		return nil, atLine(path, err)
	}
	found := map[string]entry{}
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
			e := entry{line: key.Position.Line, values: make([]string, 1)}
			if it.Value().Type() == ast.SequenceType {
				err = yaml.NodeToValue(it.Value(), &e.values)
			} else {
				err = yaml.NodeToValue(it.Value(), &e.values[0])
			}
			if err != nil {
				return nil, atLine(path, err)
			}
			if len(e.values) == 1 {
				e.values[0] = resolvePath(path, key.Value, e.values[0])
			}
			if name := string(FlagAliases(nil, key.Value)); name == key.Value || found[name].values == nil { // the real name wins
				found[name] = e
			}
		}
	}
	return found, nil
}

// resolvePath resolves a relative path from a settings file: first in the working directory, then next to that file.
func resolvePath(settings, name, value string) string {
	if path, ok := requestFile(name, value); ok {
		return "@" + resolvePath(settings, "data", path)
	}
	beside := filepath.Join(filepath.Dir(settings), value)
	if !IsFile(name) || value == "" || filepath.IsAbs(value) || state.Exists(value) || !state.Exists(beside) {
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
