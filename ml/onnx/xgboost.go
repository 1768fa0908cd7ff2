package onnx

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// xgboost is what XGBoost's save_model writes into a JSON file. It writes most numbers as texts.
type xgboost struct {
	Learner *learner `json:"learner"`

	CatBoost json.RawMessage `json:"features_info"` // only in files of CatBoost
	LightGBM json.RawMessage `json:"tree_info"`     // only in files of LightGBM
}

type learner struct {
	Attributes struct {
		BestIteration string `json:"best_iteration"`
	} `json:"attributes"`
	FeatureNames json.RawMessage `json:"feature_names"`
	Booster      struct {
		Name  string `json:"name"`
		Model struct {
			Param struct {
				ParallelTrees string `json:"num_parallel_tree"`
			} `json:"gbtree_model_param"`
			Labels  []int32         `json:"tree_info"`   // of each tree
			Weights []float64       `json:"weight_drop"` // of each tree, only with DART
			Trees   json.RawMessage `json:"trees"`       // a list: see xgboostTree
		} `json:"model"`
	} `json:"gradient_booster"`
	Param struct {
		BaseScore string `json:"base_score"`
		Labels    string `json:"num_class"` // 0 if there are two
		Features  string `json:"num_feature"`
		Targets   string `json:"num_target"`
	} `json:"learner_model_param"`
	Objective struct {
		Name string `json:"name"`
	} `json:"objective"`
	Missing json.RawMessage `json:"caucus_missing"` // for each column, see file
}

type xgboostTree struct {
	Left        []int32     `json:"left_children"` // -1 for a leaf
	Right       []int32     `json:"right_children"`
	Features    []int       `json:"split_indices"`
	Limits      []float64   `json:"split_conditions"` // of a leaf, its score
	DefaultLeft []oneOrTrue `json:"default_left"`     // where missing numbers go: 1 or true
	Types       []int       `json:"split_type"`
	Param       struct {
		Scores string `json:"size_leaf_vector"` // how many a leaf has
	} `json:"tree_param"`
}

// oneOrTrue is how XGBoost writes yes.
type oneOrTrue bool

func (o *oneOrTrue) UnmarshalJSON(b []byte) error {
	*o = string(b) == "1" || string(b) == "true"
	return nil
}

// ofColumns reads a list that has something for each column.
func ofColumns[T any](b []byte) (list []T) {
	if len(b) > 1000*maxColumns {
		fail("The model has more than %d features. Caucus cannot run it", maxColumns)
	}
	if len(b) > 0 {
		check(json.Unmarshal(b, &list))
	}
	return list
}

var noNumber = regexp.MustCompile(`[\[,:]\s*-?(NaN|Infinity)`)

// withoutNaN replaces the numbers that XGBoost writes, but JSON does not have. NaN stands where no number is needed.
func withoutNaN(b []byte) []byte {
	if json.Valid(b) {
		return b
	}
	numbers := strings.NewReplacer("NaN", "0", "Infinity", "3.4028234e38")
	return noNumber.ReplaceAllFunc(b, func(found []byte) []byte { return []byte(numbers.Replace(string(found))) })
}

// parseXGBoost makes a file with a single node out of the trees.
func parseXGBoost(b []byte) *file {
	var x xgboost
	check(json.Unmarshal(withoutNaN(b), &x))
	l := x.Learner
	switch {
	case x.CatBoost != nil:
		refuse("This is a model of CatBoost")
	case x.LightGBM != nil:
		refuse("This is a model of LightGBM")
	case l == nil:
		refuse("This JSON file is not a model of XGBoost")
	}
	labels, base, transform := atoi(l.Param.Labels, 0), l.base(), "SOFTMAX"
	switch name := l.Objective.Name; {
	case l.Booster.Name != "gbtree":
		unsupported("the booster " + l.Booster.Name)
	case slices.ContainsFunc(l.Booster.Model.Weights, func(w float64) bool { return w != 1 }):
		unsupported("the booster dart") // since version 3.3 it is called gbtree
	case atoi(l.Param.Targets, 1) > 1:
		fail("This model predicts %s columns at once. Caucus needs one that predicts a single label", l.Param.Targets)
	case regressions[name] != nil:
		return l.regressor()
	case name == "binary:logistic":
		labels, base, transform = 2, []float64{math.Log(base[0] / (1 - base[0]))}, "LOGISTIC"
	case !strings.HasPrefix(name, "multi:soft"):
		fail("This model has the objective %s. Caucus needs one that predicts a label or a number, such as XGBClassifier and XGBRegressor", name)
	}

	f := l.forest()
	places := make([]float64, min(labels, maxParts))
	for i := range places {
		places[i] = float64(i)
	}
	n := &node{op: "trees", in: []string{"X"}, out: []string{"label", "probabilities"}}
	n.settings = map[string]*tensor{"classlabels_int64s": {nums: places}}
	n.operate = f.classifier(places, base, transform)
	return l.file(n)
}

// file returns a file with a single node.
func (l *learner) file(n *node) *file {
	return &file{
		inputs:  []input{{"X", float, atoi(l.Param.Features, 0)}},
		outputs: n.out,
		nodes:   []*node{n},
		columns: ofColumns[string](l.FeatureNames),
		missing: ofColumns[ml.Value](l.Missing),
	}
}

// forest reads the trees.
func (l *learner) forest() *forest {
	most := math.MaxInt
	if best := atoi(l.Attributes.BestIteration, -1); best >= 0 {
		most = (best + 1) * max(1, atoi(l.Param.Labels, 0)) * max(1, atoi(l.Booster.Model.Param.ParallelTrees, 1))
	}
	f, trees := &forest{}, json.NewDecoder(bytes.NewReader(l.Booster.Model.Trees))
	if _, err := trees.Token(); err != nil { // the list begins
		panic(errMisfit)
	}
	for i := 0; i < most && trees.More(); i++ {
		var t xgboostTree
		check(trees.Decode(&t))
		if atoi(t.Param.Scores, 1) > 1 {
			unsupported("XGBoost's trees with several values in a leaf")
		}
		f.addXGBoost(t, l.Booster.Model.Labels[i])
	}
	f.check()
	return f
}

func check(err error) {
	if _, ok := errors.AsType[*json.UnmarshalTypeError](err); ok { // another version writes it in another way
		panic(errMisfit)
	} else if err != nil {
		fail("The model file is damaged: %w", err)
	}
}

func (f *forest) addXGBoost(t xgboostTree, label int32) {
	start := int32(len(f.nodes))
	f.roots = append(f.roots, start)
	for i, left := range t.Left {
		var n treeNode
		switch {
		case left < 0:
			n = treeNode{feature: -1, yes: int32(len(f.leaves)), no: int32(len(f.leaves)) + 1}
			f.leaves = append(f.leaves, share{label, float32(t.Limits[i])})
		case len(t.Types) > 0 && t.Types[i] != 0:
			unsupported("XGBoost's columns of categories")
		default:
			n = treeNode{yes: start + left, no: start + t.Right[i]}
			n.split(t.Features[i], below(float64(float32(t.Limits[i])), false), bool(t.DefaultLeft[i]))
		}
		f.nodes = append(f.nodes, n)
	}
}

// base returns the scores that all rows start with: one number, or since version 3.1 a list such as [5E-1].
func (l *learner) base() (scores []float64) {
	for s := range strings.SplitSeq(strings.Trim(l.Param.BaseScore, "[]"), ",") {
		x, err := strconv.ParseFloat(s, 64)
		if err != nil {
			panic(errMisfit)
		}
		scores = append(scores, x)
	}
	return scores
}

func atoi(s string, otherwise int) int {
	if n, err := strconv.Atoi(s); err == nil {
		return n
	}
	return otherwise
}
