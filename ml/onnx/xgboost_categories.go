package onnx

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"caucus/ml"
)

// xgboostCategories lists one feature's categories in the order of their codes. It is empty for a numeric feature.
type xgboostCategories struct {
	Values  []int64 `json:"values"`  // integer categories, or the bytes of all strings
	Offsets []int32 `json:"offsets"` // for strings: where each one starts in Values, and where the last one ends
}

// decode returns the feature's element type, and its categories as integers or string IDs.
func (c xgboostCategories) decode(table *stringTable) (kind int, categories []float64) {
	switch {
	case len(c.Offsets) == 0 && len(c.Values) == 0:
		return typeFloat, nil
	case len(c.Offsets) == 0:
		return typeInt64, convert[float64](c.Values)
	}
	text := string(convert[byte](c.Values))
	for i, end := range c.Offsets[1:] {
		categories = append(categories, table.add(text[c.Offsets[i]:end]))
	}
	return typeString, categories
}

// addCategoryEncoders replaces the input X by one input per feature, and adds the nodes that compute X from them. features
// is a JSON array of xgboostCategories. If it is absent or empty, the graph stays as it is.
func (f *file) addCategoryEncoders(features []byte) {
	if features == nil {
		return
	}
	var inputs []input
	join := &node{op: "Concat", out: []string{"X"}, operate: concat}
	for i, feature := range elements[xgboostCategories](features) {
		if i >= maxColumns {
			fail("The model has more than %d features. Caucus cannot run it", maxColumns)
		}
		name := "feature" + strconv.Itoa(i)
		if i < len(f.columns) {
			name = f.columns[i]
		}
		kind, categories := feature.decode(f.strings)
		inputs = append(inputs, input{name, kind, 1})
		join.in = append(join.in, name)
		if kind != typeFloat {
			f.nodes = append(f.nodes, &node{op: "categories", in: []string{name}, out: []string{name}, operate: categoryEncoder(name, categories)})
		}
	}
	if len(f.nodes) > 0 {
		f.inputs = inputs
		f.nodes = append(f.nodes, join)
	}
}

// checkCategoryNames refuses names that XGBoost may have cut in the wrong places. Before version 3.4, it took the number of
// characters in a pandas category for its number of bytes.
func checkCategoryNames(names []string, version [2]int) {
	if version[0] != 3 || version[1] >= 4 {
		return
	}
	for _, name := range names {
		if strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII }) {
			refuse("XGBoost before 3.4 can garble non-ASCII categories, such as %.40q in this file", name)
		}
	}
}

// categoryEncoder returns an operator that replaces each category by its code. Like XGBoost, it keeps missing values, and
// fails on a category that the model was not trained on.
func categoryEncoder(feature string, categories []float64) operator {
	return func(c *call) *tensor {
		codes := c.zeros(c.in[0].shape...)
		for i, x := range c.in[0].nums {
			switch code := c.find(categories, x); {
			case code >= 0:
				codes.nums[i] = float64(code)
			case math.IsNaN(x) || x == firstStringID || c.choices != nil:
				codes.nums[i] = math.NaN()
			case isStringID(x):
				panic(errUnknownCategory)
			default:
				fail("the model was not trained on the %s %q", feature, ml.Number(x))
			}
		}
		return codes
	}
}

// codeBounds converts category codes to intervals for forest.within. XGBoost truncates values, so code 2 covers [2, 3).
func codeBounds(codes []int32) (bounds []float32) {
	slices.Sort(codes)
	for _, code := range codes {
		low, high := below(float64(code), false), below(float64(code)+1, false)
		if last := len(bounds) - 1; last >= 0 && bounds[last] >= low {
			bounds[last] = high
		} else {
			bounds = append(bounds, low, high)
		}
	}
	return bounds
}
