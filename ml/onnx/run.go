package onnx

import (
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
)

// A tensor holds numbers in rows and columns, or in more dimensions. Texts are numbers, too (see
// words), and so are true and false.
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

// An operator computes one step for a batch of rows.
type operator func(c *call) *tensor

// A call is one step for one batch.
type call struct {
	*node
	*batch
	in     []*tensor
	second *tensor // output, such as the scores that classifiers give besides the labels
}

// A batch is some rows on their way through the model.
type batch struct {
	double bool // the model computes with 64 bits instead of 32
	work   int  // how much is left of maxWork

	// choices finds out which words a column may have. It is only set when the model is tried out: then each
	// text column has a number of its own, and this maps it to the words with which it was compared.
	choices map[float64][]float64
}

// maxWork limits what one batch costs, so that no file can fill the memory or compute for ever.
// A number that is kept costs numberWork, so they take 8 MB at most.
const (
	maxWork    = 1 << 28
	numberWork = 1 << 8
)

func (b *batch) spend(work int) {
	if b.work -= work; b.work < 0 || work < 0 {
		panic(errTooLarge)
	}
}

// empty returns a tensor of zeros.
func (b *batch) empty(shape ...int) *tensor {
	n := size(shape)
	b.spend(min(n, maxWork/numberWork+1) * numberWork)
	return &tensor{shape, make([]float64, n)}
}

// round does what computing with 32 bits does. Without it, a number that lies on the limit of a
// tree's node could go to the wrong side.
func (b *batch) round(x float64) float64 {
	if b.double {
		return x
	}
	return float64(float32(x))
}

// find returns the place of x in a list of words or whole numbers, or -1.
func (b *batch) find(list []float64, x float64) int {
	b.spend(len(list))
	if b.choices != nil && len(list) > len(b.choices[x]) {
		b.choices[x] = list
	}
	return slices.Index(list, x)
}

// setUp finds the node's operator.
func (n *node) setUp(domain string) {
	if domain != "" && domain != "ai.onnx" && domain != "ai.onnx.ml" {
		unsupported(n.op)
	}
	switch {
	case predictors[n.op] != nil:
		n.operate = predictors[n.op](n)
	case operators[n.op] != nil:
		n.operate = operators[n.op]
	default:
		unsupported(n.op)
	}
}

// compute returns the outputs for a number of rows. cells holds all columns, row by row.
func (f *file) compute(cells []float64, rows int, choices map[float64][]float64) (outputs []*tensor) {
	b := &batch{double: f.double, work: maxWork, choices: choices}
	values := map[string]*tensor{}
	maps.Copy(values, f.constants)
	step := "its inputs"
	err := try(func() {
		columns, at := len(cells)/rows, 0
		for _, in := range f.inputs {
			t := b.empty(rows, in.columns)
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
	if err == errMisfit {
		refuse("This model uses %s in a way that Caucus does not know", step)
	} else if err != nil {
		panic(err)
	}
	return outputs
}

var (
	errDamaged     = errors.New("The model file is damaged or incomplete. Get it again")
	errTooLarge    = errors.New("the model needs too much memory or time")
	errUnknownWord = errors.New("the model does not know a word or number of this row")
)

const missingValue = "a value is missing that the model needs, or one is far too large"

const shareIt = "Share it from Python instead: caucus.share(model, X, y)"

// An Unfit error is about a model that Caucus cannot run. The file may be good: Python can run it.
type Unfit struct{ Problem string }

func (e *Unfit) Error() string { return e.Problem + ". " + shareIt }

// errMisfit is an Unfit error for all that nobody has thought of.
var errMisfit error = &Unfit{"This model has a part that Caucus does not know"}

func refuse(format string, args ...any) { panic(&Unfit{fmt.Sprintf(format, args...)}) }

// checkWidth refuses a model that was made for other columns than those that reach it.
func checkWidth(fits bool) {
	if !fits {
		refuse("The file lacks columns that its model has learnt from. skl2onnx writes SimpleImputer(add_indicator=True) so")
	}
}

func unsupported(what string) { refuse("This model uses %s, which Caucus cannot run", what) }

func fail(format string, args ...any) { panic(fmt.Errorf(format, args...)) }

// try returns the error with which f panicked. Nothing here checks that the lists of a file fit together: if they
// don't, Go panics at the end of a list. As that may also be our mistake, the error does not blame the file.
func try(f func()) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case runtime.Error:
			err = errMisfit
		case error:
			err = p
		default:
			err = errMisfit
		}
	}()
	f()
	return nil
}
