package onnx

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// predictors give each row a label or a number. They are set up only once, because they hold nearly all numbers of
// a model.
var predictors = map[string]func(n *node) operator{
	"LinearClassifier":       linear,
	"LinearRegressor":        linearRegressor,
	"SVMClassifier":          supportVectors,
	"SVMRegressor":           supportVectorRegressor,
	"TreeEnsembleClassifier": treeEnsemble,
	"TreeEnsembleRegressor":  treeRegressor,
}

// operators are the other steps that Caucus knows.
var operators = map[string]operator{
	"Identity": func(c *call) *tensor { return c.in[0] },
	"ZipMap":   func(c *call) *tensor { return c.in[0] }, // would put the labels to the probabilities
	"CastLike": func(c *call) *tensor { return c.in[0] }, // only used between types of numbers
	"Cast":     cast,

	"Abs":        each(math.Abs),
	"Exp":        each(math.Exp),
	"Log":        each(math.Log),
	"Neg":        each(func(x float64) float64 { return -x }),
	"Not":        each(func(x float64) float64 { return boolean(x == 0) }),
	"Reciprocal": each(func(x float64) float64 { return 1 / x }),
	"Relu":       each(func(x float64) float64 { return max(x, 0) }),
	"Sigmoid":    each(logistic),
	"Sqrt":       each(math.Sqrt),
	"Tanh":       each(math.Tanh),

	"Add":     pairs(func(a, b float64) float64 { return a + b }),
	"Clip":    clip,
	"Div":     pairs(func(a, b float64) float64 { return a / b }),
	"Equal":   pairs(func(a, b float64) float64 { return boolean(a == b) }),
	"Greater": pairs(func(a, b float64) float64 { return boolean(a > b) }),
	"Less":    pairs(func(a, b float64) float64 { return boolean(a < b) }),
	"Mul":     pairs(func(a, b float64) float64 { return a * b }),
	"Pow":     pairs(math.Pow),
	"Sub":     pairs(func(a, b float64) float64 { return a - b }),
	"Sum":     pairs(func(a, b float64) float64 { return a + b }),
	"Where":   where,

	"ArgMax":          reduce(func(row []float64) float64 { return float64(floats.MaxIdx(row)) }),
	"ArgMin":          reduce(func(row []float64) float64 { return float64(smallest(row)) }),
	"ReduceLogSumExp": reduce(floats.LogSumExp),
	"ReduceMean":      reduce(func(row []float64) float64 { return floats.Sum(row) / float64(len(row)) }),
	"ReduceProd":      reduce(floats.Prod),
	"ReduceSum":       reduce(floats.Sum),
	"Softmax":         softmaxRows,

	"ArrayFeatureExtractor": extractColumns,
	"Concat":                concat,
	"ConstantOfShape":       constant,
	"FeatureVectorizer":     concat,
	"Flatten":               flatten,
	"Gather":                gather,
	"MatMul":                matMul,
	"Reshape":               reshape,
	"Shape":                 shapeOf,
	"Split":                 split,

	"Imputer":       imputer,
	"LabelEncoder":  labelEncoder,
	"Normalizer":    normalizer,
	"OneHotEncoder": oneHotEncoder,
	"Scaler":        scaler,
}

func boolean(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// each computes every number by itself.
func each(f func(x float64) float64) operator {
	return func(c *call) *tensor {
		t := c.empty(c.in[0].shape...)
		for i, x := range c.in[0].nums {
			t.nums[i] = c.round(f(x))
		}
		return t
	}
}

// pairs computes two or more tensors number by number.
func pairs(f func(a, b float64) float64) operator {
	return func(c *call) *tensor {
		sum := c.in[0]
		for _, other := range c.in[1:] {
			t := c.empty(joint(sum, other)...)
			for i := range t.nums {
				t.nums[i] = c.round(f(sum.at(i, t.shape), other.at(i, t.shape)))
			}
			sum = t
		}
		return sum
	}
}

func where(c *call) *tensor {
	t := c.empty(joint(c.in...)...)
	for i := range t.nums {
		from := c.in[2]
		if c.in[0].at(i, t.shape) != 0 {
			from = c.in[1]
		}
		t.nums[i] = from.at(i, t.shape)
	}
	return t
}

// joint returns the shape that results from several tensors. As in numpy, a length of 1 fits any other one.
func joint(tensors ...*tensor) []int {
	var shape []int
	for _, t := range tensors {
		for len(shape) < len(t.shape) {
			shape = slices.Insert(shape, 0, 1)
		}
		for i, length := range t.shape {
			switch at := &shape[len(shape)-len(t.shape)+i]; {
			case *at == 1:
				*at = length
			case length != 1 && length != *at:
				panic(errMisfit)
			}
		}
	}
	return shape
}

// at returns the number at place i of a tensor that has the joint shape.
func (t *tensor) at(i int, joint []int) float64 {
	place, step := 0, 1
	for d := 1; d <= len(t.shape); d++ { // from the last dimension
		length, jointLength := t.shape[len(t.shape)-d], joint[len(joint)-d]
		if length > 1 {
			place += i % jointLength * step
		}
		step *= length
		i /= jointLength
	}
	return t.nums[place]
}

// clip keeps numbers between the second and the third input. Either may be left out.
func clip(c *call) *tensor {
	t := c.in[0]
	for i, limit := range []func(a, b float64) float64{math.Max, math.Min} {
		if i+1 < len(c.in) && c.in[i+1] != nil {
			t = pairs(limit)(&call{node: c.node, batch: c.batch, in: []*tensor{t, c.in[i+1]}})
		}
	}
	return t
}

func cast(c *call) *tensor {
	to := c.number("to", 0)
	return each(func(x float64) float64 {
		switch {
		case isWord(x) != (to == text) && !math.IsInf(x, 0):
			unsupported("Cast between texts and numbers")
		case to == truth:
			return boolean(x != 0)
		case to == float:
			return float64(float32(x))
		case to != text && to != double:
			return math.Trunc(x)
		}
		return x
	})(c)
}

// axis returns the axis on which the operator works, counted from 0.
func (c *call) axis(otherwise float64) int { return c.in[0].axis(c.number("axis", otherwise)) }

// axis counts an axis from 0. Below 0, it was counted from the last one.
func (t *tensor) axis(axis float64) int {
	if axis < 0 {
		return int(axis) + len(t.shape)
	}
	return int(axis)
}

// width returns the length of a row, which is the last axis. Operators that work on whole rows cannot
// use another axis; Python's exporters don't need it.
func (c *call) width(axes ...float64) int {
	shape := c.in[0].shape
	last := len(shape) - 1
	if len(axes) != 1 || axes[0] != -1 && axes[0] != float64(last) {
		unsupported(fmt.Sprintf("%s on the axes %v of %d", c.op, axes, len(shape)))
	}
	return shape[last]
}

// reduce makes one number out of all numbers along an axis, mostly out of each row.
func reduce(f func(row []float64) float64) operator {
	return func(c *call) *tensor {
		axes, from := c.list("axes", "axis"), c.in[0]
		if len(c.in) > 1 {
			axes = c.in[1].nums
		}
		if len(axes) != 1 {
			unsupported(fmt.Sprintf("%s on %d axes", c.op, len(axes)))
		}
		axis := from.axis(axes[0])
		length, inner := from.shape[axis], size(from.shape[axis+1:])
		shape := slices.Concat(from.shape[:axis], []int{1}, from.shape[axis+1:])
		if c.number("keepdims", 1) == 0 {
			shape = slices.Delete(shape, axis, axis+1)
		}
		t, row := c.empty(shape...), c.empty(length).nums
		for i := range t.nums {
			for j := range row {
				row[j] = from.nums[(i/inner*length+j)*inner+i%inner]
			}
			t.nums[i] = c.round(f(row))
		}
		return t
	}
}

// smallest returns the place of the smallest number. Any place for a missing value would make an answer of it.
func smallest(row []float64) int {
	if floats.HasNaN(row) {
		fail(missingValue)
	}
	return floats.MinIdx(row)
}

func softmaxRows(c *call) *tensor {
	width, t := c.width(c.number("axis", -1)), c.empty(c.in[0].shape...)
	copy(t.nums, c.in[0].nums)
	for i := 0; i < len(t.nums); i += width {
		softmax(t.nums[i : i+width])
	}
	return t
}

func matMul(c *call) *tensor {
	a, b := c.in[0], c.in[1]
	if len(a.shape) != 2 || len(b.shape) == 0 || len(b.shape) > 2 || a.shape[1] != b.shape[0] {
		panic(errMisfit)
	}
	rows, inner, columns := a.shape[0], a.shape[1], size(b.shape[1:]) // b may be a list: then the result is one, too
	t := c.empty(append([]int{rows}, b.shape[1:]...)...)
	c.spend(len(t.nums) * inner)
	for i := range rows {
		out := t.nums[i*columns : (i+1)*columns]
		for j, x := range a.nums[i*inner : (i+1)*inner] {
			floats.AddScaled(out, x, b.nums[j*columns:(j+1)*columns])
		}
		for k := range out {
			out[k] = c.round(out[k])
		}
	}
	return t
}
