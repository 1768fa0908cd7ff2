package tests

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
)

// copyMakers lists each step that makes a copy of a model, and the functions that may take it. These either ask
// export.Policy, or get a copy that has passed it.
var copyMakers = map[string][]string{
	".WithoutFingerprints":      {},
	".SaveCopy":                 {"lent.Encode"},
	"lent.Encode":               {"agent.copyModel", "pack.lentModelOf"},
	"lentpredictions.NewWriter": {"agent.predictRows"},
	".predictRows":              {"agent.lentPredictions", "agent.predictFile"},
	".predictFile":              {"agent.lentPredictions"},
	".lentPredictions":          {"agent.makeCopy"},
	".makeCopy":                 {"agent.applyExportPolicy"},
	"LentFile =":                {"agent.makeCopy"},
	"lend.WriteFile":            {"node.Export", "lend.export"},
	"pack.Write":                {"pack.Start"},
}

// stepsOf returns what a syntax node refers to or assigns, in the notation of copyMakers.
func stepsOf(pkg string, n ast.Node) (steps []string) {
	switch n := n.(type) {
	case *ast.SelectorExpr:
		return []string{types.ExprString(n), "." + n.Sel.Name}
	case *ast.CallExpr:
		return []string{pkg + "." + types.ExprString(n.Fun)}
	case *ast.KeyValueExpr:
		return []string{types.ExprString(n.Key) + " ="}
	case *ast.AssignStmt:
		for _, left := range n.Lhs {
			if field, ok := left.(*ast.SelectorExpr); ok {
				steps = append(steps, field.Sel.Name+" =")
			}
		}
	}
	return steps
}

func TestNoModelExportBypassesExportPolicy(t *testing.T) {
	t.Parallel()
	callers := map[string][]string{}
	visit := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			return err
		}
		for _, decl := range file.Decls {
			caller := path
			if f, ok := decl.(*ast.FuncDecl); ok {
				caller = file.Name.Name + "." + f.Name.Name
			}
			for n := range ast.Preorder(decl) {
				for _, step := range stepsOf(file.Name.Name, n) {
					callers[step] = append(callers[step], caller)
				}
			}
		}
		return nil
	}
	for _, root := range []string{"cmd", "internal", "node"} {
		must.NoError(t, filepath.WalkDir(root, visit))
	}
	for step, allowed := range copyMakers {
		got := slices.Compact(slices.Sorted(slices.Values(callers[step])))
		if !slices.Equal(got, slices.Sorted(slices.Values(allowed))) {
			t.Errorf("%s is in %v, want %v: use the copy that applyExportPolicy makes, node.Config.LentFile", step, got, allowed)
		}
	}
}
