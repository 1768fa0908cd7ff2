package input_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
)

var unnamed = ml.Card{Kind: "onnx", Labels: []string{"0", "1"}, Columns: []ml.Column{{Name: "feature0"}, {Name: "feature1"}}}

func TestUnnamedModelTakesColumnsByPosition(t *testing.T) {
	file := must.Value(input.Open(unnamed, "age,income\n1,2\n3,4\n", nil))
	rows := must.Value(file.Next()).For(unnamed, input.NamesOf(unnamed.Columns))
	if fmt.Sprint(rows) != "[[1 2] [3 4]]" || !strings.Contains(fmt.Sprint(file.Notes), "order: age, income") {
		t.Errorf("rows %v, notes %q", rows, file.Notes)
	}

	_, tooWide := input.Open(unnamed, "id,age,income\n7,1,2\n", nil)
	_, unordered := read(unnamed, `{"age": 1, "income": 2}`)
	for _, err := range []error{tooWide, unordered} {
		if err == nil || !strings.Contains(err.Error(), "--feature-names") {
			t.Errorf("got %v, want advice to name the features", err)
		}
	}
}

func TestBooleanTargetMatchesZeroAndOne(t *testing.T) {
	file := must.Value(input.OpenTest(unnamed, api.TestTable{CSV: "feature0,label\n1,True\n2,FALSE\n3,1\n4,maybe\n"}))
	if got := fmt.Sprint(must.Value(file.Next()).Truth); got != "[1 0 1 maybe]" {
		t.Errorf("got %s", got)
	}
}
