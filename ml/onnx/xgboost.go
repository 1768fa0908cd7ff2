package onnx

import (
	"bytes"
	"encoding/json"
	"errors"
	"iter"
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
	Version [2]int   `json:"version"` // major and minor

	CatBoost json.RawMessage `json:"features_info"` // present only in CatBoost files
	LightGBM json.RawMessage `json:"tree_info"`     // present only in LightGBM files
}

type learner struct {
	Attributes struct {
		BestIteration string `json:"best_iteration"`
		Estimator     string `json:"scikit_learn"` // JSON; set by the scikit-learn interface
	} `json:"attributes"`
	FeatureNames json.RawMessage `json:"feature_names"`
	Booster      struct {
		Name  string `json:"name"`
		Model struct {
			Param struct {
				ParallelTrees string `json:"num_parallel_tree"`
			} `json:"gbtree_model_param"`
			Labels     []int32         `json:"tree_info"`   // each tree's class index
			Weights    []float64       `json:"weight_drop"` // each tree's weight; DART only
			Trees      json.RawMessage `json:"trees"`       // a list of xgboostTree
			Categories struct {
				Features json.RawMessage `json:"enc"` // a list of xgboostCategories
			} `json:"cats"` // since XGBoost 3.1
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
	Categorical []oneOrTrue `json:"split_type"`
	Codes       []int32     `json:"categories"`       // the categories that go to the right child, for one split after the other
	CodeCounts  []int32     `json:"categories_sizes"` // how many of them each categorical split has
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

// parseXGBoost converts an XGBoost JSON model to a graph: an encoder for each categorical feature, and a tree ensemble.
func parseXGBoost(b []byte) *file {
	var x xgboost
	check(json.Unmarshal(withoutNaN(b), &x))
	l := x.Learner
	switch {
	case x.CatBoost != nil:
		refuse("This is a CatBoost model")
	case x.LightGBM != nil:
		refuse("This is a LightGBM model")
	case l == nil:
		refuse("This JSON file is not an XGBoost model")
	case l.Booster.Name != "gbtree":
		unsupported("the booster " + l.Booster.Name)
	case slices.ContainsFunc(l.Booster.Model.Weights, func(w float64) bool { return w != 1 }):
		unsupported("the booster dart") // since XGBoost 3.3, DART models are saved as gbtree
	case atoi(l.Param.Targets, 1) > 1:
		fail("This model has %s outputs. Caucus needs one with a single target or quantile", l.Param.Targets)
	}
	f := &file{
		inputs:  []input{{"X", typeFloat, atoi(l.Param.Features, 0)}},
		strings: newStringTable(),
		columns: parseColumnList[string](l.FeatureNames),
		missing: parseColumnList[ml.Value](l.Missing),
	}
	f.addCategoryEncoders(l.Booster.Model.Categories.Features)
	checkCategoryNames(f.strings.texts, x.Version)
	// A DataFrame's categories are not their codes. Only a model that was trained on an array takes the codes as its input.
	knowsCodes := len(f.nodes) > 0 || len(f.columns) == 0
	n := l.predictor(l.forest(knowsCodes))
	f.nodes = append(f.nodes, n)
	f.outputs = n.out
	f.number = n.labels() == nil
	return f
}

// A link function maps a prediction, such as base_score, to the scale of the trees' sum. Its inverse maps it back.
type link struct{ apply, inverse func(float64) float64 }

func identity(x float64) float64 { return x }

func logit(p float64) float64 { return math.Log(p / (1 - p)) }

// links has the link function of each regression objective.
var links = map[string]link{
	"reg:squarederror":     {identity, identity},
	"reg:squaredlogerror":  {identity, identity},
	"reg:absoluteerror":    {identity, identity},
	"reg:pseudohubererror": {identity, identity},
	"reg:quantileerror":    {identity, identity},
	"reg:expectileerror":   {identity, identity},
	"reg:logistic":         {logit, logistic},
	"reg:gamma":            {math.Log, math.Exp},
	"reg:tweedie":          {math.Log, math.Exp},
	"count:poisson":        {math.Log, math.Exp},
	"survival:aft":         {math.Log, math.Exp},
	"survival:cox":         {math.Log, math.Exp},
}

// predictor returns the node that sums the trees and applies the objective.
func (l *learner) predictor(f *forest) *node {
	n := &node{op: "trees", in: []string{"X"}, out: []string{"prediction"}}
	objective, base := l.Objective.Name, l.base()
	if objective == "reg:logistic" && strings.Contains(l.Attributes.Estimator, `"classifier"`) {
		objective = "binary:logistic"
	}
	if link, ok := links[objective]; ok {
		intercept := link.apply(base[0])
		n.operate = f.regressor(func(sum float64) float64 { return link.inverse(intercept + sum) })
		return n
	}
	count, transform := 2, "LOGISTIC"
	switch objective {
	case "binary:hinge":
	case "binary:logitraw":
		base[0] -= 0.5 // XGBClassifier.predict compares the raw score with 0.5
	case "binary:logistic":
		base[0] = logit(base[0])
		n.out = append(n.out, "probabilities")
	case "multi:softmax", "multi:softprob":
		count, transform = atoi(l.Param.Labels, 0), "SOFTMAX"
		if count > min(len(f.roots), maxParts) { // each class has its own trees
			panic(errUnsupported)
		}
		n.out = append(n.out, "probabilities")
	default:
		fail("This model has the objective %.100s. Caucus needs a classifier or regressor, such as XGBClassifier or XGBRegressor", objective)
	}
	classes := make([]float64, count)
	for i := range classes {
		classes[i] = float64(i)
	}
	n.attributes = map[string]*tensor{"classlabels_int64s": {nums: classes}}
	n.operate = f.classifier(classes, base, transform)
	return n
}

// forest reads the trees, up to the best iteration if the model used early stopping. Categorical splits need knowsCodes.
func (l *learner) forest(knowsCodes bool) *forest {
	maxTrees := math.MaxInt
	if best := atoi(l.Attributes.BestIteration, -1); best >= 0 {
		maxTrees = (best + 1) * max(1, atoi(l.Param.Labels, 0)) * max(1, atoi(l.Booster.Model.Param.ParallelTrees, 1))
	}
	f := &forest{}
	for i, t := range elements[xgboostTree](l.Booster.Model.Trees) {
		if i >= maxTrees {
			break
		}
		if atoi(t.Param.Scores, 1) > 1 {
			unsupported("XGBoost trees with vector leaves")
		}
		if len(t.Codes) > 0 && !knowsCodes {
			refuse("The file lacks the names of its categories, which only XGBoost 3.1 or later saves")
		}
		f.addXGBoost(t, l.Booster.Model.Labels[i])
	}
	f.check()
	return f
}

// elements decodes a JSON array one element at a time, which takes less memory than decoding it whole.
func elements[T any](array []byte) iter.Seq2[int, T] {
	return func(yield func(int, T) bool) {
		decoder := json.NewDecoder(bytes.NewReader(array))
		if _, err := decoder.Token(); err != nil { // consume the opening bracket
			panic(errUnsupported)
		}
		for i := 0; decoder.More(); i++ {
			var element T
			check(decoder.Decode(&element))
			if !yield(i, element) {
				return
			}
		}
	}
}

func check(err error) {
	if _, ok := errors.AsType[*json.UnmarshalTypeError](err); ok { // valid JSON, probably from another XGBoost version
		panic(errUnsupported)
	} else if err != nil {
		fail("The model file is damaged: %w", err)
	}
}

// addXGBoost appends a tree that adds to the score of one label.
func (f *forest) addXGBoost(t xgboostTree, label int32) {
	start, count := int32(len(f.nodes)), int32(len(t.Left))
	index := func(id int32) int32 {
		if id < 0 || id >= count {
			panic(errDamaged)
		}
		return start + id
	}
	f.roots = append(f.roots, index(0))
	f.nodes = append(f.nodes, make([]treeNode, count)...)
	for i := range count {
		var codes []int32
		isCategorical := len(t.Categorical) > 0 && bool(t.Categorical[i])
		if isCategorical { // also for a split that was pruned to a leaf
			codes, t.Codes = t.Codes[:t.CodeCounts[0]], t.Codes[t.CodeCounts[0]:]
			t.CodeCounts = t.CodeCounts[1:]
		}
		if t.Left[i] < 0 {
			f.nodes[start+i] = treeNode{feature: -1, yes: int32(len(f.leaves)), no: int32(len(f.leaves)) + 1}
			f.leaves = append(f.leaves, leafScore{label, float32(t.Limits[i])})
			continue
		}
		left := branch{t.Features[i], index(t.Left[i]), index(t.Right[i]), bool(t.DefaultLeft[i])}
		n := left.atMost(below(float64(float32(t.Limits[i])), false))
		if isCategorical {
			n = f.within(left.negated(), codeBounds(codes))
		}
		f.nodes[start+i] = n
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
