package tests

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
)

// isModelPredict reports whether a method has the signature of ml.Model's Predict.
func isModelPredict(f *ast.FuncDecl) bool {
	if f.Recv == nil || f.Name.Name != "Predict" || f.Type.Params.NumFields() != 2 {
		return false
	}
	return types.ExprString(f.Type.Params.List[1].Type) == "[]ml.Row"
}

// assertedTypes returns the types that a type assertion or a type switch names.
func assertedTypes(n ast.Node) (named []ast.Expr) {
	switch n := n.(type) {
	case *ast.TypeAssertExpr:
		if n.Type != nil {
			named = append(named, n.Type)
		}
	case *ast.TypeSwitchStmt:
		for _, clause := range n.Body.List {
			named = append(named, clause.(*ast.CaseClause).List...)
		}
	}
	return named
}

// qualifiedName returns a name such as train.Model for a type in a file, or for a pointer to it.
func qualifiedName(file *ast.File, typ ast.Expr) string {
	name := strings.TrimPrefix(types.ExprString(typ), "*")
	if strings.Contains(name, ".") {
		return name
	}
	return file.Name.Name + "." + name
}

func TestNoTypeAssertionNamesAConcreteModel(t *testing.T) {
	t.Parallel()
	var models []string
	assertedIn := map[string][]string{}
	for path, source := range readFiles(`\.go$`) {
		file := must.Value(parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution))
		mayAssert := strings.HasPrefix(path, "ml/") || strings.HasPrefix(path, "node/model/")
		for n := range ast.Preorder(file) {
			if f, ok := n.(*ast.FuncDecl); ok && isModelPredict(f) {
				models = append(models, qualifiedName(file, f.Recv.List[0].Type))
			}
			for _, typ := range assertedTypes(n) {
				if name := qualifiedName(file, typ); !mayAssert {
					assertedIn[name] = append(assertedIn[name], path)
				}
			}
		}
	}
	if !slices.Contains(models, "train.Model") || assertedIn["ml.BuiltIn"] == nil {
		t.Fatalf("this test no longer finds the models or the assertions: %v", models)
	}
	for _, model := range models {
		if files := assertedIn[model]; files != nil {
			t.Errorf("%v assert the type %s: use ml.PropertiesOf, or an interface of package ml", files, model)
		}
	}
}
