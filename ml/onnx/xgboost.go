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

// xgboost mirrors the JSON file that XGBoost's save_model writes. Most of its parameters are numbers in strings.
type xgboost struct {
	Learner *learner `json:"learner"`

	CatBoost json.RawMessage `json:"features_info"` // present only in CatBoost files
	LightGBM json.RawMessage `json:"tree_info"`     // present only in LightGBM files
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
			Labels  []int32         `json:"tree_info"`   // each tree's class index
			Weights []float64       `json:"weight_drop"` // each tree's weight; DART only
			Trees   json.RawMessage `json:"trees"`       // a list of xgboostTree
		} `json:"model"`
	} `json:"gradient_booster"`
	Param struct {
		BaseScore string `json:"base_score"`
		Labels    string `json:"num_class"` // number of classes; 0 for binary classification
		Features  string `json:"num_feature"`
		Targets   string `json:"num_target"`
	} `json:"learner_model_param"`
	Objective struct {
		Name string `json:"name"`
	} `json:"objective"`
	Missing json.RawMessage `json:"caucus_missing"` // each column's replacement for missing values
}

type xgboostTree struct {
	Left        []int32     `json:"left_children"` // -1 for a leaf
	Right       []int32     `json:"right_children"`
	Features    []int       `json:"split_indices"`
	Limits      []float64   `json:"split_conditions"` // split thresholds; for a leaf, its score
	DefaultLeft []oneOrTrue `json:"default_left"`     // whether missing values go to the left child
	Types       []int       `json:"split_type"`
	Param       struct {
		Scores string `json:"size_leaf_vector"` // number of scores per leaf
	} `json:"tree_param"`
}

// oneOrTrue is a JSON boolean that may also be written as 0 or 1, as XGBoost does.
type oneOrTrue bool

func (o *oneOrTrue) UnmarshalJSON(b []byte) error {
	*o = string(b) == "1" || string(b) == "true"
	return nil
}

// parseColumnList decodes a JSON array with one element per column. It rejects oversized input.
func parseColumnList[T any](b []byte) (list []T) {
	if len(b) > 1000*maxColumns {
		fail("The model has more than %d features. Caucus cannot run it", maxColumns)
	}
	if len(b) > 0 {
		check(json.Unmarshal(b, &list))
	}
	return list
}

var noNumber = regexp.MustCompile(`[\[,:]\s*-?(NaN|Infinity)`)

// withoutNaN replaces NaN and Infinity, which XGBoost writes but JSON forbids. NaN marks unused values, so 0 is safe.
func withoutNaN(b []byte) []byte {
	if json.Valid(b) {
		return b
	}
	numbers := strings.NewReplacer("NaN", "0", "Infinity", "3.4028234e38")
	return noNumber.ReplaceAllFunc(b, func(found []byte) []byte { return []byte(numbers.Replace(string(found))) })
}

// parseXGBoost converts an XGBoost JSON model to a graph with a single tree ensemble node.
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
		unsupported("the booster dart") // since XGBoost 3.3, DART models are saved as gbtree
	case atoi(l.Param.Targets, 1) > 1:
		fail("This model predicts %s columns at once. Caucus needs one that predicts a single label", l.Param.Targets)
	case inverseLinks[name] != nil:
		return l.regressor()
	case name == "binary:logistic":
		labels, base, transform = 2, []float64{math.Log(base[0] / (1 - base[0]))}, "LOGISTIC"
	case !strings.HasPrefix(name, "multi:soft"):
		fail("This model has the objective %s. Caucus needs one that predicts a label or a number, such as XGBClassifier and XGBRegressor", name)
	}

	f := l.forest()
	indexes := make([]float64, min(labels, maxParts))
	for i := range indexes {
		indexes[i] = float64(i)
	}
	n := &node{op: "trees", in: []string{"X"}, out: []string{"label", "probabilities"}}
	n.attributes = map[string]*tensor{"classlabels_int64s": {nums: indexes}}
	n.operate = f.classifier(indexes, base, transform)
	return l.file(n)
}

// file returns a graph with n as its only node, and the learner's features as its input.
func (l *learner) file(n *node) *file {
	return &file{
		inputs:  []input{{"X", typeFloat, atoi(l.Param.Features, 0)}},
		outputs: n.out,
		nodes:   []*node{n},
		columns: parseColumnList[string](l.FeatureNames),
		missing: parseColumnList[ml.Value](l.Missing),
	}
}

// forest reads the trees, up to the best iteration if the model used early stopping.
func (l *learner) forest() *forest {
	maxTrees := math.MaxInt
	if best := atoi(l.Attributes.BestIteration, -1); best >= 0 {
		maxTrees = (best + 1) * max(1, atoi(l.Param.Labels, 0)) * max(1, atoi(l.Booster.Model.Param.ParallelTrees, 1))
	}
	f, trees := &forest{}, json.NewDecoder(bytes.NewReader(l.Booster.Model.Trees))
	if _, err := trees.Token(); err != nil { // consume the opening bracket
		panic(errUnsupported)
	}
	for i := 0; i < maxTrees && trees.More(); i++ {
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
	if _, ok := errors.AsType[*json.UnmarshalTypeError](err); ok { // valid JSON, probably from another XGBoost version
		panic(errUnsupported)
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
			f.leaves = append(f.leaves, leafScore{label, float32(t.Limits[i])})
		case len(t.Types) > 0 && t.Types[i] != 0:
			unsupported("XGBoost's columns of categories")
		default:
			n = treeNode{yes: start + left, no: start + t.Right[i]}
			n.split(t.Features[i], below(float64(float32(t.Limits[i])), false), bool(t.DefaultLeft[i]))
		}
		f.nodes = append(f.nodes, n)
	}
}

// base parses base_score, the initial prediction: one number or, since XGBoost 3.1, a list such as [5E-1].
func (l *learner) base() (scores []float64) {
	for s := range strings.SplitSeq(strings.Trim(l.Param.BaseScore, "[]"), ",") {
		x, err := strconv.ParseFloat(s, 64)
		if err != nil {
			panic(errUnsupported)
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
