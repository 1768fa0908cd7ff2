package onnx

import (
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
)

// A tensor is an n-dimensional row-major array. It stores strings as IDs (see stringTable), and booleans as 0 and 1.
type tensor struct {
	shape []int
	nums  []float64
}

// size returns how many numbers a tensor of this shape has.
func size(shape []int) int {
	n := 1
	for _, length := range shape {
		if length < 0 || length > 0 && n > maxWork/length || len(shape) > 8 {
			panic(errTooLarge)
		}
		n *= length
	}
	return n
}

// An operator computes the output of one graph node for a batch of rows.
type operator func(c *call) *tensor

// A call holds the inputs and state for running one graph node on one batch.
type call struct {
	*node
	*batch
	in     []*tensor
	second *tensor // the optional second output, such as a classifier's scores
}

// A batch holds the state of one run of the graph over several rows.
type batch struct {
	work int // remaining budget, starting at maxWork

	// choices lets dryRun discover the categories of text columns; it is nil otherwise. dryRun gives each such column its own
	// dummy value. When an encoder looks that value up in a list of categories, choices[value] records the list.
	choices map[float64][][]float64
}

// maxWork is the budget of operations for one batch, so that no file can exhaust memory or run forever. Each allocated
// number costs numberWork, which limits a batch's tensors to 8 MB.
const (
	maxWork    = 1 << 28
	numberWork = 1 << 8
)

func (b *batch) spend(work int) {
	if b.work -= work; b.work < 0 || work < 0 {
		panic(errTooLarge)
	}
}

// zeros allocates a tensor of zeros and charges it to the budget.
func (b *batch) zeros(shape ...int) *tensor {
	cost := 1
	for _, length := range shape {
		cost = size([]int{cost, max(length, 1)}) // operators still loop over the other axes of an empty tensor
	}
	b.spend(min(cost, maxWork/numberWork+1) * numberWork)
	return &tensor{shape, make([]float64, size(shape))}
}

// round rounds x to the node's precision. Without it, a value on a tree's threshold could take the wrong branch.
func (n *node) round(x float64) float64 {
	if n.double {
		return x
	}
	return float64(float32(x))
}

// find returns the index of x in a list of categories, or -1. During dryRun, it also records the list in b.choices.
func (b *batch) find(list []float64, x float64) int {
	b.spend(len(list))
	const maxLists = 8 // usually there are two at most: an imputer's marker, and the categories
	if b.choices != nil && len(b.choices[x]) < maxLists {
		b.choices[x] = append(b.choices[x], list)
	}
	return slices.Index(list, x)
}

// setUp finds the node's operator.
func (n *node) setUp(domain string) {
	switch {
	case domain != "" && domain != "ai.onnx" && domain != "ai.onnx.ml":
		unsupported(n.op)
	case predictors[n.op] != nil:
		n.operate = predictors[n.op](n)
	case operators[n.op] != nil:
		n.operate = operators[n.op]
	default:
		unsupported(n.op)
	}
}

// compute runs the graph on a batch and returns its outputs. cells holds the input values in row-major order.
func (f *file) compute(cells []float64, rows int, choices map[float64][][]float64) (outputs []*tensor) {
	b := &batch{work: maxWork, choices: choices}
	values := map[string]*tensor{}
	maps.Copy(values, f.constants)
	step := "its inputs"
	err := try(func() {
		columns, at := len(cells)/rows, 0
		for _, in := range f.inputs {
			t := b.zeros(rows, in.columns)
			for i := range rows {
				copy(t.nums[i*in.columns:(i+1)*in.columns], cells[i*columns+at:])
			}
			values[in.name] = t
			at += in.columns
		}
		for _, n := range f.nodes {
			step = n.op
			c := &call{node: n, batch: b}
			for _, name := range n.in {
				t := values[name]
				if c.in = append(c.in, t); t != nil {
					b.spend(len(t.nums))
				}
			}
			values[n.out[0]] = n.operate(c)
			if len(n.out) > 1 {
				values[n.out[1]] = c.second
			}
		}
		for _, name := range f.outputs {
			outputs = append(outputs, values[name])
		}
	})
	if err == errUnsupported {
		refuse("This model uses %s in a way that Caucus does not support", step)
	} else if err != nil {
		panic(err)
	}
	return outputs
}

var (
	errDamaged  = errors.New("The model file is damaged or incomplete. Download or export it again")
	errTooLarge = fmt.Errorf("the model needs too much memory or time: the limit is %d MB of tensors, or %d million operations",
		8*maxWork/numberWork>>20, maxWork/1_000_000)
	errUnknownCategory = errors.New("this row has a category that the model was not trained on")
)

const missingValue = "a feature that the model needs is missing, or far too large"

const shareIt = "Share it from Python instead: caucus.share(model, X, y)"

// An UnsupportedError reports a model that Caucus cannot run. The file may still be valid, and run in Python.
type UnsupportedError struct{ Problem string }

func (e *UnsupportedError) Error() string { return e.Problem + ". " + shareIt }

// errUnsupported is the UnsupportedError for cases without a more specific message.
var errUnsupported error = &UnsupportedError{"This model has a part that Caucus does not support"}

func refuse(format string, args ...any) { panic(&UnsupportedError{fmt.Sprintf(format, args...)}) }

// checkWidth refuses the model if fits is false, meaning that an operator got the wrong number of columns.
func checkWidth(fits bool) {
	if !fits {
		refuse("The file lacks features that its model was trained on. skl2onnx exports SimpleImputer(add_indicator=True) like this")
	}
}

func unsupported(what string) { refuse("This model uses %s, which Caucus cannot run", what) }

func fail(format string, args ...any) { panic(fmt.Errorf(format, args...)) }

// try calls f and returns its panic as an error. This package does not check that the lists in a file have matching lengths,
// but lets an index out of range panic. A bug here would panic alike, so the error is errUnsupported, not errDamaged.
func try(f func()) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case runtime.Error:
			err = errUnsupported
		case error:
			err = p
		default:
			err = errUnsupported
		}
	}()
	f()
	return nil
}
