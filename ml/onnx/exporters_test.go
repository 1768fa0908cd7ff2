package onnx_test

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/onnx"
)

// The graphs here are the smallest ones with the steps that skl2onnx 1.21 writes.

func floats(list ...float32) []byte {
	b, _ := binary.Append(nil, binary.LittleEndian, list)
	return b
}

// linear says 1 if the weighted sum of its input is above 0.
func linear(in string, weights ...float32) []byte {
	return message(1, in, 2, "Y", 4, "LinearClassifier", 5, message(1, "classlabels_ints", 8, "\x00\x01"),
		5, message(1, "coefficients", 7, floats(weights...)), 5, message(1, "intercepts", 7, floats(0)))
}

// choosing has the labels 0 to 3, and takes the place that an operator finds along an axis.
func choosing(op string, axis int) []byte {
	return model(5, message(1, 4, 2, 7, 7, "\x00\x01\x02\x03", 8, "classes"),
		1, message(1, "X", 2, "place", 4, op, 5, message(1, "axis", 3, axis)),
		1, message(1, "classes", 1, "place", 2, "Y", 4, "ArrayFeatureExtractor"))
}

func TestLoadRejectsMalformedExports(t *testing.T) {
	narrow := strings.ReplaceAll(string(testdata(t, "xgboost_wine.json")), `"split_indices":[12,`, `"split_indices":[13,`)
	outside := message(1, 4, 2, 1, 8, "w", 13, message(1, "location", 2, "model.onnx.data"), 14, 1)
	twoOfFour := model(5, message(1, 4, 2, 7, 7, "\x00\x01\x02\x03", 8, "classes"), 5, message(1, 2, 2, 7, 7, "\x00\x01", 8, "two"),
		1, message(1, "X", 1, "two", 2, "scores", 4, "ArrayFeatureExtractor"),
		1, message(1, "scores", 2, "place", 4, "ArgMax", 5, message(1, "axis", 3, 1)),
		1, message(1, "classes", 1, "place", 2, "label", 4, "ArrayFeatureExtractor"),
		12, message(1, "label"), 12, message(1, "scores"), 1, message(1, "X", 2, "Y", 4, "Identity"))
	for _, test := range []struct {
		name, problem string
		file          []byte
	}{
		{"BaggingClassifier(SVC())", "4 predictions instead of 1", choosing("ArgMax", 0)},
		{"SimpleImputer(add_indicator=True)", "lacks features", model(1, linear("X", 1, 1, 1, 1, 1, 1))},
		{"the same before trees", "lacks features", []byte(narrow)},
		{`multiclass LGBMClassifier(boosting_type="rf")`, "only 2 of its 4 classes", twoOfFour},
		{"ONNX's External Data", "Merge them", model(5, outside, 1, linear("X", 1, 1, 1, 1))},
	} {
		if _, err := onnx.Load(test.file, onnx.Options{}); err == nil || !strings.Contains(err.Error(), test.problem) {
			t.Errorf("%s: %v, want %q", test.name, err, test.problem)
		}
	}
}

func TestOperatorsOfScikitLearnPipelinesRun(t *testing.T) {
	cut := message(1, "X", 1, "lengths", 2, "a", 2, "b", 4, "Split", 5, message(1, "axis", 3, -1))
	lengths := message(1, 2, 2, 7, 7, "\x01\x03", 8, "lengths")
	lessMinimum := []any{
		1, message(1, "X", 2, "a", 4, "Neg"), 1, message(1, "a", 2, "b", 4, "ReduceMax", 5, message(1, "axis", 3, 1)),
		1, message(1, "X", 1, "b", 2, "c", 4, "Add"), 1, linear("c", 1, 0, 0, -0.2),
	}
	for name, file := range map[string][]byte{
		"ArgMin, for isotonic calibration": choosing("ArgMin", 1),
		"ReduceMax, for a Normalizer":      model(lessMinimum...),
		"Sqrt, for PCA(whiten=True)":       model(1, message(1, "X", 2, "a", 4, "Sqrt"), 1, linear("a", 2, 0, 0, -1)),
		"Split, for min_frequency":         model(5, lengths, 1, cut, 1, linear("b", -1, 1, 0)),
	} {
		m, err := onnx.Load(file, onnx.Options{})
		if err != nil {
			t.Fatal(name, err)
		}
		n := ml.Number
		if p := predict(t, m, ml.Row{n(1), n(5), n(3), n(9)}, ml.Row{n(4), n(2), n(3), n(9)}); p[0].Label != 0 || p[1].Label != 1 {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

func TestFeatureNamesAreReadFromMetadata(t *testing.T) {
	note := message(14, message(1, "caucus_columns", 2, `["d", "c", "b", "a"]`))
	m, err := onnx.Load(append(choosing("ArgMax", 1), note...), onnx.Options{})
	if err != nil || !slices.Equal(ml.Names(m.Card().Columns), []string{"d", "c", "b", "a"}) {
		t.Errorf("%+v, %v", m, err)
	}
}
