package onnx_test

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/onnx"
)

// XGBoost writes such a file: below 100 square metres the first tree says -2, else 3, and the second one always 0.5.
const houses = `{"learner":{"feature_names":["area"],"gradient_booster":{"name":"gbtree","model":{
	"gbtree_model_param":{"num_parallel_tree":"1"},"tree_info":[0,0],"trees":[
	{"left_children":[1,-1,-1],"right_children":[2,-1,-1],"split_indices":[0,0,0],"split_conditions":[1E2,-2,3],"default_left":[1,0,0],"split_type":[0,0,0],"tree_param":{"size_leaf_vector":"1"}},
	{"left_children":[-1],"right_children":[-1],"split_indices":[0],"split_conditions":[5E-1],"default_left":[0],"split_type":[0],"tree_param":{"size_leaf_vector":"1"}}]}},
	"learner_model_param":{"base_score":"[1.5E1]","num_class":"0","num_feature":"1","num_target":"1"},"objective":{"name":"OBJECTIVE"}}}`

func TestXGBoostRegressionObjectives(t *testing.T) {
	rows := []ml.Row{{ml.Number(60)}, {ml.Number(100)}, {ml.Value{}}}
	for objective, want := range map[string][]float64{
		"reg:squarederror": {13.5, 18.5, 13.5},
		"count:poisson":    {15 * math.Exp(-1.5), 15 * math.Exp(3.5), 15 * math.Exp(-1.5)},
	} {
		m := load(t, []byte(strings.Replace(houses, "OBJECTIVE", objective, 1)), onnx.Options{})
		if c := m.Card(); c.Number == nil || len(c.Labels) > 0 || c.Columns[0].Name != "area" {
			t.Errorf("%s: the card is %+v", objective, c)
		}
		for i, p := range predict(t, m, rows...) {
			if math.Abs(p.Number-want[i]) > 1e-4 || p.Abstain != "" {
				t.Errorf("%s, row %d: got %+v, want %v", objective, i, p, want[i])
			}
		}
	}
	if _, err := onnx.Load([]byte(strings.Replace(houses, "OBJECTIVE", "rank:pairwise", 1)), onnx.Options{}); err == nil || !strings.Contains(err.Error(), "rank:pairwise") {
		t.Errorf("a ranking: %v", err)
	}
}

const numbers = "testdata/numbers.zip"

func TestRegressorPredictionsMatchPython(t *testing.T) {
	var models map[string]struct {
		Rows    []ml.Row
		Numbers []float64
	}
	must.NoError(t, json.Unmarshal(unzip(t, numbers, "numbers.json"), &models))
	for name, want := range models {
		t.Run(name, func(t *testing.T) {
			m := load(t, unzip(t, numbers, name), onnx.Options{})
			for i, p := range predict(t, m, want.Rows...) {
				if p.Abstain != "" || math.Abs(p.Number-want.Numbers[i]) > 1e-5*math.Abs(want.Numbers[i]) {
					t.Errorf("row %d: %+v, want %v", i, p, want.Numbers[i])
				}
			}
			if keeps := strings.Contains(name, "svr"); m.Properties().Lendable == keeps {
				t.Errorf("that it keeps rows is %v", !keeps)
			}
		})
	}
}

// The table tells how good the model is, and names its columns. There they have another order, and one more.
func TestMeasuredFillsCardFromTable(t *testing.T) {
	file := []byte(strings.Replace(houses, "OBJECTIVE", "reg:squarederror", 1))
	m := load(t, file, onnx.Options{})
	csv := "year,area,price\n"
	for i := range 100 {
		csv += fmt.Sprintf("%d,%d,%.1f\n", 1950+i%50, 60+i%80, 14.5+float64(i%2))
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "price", As: dataset.Regression})
	must.NoError(t, err)
	if m, err = m.Measured(t.Context(), table); err != nil {
		t.Fatal(err)
	}
	if c := m.Card(); c.Target != "price" || c.Number.Error != 2.3 || c.Number.Most != 4 || c.Number.Max != 15.5 || c.Columns[0].Max != 139 {
		t.Errorf("%s: %+v", c.Target, c.Number)
	}
}
