package onnx_test

import (
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/onnx"
	"caucus/ml/table"
)

// The graph is SimpleImputer(missing_values="?", fill_value="NA") before an encoder, as skl2onnx writes it.
func TestCellsMatchTheStringsOfTheGraph(t *testing.T) {
	file := message(1, 8, 7, message(
		5, message(1, 1, 2, 8, 6, "NA", 8, "fill"),
		1, message(1, "X", 2, "isMarker", 4, "LabelEncoder", 5, message(1, "keys_strings", 9, "?"),
			5, message(1, "values_int64s", 8, "\x01"), 5, message(1, "default_int64", 3, 0)),
		1, message(1, "isMarker", 1, "fill", 1, "X", 2, "filled", 4, "Where"),
		1, message(1, "filled", 2, "code", 4, "LabelEncoder", 5, message(1, "keys_strings", 9, "pro", 9, " pro", 9, "NA", 9, "1.0"),
			5, message(1, "values_floats", 7, floats(-1, 1, 1, 1))),
		1, linear("code", 1),
		11, message(1, "X", 2, message(1, message(1, 8, 2, message(1, message(), 1, message(1, 1))))),
		12, message(1, "Y")))
	m, err := onnx.Load(file, onnx.Options{})
	must.NoError(t, err)
	for cell, want := range map[string]int{" pro": 1, "NA": 1, "?": 1, "1.0": 1, "1": 1, "pro": 0, "": 0, "null": 0} {
		if p := predict(t, m, ml.Row{table.Form{Text: true}.Cell(cell)})[0]; p.Label != want || p.Abstain != "" {
			t.Errorf("%q: got %+v, want the class %d", cell, p, want)
		}
	}
}
