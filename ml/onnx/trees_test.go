package onnx_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/onnx"
)

// answers returns what a regressor with one feature predicts for each cell, or why it abstains.
func answers(t *testing.T, file []byte, cells ...string) string {
	t.Helper()
	m := load(t, file, onnx.Options{})
	var list []string
	for _, cell := range cells {
		row := make(ml.Row, len(m.Card().Columns))
		row[0] = ml.ParseCell(cell)
		if p := predict(t, m, row)[0]; p.Abstain != "" {
			list = append(list, p.Abstain)
		} else {
			list = append(list, fmt.Sprint(p.Number))
		}
	}
	return strings.Join(list, " ")
}

// stump predicts 1 if the comparison of its first feature with 2 holds, and else 0.
func stump(mode string, missingIsTrue int) []byte {
	return regression(float, 1, 1, split(mode, missingIsTrue))
}

// split is the graph node of a stump.
func split(mode string, missingIsTrue int) []byte {
	return message(1, "X", 2, "Y", 4, "TreeEnsembleRegressor",
		5, message(1, "nodes_treeids", 8, "\x00\x00\x00"), 5, message(1, "nodes_nodeids", 8, "\x00\x01\x02"),
		5, message(1, "nodes_featureids", 8, 0), 5, message(1, "nodes_missing_value_tracks_true", 8, missingIsTrue),
		5, message(1, "nodes_truenodeids", 8, 1), 5, message(1, "nodes_falsenodeids", 8, 2),
		5, message(1, "nodes_values", 7, floats(2, 0, 0)), 5, message(1, "nodes_modes", 9, mode, 9, "LEAF", 9, "LEAF"),
		5, message(1, "target_treeids", 8, 0), 5, message(1, "target_nodeids", 8, 1),
		5, message(1, "target_ids", 8, 0), 5, message(1, "target_weights", 7, floats(1)))
}

func TestSplitModes(t *testing.T) {
	for mode, want := range map[string]string{
		"BRANCH_LEQ": "1 1 0 0",
		"BRANCH_LT":  "1 0 0 0",
		"BRANCH_GTE": "0 1 1 0",
		"BRANCH_GT":  "0 0 1 0",
		"BRANCH_EQ":  "0 1 0 0",
		"BRANCH_NEQ": "1 0 1 1",
	} {
		if got := answers(t, stump(mode, 0), "1.9999999", "2", "2.0000002", ""); got != want {
			t.Errorf("%s: %s, want %s", mode, got, want)
		}
		if got := answers(t, stump(mode, 1), ""); got != "1" {
			t.Errorf("%s: a missing value does not take the true branch", mode)
		}
	}
}

// cities is an XGBoost model with the categories " a", "NA", "ö" and "01". It predicts 1 for the second, and else 2.
const (
	cityNames = `{"offsets":[0,2,4,6,8],"values":[32,97,78,65,-61,-74,48,49]}`
	cities    = `{"learner":{"feature_names":["city"],"gradient_booster":{"name":"gbtree","model":{
	"cats":{"enc":[` + cityNames + `]},"tree_info":[0],"trees":[{"left_children":[1,-1,-1],"right_children":[2,-1,-1],
	"split_indices":[0,0,0],"split_conditions":[0,1,2],"default_left":[0,0,0],"split_type":[1,0,0],
	"categories":[0,2,3],"categories_sizes":[3]}]}},
	"learner_model_param":{"base_score":"[0]","num_class":"0","num_feature":"1"},"objective":{"name":"reg:quantileerror"}}}`
)

func citiesWith(replacements ...string) []byte {
	return []byte(strings.NewReplacer(replacements...).Replace(cities))
}

func TestXGBoostCategories(t *testing.T) {
	for _, test := range []struct {
		file        []byte
		cells, want string
	}{
		{citiesWith(), " a,NA,ö,01,,Oslo", `2 1 2 2 2 the model was not trained on the city "Oslo"`},
		{citiesWith(`"default_left":[0`, `"default_left":[1`), "A,", "2 1"},
		{citiesWith(cityNames, `{"values":[1000000000,1000000001]}`), "1000000000,1000000001,,1", `2 1 2 the model was not trained on the city "1"`},
		{citiesWith(cityNames, "", `"city"`, ""), "-1,0,1,2,3.5,4", "1 2 1 2 2 1"},
	} {
		if got := answers(t, test.file, strings.Split(test.cells, ",")...); got != test.want {
			t.Errorf("%q: %s, want %s", test.cells, got, test.want)
		}
	}
}

func TestDamagedXGBoostFiles(t *testing.T) {
	for name, file := range map[string][]byte{
		"no category names":      citiesWith(cityNames, ""),
		"garbled by XGBoost 3.3": citiesWith(`{"learner"`, `{"version":[3,3,0],"learner"`),
		"overlapping names":      citiesWith("[0,2,4,6,8]", "[0,8,0,8]"),
		"millions of features":   citiesWith(cityNames, strings.Repeat("{},", 2<<20)+cityNames),
		"too many codes":         citiesWith("[3]", "[2000000000]"),
		"a cycle":                citiesWith("[2,-1,-1]", "[0,-1,-1]"),
		"a child outside":        citiesWith("[2,-1,-1]", "[3,-1,-1]"),
		"a negative feature":     citiesWith(`"split_indices":[0`, `"split_indices":[-1`),
		"classes without trees":  citiesWith("reg:quantileerror", "multi:softprob", `"num_class":"0"`, `"num_class":"99999"`),
	} {
		var err error
		bytes := allocated(func() { _, err = onnx.Load(file, onnx.Options{}) })
		if err == nil || bytes > maxMemory {
			t.Errorf("%s: error %v, %d bytes of memory", name, err, bytes)
		}
	}
}

func TestBooleanTargetNamesTheClasses(t *testing.T) {
	m := load(t, citiesWith("reg:quantileerror", "binary:hinge"), onnx.Options{})
	table, err := dataset.Read(strings.NewReader("city,label\n"+strings.Repeat("a,True\nb,False\n", 20)), dataset.Options{})
	must.NoError(t, err)
	m, err = m.Measured(t.Context(), table)
	if err != nil || !slices.Equal(m.Card().Labels, []string{"False", "True"}) {
		t.Errorf("%+v, %v", m, err)
	}
}
