package onnx_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime/metrics"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/onnx"
)

// testdata reads a file of testdata/models.zip.
func testdata(t testing.TB, name string) []byte {
	t.Helper()
	return unzip(t, "testdata/models.zip", name)
}

func unzip(t testing.TB, path, name string) []byte {
	t.Helper()
	files, err := zip.OpenReader(path)
	must.NoError(t, err)
	defer files.Close()
	f, err := files.Open(name)
	must.NoError(t, err)
	b, err := io.ReadAll(f)
	must.NoError(t, err)
	return b
}

func load(t testing.TB, file []byte, o onnx.Options) *onnx.Model {
	t.Helper()
	m, err := onnx.Load(file, o)
	must.NoError(t, err)
	return m
}

func predict(t testing.TB, m ml.Model, rows ...ml.Row) []ml.Prediction {
	t.Helper()
	answers, err := m.Predict(t.Context(), rows)
	must.NoError(t, err)
	return answers
}

func TestClassifierPredictionsMatchPython(t *testing.T) {
	var models map[string]struct {
		File          string
		Rows          []ml.Row
		Labels        []any
		Probabilities [][]float64 // nil if the model gives only scores
	}
	must.NoError(t, json.Unmarshal(testdata(t, "expected.json"), &models))
	delete(models, "iris_neighbours") // see TestUnsupportedFilesAreRejectedWithAReason
	for name, want := range models {
		t.Run(name, func(t *testing.T) {
			m := load(t, testdata(t, want.File), onnx.Options{})
			for i, p := range predict(t, m, want.Rows...) {
				if p.Abstain != "" || m.Card().Labels[p.Label] != fmt.Sprint(want.Labels[i]) {
					t.Errorf("row %d: %+v, want %v", i, p, want.Labels[i])
				}
				near := func(a, b float64) bool { return math.Abs(a-b) < 1e-5 }
				if want.Probabilities == nil && p.Probabilities != nil || want.Probabilities != nil && !slices.EqualFunc(p.Probabilities, want.Probabilities[i], near) {
					t.Errorf("row %d: %v, want %v", i, p.Probabilities, want.Probabilities[i])
				}
			}
		})
	}
}

func TestFeatureAndClassNamesComeFromFileOptionsOrTeam(t *testing.T) {
	passengers := load(t, testdata(t, "passengers_forest.onnx"), onnx.Options{}).Card()
	if c := passengers.Columns[3]; c.Name != "sex" || !c.Text || !slices.Equal(c.Values, []string{"female", "male"}) {
		t.Errorf("the file names its columns, but the fourth one is %+v", c)
	}

	options := onnx.Options{FeatureNames: []string{"a", "b", "c", "d", "e"}, LabelNames: []string{"died", "survived"}}
	named := load(t, testdata(t, "passengers_hist_boosting.onnx"), options).Card()
	if named.Columns[4].Name != "e" || named.Labels[1] != "survived" {
		t.Errorf("the names of the options are not there: %+v", named)
	}
	options.LabelNames = []string{"only one"}
	if _, err := onnx.Load(testdata(t, "passengers_hist_boosting.onnx"), options); err == nil {
		t.Error("a model with two labels took one name")
	}

	unnamed := load(t, testdata(t, "passengers_hist_boosting.onnx"), onnx.Options{})
	if c := unnamed.Card(); c.Columns[0].Name != "feature0" || c.Labels[1] != "1" {
		t.Errorf("a model without names has %+v", c)
	}
	columns := []ml.Column{{Name: "age"}, {Name: "fare"}, {Name: "siblings"}, {Name: "alone"}, {Name: "female"}}
	if c := unnamed.Named(ml.Card{Labels: []string{"died", "survived"}, Columns: columns, Target: "fate"}).Card(); c.Columns[0].Name != "age" || c.Labels[1] != "survived" || c.Target != "fate" {
		t.Errorf("it did not take the names of the cluster: %+v", c)
	}
	if c := unnamed.Named(ml.Card{Labels: []string{"a", "b", "c"}, Columns: columns[:2]}).Card(); c.Columns[0].Name != "feature0" || c.Labels[1] != "1" {
		t.Errorf("it took the names of another task: %+v", c)
	}
}

func TestModelAbstainsOnInvalidRows(t *testing.T) {
	m := load(t, testdata(t, "passengers_logistic.onnx"), onnx.Options{})
	row := func(age, port, alone ml.Value) ml.Row {
		return ml.Row{age, ml.Number(20), ml.Number(0), ml.Text("male"), port, alone}
	}
	answers := predict(t, m,
		row(ml.Text("old"), ml.Text("Cherbourg"), ml.Text("True")),
		row(ml.Number(30), ml.Text("Cherbourg"), ml.Text("perhaps")),
		row(ml.Number(30), ml.Text("Atlantis"), ml.Text("False")),
		row(ml.Value{}, ml.Value{}, ml.Number(1)),
		row(ml.Number(30), ml.Value{}, ml.Value{}),
		ml.Row{ml.Number(30)},
	)
	for i, want := range []string{
		`age must be a number, not "old"`,
		`alone must be True or False, not "perhaps"`,
		"",
		"",
		"the model needs is missing",
		"the row has 1 values",
	} {
		if got := answers[i].Abstain; !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("row %d: it abstains with %q, want %q", i, got, want)
		}
	}
}

func TestUnsupportedFilesAreRejectedWithAReason(t *testing.T) {
	for name, want := range map[string]string{
		"iris_neighbours.onnx":         "This model uses Scan, which Caucus cannot run. Share it from Python instead: caucus.share(model, X, y)",
		"broken_unknown_operator.onnx": "This model uses FraudScore, which Caucus cannot run. Share it from Python instead: caucus.share(model, X, y)",
		"broken_truncated.onnx":        "damaged",
		"broken_foreign.onnx":          "web page",
	} {
		if _, err := onnx.Load(testdata(t, name), onnx.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
	}
	for start, want := range map[string]string{
		"\x80\x04\x95": "pickle", "{L\x00": "save_model", "[\n  { \"nodeid\"": "save_model", "CBM1": "CatBoost", "tree\nversion=v4": "LightGBM", "": "caucus.share",
		"x^\x95": "pickle", "PK\x03\x04..model/data.pkl": "PyTorch", "PK\x03\x04..1402.npy": "skops", "PK\x03\x04..metadata.json": "Keras",
	} {
		if _, err := onnx.Kind([]byte(start)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", start, err, want)
		}
	}
}

// Python can run these, so it is Caucus that lacks something, and the file is not damaged.
func TestUnsupportedModelIsNotReportedAsDamaged(t *testing.T) {
	wines := string(testdata(t, "xgboost_wine.json"))
	for name, file := range map[string][]byte{
		"a list in another way":  model(1, message(1, "X", 2, "Y", 4, "TreeEnsembleClassifier", 5, message(1, "classlabels_ints", 8, "\x00\x01"), 5, message(1, "nodes_nodeids", 8, "\x00"))),
		"an input that we lack":  model(1, message(1, "other", 2, "Y", 4, "Abs")),
		"a later XGBoost's JSON": []byte(strings.Replace(wines, `"split_indices":[`, `"split_indices":["",`, 1)),
	} {
		var unfit *onnx.UnsupportedError
		if _, err := onnx.Load(file, onnx.Options{}); !errors.As(err, &unfit) || strings.Contains(err.Error(), "damaged") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Each file is one of XGBoost 1.7 with the change that another version or program makes.
func TestJSONModelVariantsLoadOrAreRejected(t *testing.T) {
	file := string(testdata(t, "xgboost_wine.json"))
	var indented bytes.Buffer
	must.NoError(t, json.Indent(&indented, []byte(file), "", " "))
	for _, test := range []struct{ name, file, problem string }{
		{"indented", indented.String(), ""},
		{"NaN and Infinity", strings.Replace(file, `"loss_changes":[`, `"loss_changes":[NaN,-Infinity,`, 1), ""},
		{"DART without dropped trees", strings.Replace(file, `"tree_info":`, `"weight_drop":[1,1],"tree_info":`, 1), ""},
		{"DART of 3.3", strings.Replace(file, `"tree_info":`, `"weight_drop":[1,0.5],"tree_info":`, 1), "the booster dart"},
		{"3.4", strings.Replace(file, `"size_leaf_vector":"0"`, `"size_leaf_vector":"3"`, -1), "vector leaves"},
		{"two columns to predict", strings.Replace(file, `"num_target":"1"`, `"num_target":"2"`, 1), "has 2 outputs"},
		{"CatBoost", `{ "features_info": {}, "oblivious_trees": [] }`, "This is a CatBoost model. Share it from Python"},
		{"LightGBM", `{"name": "tree", "tree_info": []}`, "This is a LightGBM model. Share it from Python"},
		{"something else", `{"name": "Ana"}`, "not an XGBoost model"},
	} {
		_, err := onnx.Load([]byte(test.file), onnx.Options{})
		if (err != nil) != (test.problem != "") || err != nil && !strings.Contains(err.Error(), test.problem) {
			t.Errorf("%s: %v, want %q", test.name, err, test.problem)
		}
	}
}

// message writes a protobuf message: numbers of fields and their values in turn.
func message(fields ...any) (b []byte) {
	for i := 0; i < len(fields); i += 2 {
		field := protowire.Number(fields[i].(int))
		switch v := fields[i+1].(type) {
		case int:
			b = protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), uint64(v))
		case string:
			b = protowire.AppendString(protowire.AppendTag(b, field, protowire.BytesType), v)
		case []byte:
			b = protowire.AppendBytes(protowire.AppendTag(b, field, protowire.BytesType), v)
		}
	}
	return b
}

// model writes an ONNX file with an input X of four columns, and an output Y.
func model(graph ...any) []byte {
	shape := message(1, message(), 1, message(1, 4))
	graph = append(graph, 11, message(1, "X", 2, message(1, message(1, 1, 2, shape))), 12, message(1, "Y"))
	return message(1, 8, 7, message(graph...))
}

func TestSingleClassScoresAreAcceptedOnlyIfBinary(t *testing.T) {
	for labels, problem := range map[string]string{"\x00\x01": "", "\x00\x01\x02": "scores for only one of its 3 classes"} {
		stump := message(1, "X", 2, "Y", 4, "TreeEnsembleClassifier", 5, message(1, "classlabels_ints", 8, labels),
			5, message(1, "nodes_treeids", 8, "\x00\x00\x00"), 5, message(1, "nodes_nodeids", 8, "\x00\x01\x02"), 5, message(1, "nodes_featureids", 8, "\x00\x00\x00"),
			5, message(1, "nodes_truenodeids", 8, "\x01\x00\x00"), 5, message(1, "nodes_falsenodeids", 8, "\x02\x00\x00"),
			5, message(1, "nodes_values", 7, make([]byte, 12)), 5, message(1, "nodes_modes", 9, "BRANCH_LEQ", 9, "LEAF", 9, "LEAF"),
			5, message(1, "class_treeids", 8, "\x00\x00"), 5, message(1, "class_nodeids", 8, "\x01\x02"), 5, message(1, "class_ids", 8, "\x00\x00"),
			5, message(1, "class_weights", 7, "\x00\x00\x80\x3f\x00\x00\x80\xbf"))
		if _, err := onnx.Load(model(1, stump), onnx.Options{}); (err != nil) != (problem != "") || err != nil && !strings.Contains(err.Error(), problem) {
			t.Errorf("%d labels: %v", len(labels), err)
		}
	}
}

func TestHostileFiles(t *testing.T) {
	// Each Concat doubles the table.
	doubling := []any{1, message(1, "X", 2, "Y", 4, "Identity")}
	for range 60 {
		doubling = append(doubling, 1, message(1, "Y", 1, "Y", 2, "Y", 4, "Concat", 5, message(1, "axis", 3, 1)))
	}
	loop := message(1, "X", 2, "Y", 4, "TreeEnsembleClassifier", 5, message(1, "classlabels_ints", 8, "\x00\x01"),
		5, message(1, "nodes_treeids", 8, 0), 5, message(1, "nodes_nodeids", 8, 0), 5, message(1, "nodes_featureids", 8, 0),
		5, message(1, "nodes_truenodeids", 8, 0), 5, message(1, "nodes_falsenodeids", 8, 0),
		5, message(1, "nodes_values", 7, "\x00\x00\x00\x00"), 5, message(1, "nodes_modes", 9, "BRANCH_LEQ"))
	for name, file := range map[string][]byte{
		"10 GB in a few bytes": model(5, message(1, 50_000, 1, 50_000, 2, 1, 8, "big"), 1, message(1, "X", 1, "big", 2, "Y", 4, "Add")),
		"doubling":             model(doubling...),
		"a loop in a tree":     model(1, loop),
		"millions of parts":    model(1, bytes.Repeat([]byte("\x0a\x00"), 4<<20)),
		"millions of trees":    []byte(`{"learner":{"gradient_booster":{"model":{"trees":[` + strings.Repeat("0,", 4<<20) + `0]}}}}`),
	} {
		if bytes := allocated(func() {
			if _, err := onnx.Load(file, onnx.Options{}); err == nil {
				t.Errorf("%s: it was loaded", name)
			}
		}); bytes > maxMemory {
			t.Errorf("%s: it took %d bytes of memory", name, bytes)
		}
	}

	// This one combines each value with each other one, so that it only grows when it is asked.
	shape := func(name string, rows, columns int) []byte { return message(1, 2, 2, 7, 7, rows, 7, columns, 8, name) }
	m := load(t, model(
		5, shape("wide", 1, -1), 5, shape("high", -1, 1),
		1, message(1, "X", 1, "wide", 2, "a", 4, "Reshape"), 1, message(1, "X", 1, "high", 2, "b", 4, "Reshape"),
		1, message(1, "a", 1, "b", 2, "c", 4, "Add"),
		1, message(1, "X", 2, "Y", 4, "LinearClassifier", 5, message(1, "classlabels_ints", 8, "\x00\x01"), 5, message(1, "coefficients", 7, make([]byte, 32))),
	), onnx.Options{})
	rows := slices.Repeat([]ml.Row{{ml.Number(1), ml.Number(2), ml.Number(3), ml.Number(4)}}, 300)
	if bytes := allocated(func() { predict(t, m, rows...) }); bytes > maxMemory {
		t.Errorf("300 rows took %d bytes of memory", bytes)
	}
}

const maxMemory = 200 << 20

// allocated returns how much memory f asked for.
func allocated(f func()) uint64 {
	total := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(total)
	before := total[0].Value.Uint64()
	f()
	metrics.Read(total)
	return total[0].Value.Uint64() - before
}

func FuzzLoad(f *testing.F) {
	for _, name := range []string{"iris_tree.onnx", "iris_sgd.onnx", "iris_naive_bayes.onnx", "iris_svc_rbf.onnx", "iris_svc_scores.onnx", "passengers_logistic.onnx", "iris_logistic.onnx", "xgboost_passengers_stopped.json"} {
		f.Add(testdata(f, name))
	}
	for _, name := range []string{"diabetes_linear.onnx", "diabetes_polynomial.onnx", "diabetes_power.onnx", "houses_ridge.onnx", "lightgbm_regression.onnx"} {
		f.Add(unzip(f, numbers, name))
	}
	f.Add([]byte(cities))
	f.Fuzz(func(t *testing.T, b []byte) {
		if bytes := allocated(func() {
			m, err := onnx.Load(b, onnx.Options{})
			if err != nil {
				return
			}
			row := make(ml.Row, len(m.Card().Columns))
			for i := range row {
				row[i] = ml.Number(float64(i))
			}
			for _, p := range predict(t, m, row, make(ml.Row, len(row)), row) {
				if p.Abstain == "" && m.Card().Number == nil && (p.Label < 0 || p.Label >= len(m.Card().Labels)) {
					t.Errorf("there is no label %d", p.Label)
				}
			}
		}); bytes > maxMemory {
			t.Errorf("it took %d bytes of memory", bytes)
		}
	})
}
