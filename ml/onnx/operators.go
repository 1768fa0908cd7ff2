package onnx

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// predictors has the constructors of the classifier and regressor operators. These hold nearly all of a model's parameters,
// so their attributes are parsed once, at load time.
var predictors = map[string]func(n *node) operator{
	"LinearClassifier":       linear,
	"LinearRegressor":        linearRegressor,
	"SVMClassifier":          supportVectors,
	"SVMRegressor":           supportVectorRegressor,
	"TreeEnsembleClassifier": treeEnsemble,
	"TreeEnsembleRegressor":  treeRegressor,
}

// operators has the supported ONNX operators that need no set-up, by name.
var operators = map[string]operator{
	"Identity": func(c *call) *tensor { return c.in[0] },
	"ZipMap":   func(c *call) *tensor { return c.in[0] }, // no-op: the probabilities stay in label order
	"CastLike": func(c *call) *tensor { return c.in[0] }, // no-op: exporters use it only between numeric types
	"Cast":     cast,

	"Abs":        unaryOp(math.Abs),
	"Exp":        unaryOp(math.Exp),
	"Log":        unaryOp(math.Log),
	"Neg":        unaryOp(func(x float64) float64 { return -x }),
	"Not":        unaryOp(func(x float64) float64 { return boolean(x == 0) }),
	"Reciprocal": unaryOp(func(x float64) float64 { return 1 / x }),
	"Relu":       unaryOp(func(x float64) float64 { return max(x, 0) }),
	"Sigmoid":    unaryOp(logistic),
	"Sqrt":       unaryOp(math.Sqrt),
	"Tanh":       unaryOp(math.Tanh),

	"Add":     binaryOp(func(a, b float64) float64 { return a + b }),
	"Clip":    clip,
	"Div":     binaryOp(func(a, b float64) float64 { return a / b }),
	"Equal":   binaryOp(func(a, b float64) float64 { return boolean(a == b) }),
	"Greater": binaryOp(func(a, b float64) float64 { return boolean(a > b) }),
	"Less":    binaryOp(func(a, b float64) float64 { return boolean(a < b) }),
	"Mul":     binaryOp(func(a, b float64) float64 { return a * b }),
	"Pow":     binaryOp(math.Pow),
	"Sub":     binaryOp(func(a, b float64) float64 { return a - b }),
	"Sum":     binaryOp(func(a, b float64) float64 { return a + b }),
	"Where":   where,

	"ArgMax":          reduce(func(row []float64) float64 { return float64(floats.MaxIdx(row)) }),
	"ArgMin":          reduce(func(row []float64) float64 { return float64(argMin(row)) }),
	"ReduceLogSumExp": reduce(floats.LogSumExp),
	"ReduceMax":       reduce(slices.Max[[]float64]),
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

// unaryOp returns an operator that applies f to each element.
func unaryOp(f func(x float64) float64) operator {
	return func(c *call) *tensor {
		t := c.zeros(c.in[0].shape...)
		for i, x := range c.in[0].nums {
			t.nums[i] = c.round(f(x))
		}
		return t
	}
}

// binaryOp returns an operator that combines two or more tensors elementwise with f, with broadcasting.
func binaryOp(f func(a, b float64) float64) operator {
	return func(c *call) *tensor {
		sum := c.in[0]
		for _, other := range c.in[1:] {
			t := c.zeros(broadcastShape(sum, other)...)
			for i := range t.nums {
				t.nums[i] = c.round(f(sum.at(i, t.shape), other.at(i, t.shape)))
			}
			sum = t
		}
		return sum
	}
}

func where(c *call) *tensor {
	t := c.zeros(broadcastShape(c.in...)...)
	for i := range t.nums {
		from := c.in[2]
		if c.in[0].at(i, t.shape) != 0 {
			from = c.in[1]
		}
		t.nums[i] = from.at(i, t.shape)
	}
	return t
}

// broadcastShape returns the common shape of the tensors under NumPy's broadcasting rules.
func broadcastShape(tensors ...*tensor) []int {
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
				panic(errUnsupported)
			}
		}
	}
	return shape
}

// at returns the element at flat index i of t, as if t were broadcast to the shape joint.
func (t *tensor) at(i int, joint []int) float64 {
	index, step := 0, 1
	for d := 1; d <= len(t.shape); d++ { // d counts dimensions from the last one
		length, jointLength := t.shape[len(t.shape)-d], joint[len(joint)-d]
		if length > 1 {
			index += i % jointLength * step
		}
		step *= length
		i /= jointLength
	}
	return t.nums[index]
}

// clip clamps the first input between a minimum (second input) and a maximum (third input). Both are optional.
func clip(c *call) *tensor {
	t := c.in[0]
	for i, limit := range []func(a, b float64) float64{math.Max, math.Min} {
		if i+1 < len(c.in) && c.in[i+1] != nil {
			t = binaryOp(limit)(&call{node: c.node, batch: c.batch, in: []*tensor{t, c.in[i+1]}})
		}
	}
	return t
}

// cast rounds only to the target type: large integers and string IDs do not fit a float32.
func cast(c *call) *tensor {
	to, t := c.number("to", 0), c.zeros(c.in[0].shape...)
	for i, x := range c.in[0].nums {
		switch {
		case isStringID(x) != (to == typeString) && !math.IsInf(x, 0):
			unsupported("Cast between strings and numbers")
		case to == typeBool:
			x = boolean(x != 0)
		case to == typeFloat:
			x = float64(float32(x))
		case to != typeString && to != typeDouble:
			x = math.Trunc(x)
		}
		t.nums[i] = x
	}
	return t
}

// axis returns the ONNX node's "axis" attribute, or the given default, as a non-negative index.
func (c *call) axis(otherwise float64) int { return c.in[0].axis(c.number("axis", otherwise)) }

// axis converts a negative axis, which counts from the end, to a non-negative index.
func (t *tensor) axis(axis float64) int {
	if axis < 0 {
		return int(axis) + len(t.shape)
	}
	return int(axis)
}

// width returns the length of the first input along axis. Only the last axis is supported: Python's exporters use no other.
func (c *call) width(axis float64) int {
	shape := c.in[0].shape
	last := len(shape) - 1
	if axis != -1 && axis != float64(last) {
		unsupported(fmt.Sprintf("%s on the axes [%v] of %d", c.op, axis, len(shape)))
	}
	return shape[last]
}

// reduce returns an operator that aggregates the values along one axis with f.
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
		t, row := c.zeros(shape...), c.zeros(length).nums
		for i := range t.nums {
			for j := range row {
				row[j] = from.nums[(i/inner*length+j)*inner+i%inner]
			}
			t.nums[i] = c.round(f(row))
		}
		return t
	}
}

// argMin returns the index of the smallest value. It fails on NaN, or a row with missing values would get an arbitrary label.
func argMin(row []float64) int {
	if floats.HasNaN(row) {
		fail(missingValue)
	}
	return floats.MinIdx(row)
}

func softmaxRows(c *call) *tensor {
	width, t := c.width(c.number("axis", -1)), c.zeros(c.in[0].shape...)
	copy(t.nums, c.in[0].nums)
	for i := 0; i < len(t.nums); i += width {
		softmax(t.nums[i : i+width])
	}
	return t
}

func matMul(c *call) *tensor {
	a, b := c.in[0], c.in[1]
	if len(a.shape) != 2 || len(b.shape) == 0 || len(b.shape) > 2 || a.shape[1] != b.shape[0] {
		panic(errUnsupported)
	}
	rows, inner, columns := a.shape[0], a.shape[1], size(b.shape[1:]) // if b is a vector, the result is a vector too
	t := c.zeros(append([]int{rows}, b.shape[1:]...)...)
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
