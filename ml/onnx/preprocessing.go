package onnx

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// list returns the values of the first of the named attributes that n has. Some exporters store float64s as NAME_as_tensor.
func (n *node) list(names ...string) []float64 {
	for _, name := range names {
		if t := cmp.Or(n.attributes[name], n.attributes[name+"_as_tensor"]); t != nil && t.nums != nil {
			return t.nums
		}
	}
	return nil
}

func (n *node) number(name string, otherwise float64) float64 {
	if l := n.list(name); l != nil {
		return l[0]
	}
	return otherwise
}

func (n *node) text(name, otherwise string) string {
	if l := n.list(name); l != nil {
		return n.strings.text(l[0])
	}
	return otherwise
}

// asStored rounds x to float32 if n has the named float attribute, so that a float64 such as 0.1 can equal a value in it.
func (n *node) asStored(x float64, attribute string) float64 {
	if n.attributes[attribute] != nil {
		return float64(float32(x))
	}
	return x
}

func imputer(c *call) *tensor {
	missing := c.list("replaced_value_float", "replaced_value_int64")
	values := c.list("imputed_value_floats", "imputed_value_int64s")
	t := c.zeros(c.in[0].shape...)
	for i, x := range c.in[0].nums {
		if t.nums[i] = x; math.IsNaN(x) || missing != nil && c.asStored(x, "replaced_value_float") == missing[0] {
			t.nums[i] = values[i%len(values)]
		}
	}
	return t
}

func scaler(c *call) *tensor {
	offset, scale := c.list("offset"), c.list("scale")
	t := c.zeros(c.in[0].shape...)
	for i, x := range c.in[0].nums {
		t.nums[i] = c.round(c.round(x-offset[i%len(offset)]) * scale[i%len(scale)])
	}
	return t
}

// normalizer divides each row by its L1 norm, L2 norm or maximum. Unlike scikit-learn's, ONNX's maximum can be negative.
func normalizer(c *call) *tensor {
	norm, width := c.text("norm", "MAX"), c.width(-1)
	t := c.zeros(c.in[0].shape...)
	for i := 0; i < len(t.nums); i += width {
		length, row := 0.0, c.in[0].nums[i:i+width]
		switch norm {
		case "L1":
			length = floats.Norm(row, 1)
		case "L2":
			for _, x := range row {
				length = math.Hypot(length, x)
			}
		default:
			length = floats.Max(row)
		}
		length = cmp.Or(length, 1)
		for j, x := range row {
			t.nums[i+j] = c.round(x / length)
		}
	}
	return t
}

// labelEncoder maps each string or number to another one through a lookup table.
func labelEncoder(c *call) *tensor {
	keys := c.list("keys_strings", "keys_int64s", "keys_floats")
	values := c.list("values_strings", "values_int64s", "values_floats")
	other := slices.Concat(c.list("default_string", "default_int64", "default_float"), []float64{-1})[0] // the value of unknown keys
	if len(keys) != len(values) || len(keys) == 0 {
		panic(errUnsupported)
	}
	t := c.zeros(c.in[0].shape...)
	for i, x := range c.in[0].nums {
		t.nums[i] = other
		if index := c.find(keys, c.asStored(x, "keys_floats")); index >= 0 {
			t.nums[i] = values[index]
		}
	}
	return t
}

// oneHotEncoder turns each category into a vector with a 1 at the category's index.
func oneHotEncoder(c *call) *tensor {
	categories := c.list("cats_strings", "cats_int64s")
	t := c.zeros(slices.Concat(c.in[0].shape, []int{len(categories)})...)
	for i, x := range c.in[0].nums {
		switch index := c.find(categories, x); {
		case index >= 0:
			t.nums[i*len(categories)+index] = 1
		case c.number("zeros", 1) == 0 && c.choices == nil:
			panic(errUnknownCategory)
		}
	}
	return t
}
