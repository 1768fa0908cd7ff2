package onnx

import (
	"fmt"
	"math"
	"slices"

	"caucus/ml"
)

// A file holds the computation graph of an ONNX file. Its nodes run in order.
type file struct {
	inputs    []input
	outputs   []string
	nodes     []*node
	constants map[string]*tensor
	strings   *stringTable
	columns   []string // column names, if the file lists them
	missing   ml.Row   // each column's replacement for missing values, if caucus.share wrote the file
	number    bool     // the model is a regressor, and has no labels
}

// An input is an input tensor of the graph. It takes one table column, or several of the same type.
type input struct {
	name    string
	kind    int
	columns int // number of columns; 0 if the file does not specify it
}

// A node is one step of the graph: an operator such as Add, its attributes, and the names of its inputs and outputs.
type node struct {
	op         string
	in, out    []string
	attributes map[string]*tensor
	strings    *stringTable
	operate    operator
	double     bool // it computes in float64 instead of float32
}

// The ONNX element types (TensorProto.DataType) that need special handling.
const (
	typeFloat  = 1
	typeInt64  = 7
	typeString = 8
	typeBool   = 9
	typeDouble = 11
)

// maxParts limits the number of nodes and attributes. Each takes a few bytes in the file, but far more in memory.
const maxParts = 100_000

// parse reads an ONNX file, using the field numbers of onnx.proto. It panics on errors, so call it within try.
func parse(b []byte) *file {
	graph := value(b, 7)
	f := &file{constants: map[string]*tensor{}, strings: newStringTable()}
	doubles := map[string]bool{} // by name: whether a tensor is float64
	parts := 0
	count := func() {
		if parts++; parts > maxParts {
			fail("The model has more than %d parts. Caucus cannot run it", maxParts)
		}
	}

	for _, b := range values(graph, 5) {
		count()
		name := string(value(b, 8))
		f.constants[name] = f.tensor(b)
		doubles[name] = varint(b, 2) == typeDouble
	}
	for _, b := range values(graph, 11) {
		count()
		in := input{name: string(value(b, 1)), kind: varint(b, 2, 1, 1)}
		if shape := values(value(b, 2, 1, 2), 1); len(shape) == 2 {
			in.columns = varint(shape[1], 1)
		}
		if f.constants[in.name] == nil { // old files list the constants among the inputs, too
			f.inputs = append(f.inputs, in)
			doubles[in.name] = in.kind == typeDouble
		}
	}
	for _, b := range values(graph, 12) {
		f.outputs = append(f.outputs, string(value(b, 1)))
		kind := varint(b, 2, 1, 1)
		f.number = len(f.outputs) == 1 && (kind == typeFloat || kind == typeDouble)
	}
	for _, b := range values(graph, 1) {
		count()
		n := &node{op: string(value(b, 4)), in: texts(b, 1), out: texts(b, 2), attributes: map[string]*tensor{}, strings: f.strings}
		for _, b := range values(b, 5) {
			count()
			name, t := f.attribute(b)
			n.attributes[name] = t
		}
		n.setUp(string(value(b, 7)))
		n.setPrecision(doubles)
		f.nodes = append(f.nodes, n)
	}
	if len(f.inputs) == 0 || len(f.outputs) == 0 || len(f.nodes) == 0 {
		panic(errDamaged)
	}
	f.readMetadata(values(b, 14))
	if last := f.nodes[len(f.nodes)-1].op; last == "Sigmoid" || last == "Softmax" {
		f.number = false // the output is class probabilities, not a regression value
	}
	return f
}

// setPrecision makes n compute in float64 if it casts to that type, or has such an input. It records its outputs in doubles.
func (n *node) setPrecision(doubles map[string]bool) {
	if n.op == "Cast" {
		n.double = n.number("to", 0) == typeDouble
	} else {
		n.double = slices.ContainsFunc(n.in, func(name string) bool { return doubles[name] })
	}
	for _, name := range n.out {
		doubles[name] = n.double
	}
}

// readMetadata reads the metadata_props that caucus.share or the user added to the file.
func (f *file) readMetadata(notes [][]byte) {
	for _, note := range notes {
		switch string(value(note, 1)) {
		case "caucus_missing":
			f.missing = parseColumnList[ml.Value](value(note, 2))
		case "caucus_columns":
			f.columns = parseColumnList[string](value(note, 2))
		}
	}
}

// attribute parses a node attribute (a number, a string, a list of either, or a tensor) into a tensor.
func (f *file) attribute(b []byte) (name string, t *tensor) {
	var floats, ints []byte // protobuf lists may be packed in one field, or repeated
	var words []float64
	for field, b := range fields(b) {
		switch field {
		case 1:
			name = string(b)
		case 2, 7:
			floats = append(floats, b...)
		case 3, 8:
			ints = append(ints, b...)
		case 4, 9:
			words = append(words, f.strings.add(string(b)))
		case 5:
			t = f.tensor(b)
		}
	}
	if t == nil {
		nums := slices.Concat(fixed[float32](floats), varints(ints), words)
		t = &tensor{[]int{len(nums)}, nums}
	}
	return name, t
}

func (f *file) tensor(b []byte) *tensor {
	t := &tensor{shape: []int{}}
	var raw, ints []byte
	for field, b := range fields(b) {
		switch field {
		case 1:
			t.shape = append(t.shape, convert[int](varints(b))...)
		case 4, 9, 10:
			raw = append(raw, b...)
		case 5, 7:
			ints = append(ints, b...)
		case 6:
			t.nums = append(t.nums, f.strings.add(string(b)))
		case 13: // the field external_data
			fail(`The model's weights are in a second file, such as model.onnx.data. Merge them: onnx.save(onnx.load("model.onnx"), "whole.onnx")`)
		}
	}
	switch kind := varint(b, 2); kind {
	case typeFloat:
		t.nums = fixed[float32](raw)
	case typeDouble:
		t.nums = fixed[float64](raw)
	case typeInt64:
		t.nums = append(fixed[int64](raw), varints(ints)...)
	case 6:
		t.nums = append(fixed[int32](raw), varints(ints)...)
	case typeBool, 2:
		t.nums = append(fixed[uint8](raw), varints(ints)...)
	case typeString:
	default:
		unsupported(fmt.Sprintf("tensors of type %d", kind))
	}
	if size(t.shape) != len(t.nums) {
		panic(errDamaged)
	}
	return t
}

// labels returns the model's class labels, or nil. It follows the first output back to the node that lists them.
func (f *file) labels() []float64 {
	name := f.outputs[0]
	for _, n := range slices.Backward(f.nodes) {
		if !slices.Contains(n.out, name) {
			continue
		}
		if l := n.labels(); l != nil {
			return l
		}
		name = n.in[0]
		switch t := f.constants[name]; {
		case n.op == "ArrayFeatureExtractor" && t != nil:
			return t.nums
		case n.op != "Identity" && n.op != "Cast" && n.op != "Reshape":
			return nil
		}
	}
	return nil
}

// A stringTable assigns a numeric ID to each string in a model, so that tensors only hold numbers. IDs start at 2^52 to
// keep them apart from real values.
type stringTable struct {
	ids   map[string]float64
	texts []string
}

func newStringTable() *stringTable {
	w := &stringTable{ids: map[string]float64{}}
	w.add("")
	return w
}

// firstStringID is the ID of "", which stands for a missing string.
const firstStringID = 1 << 52

// unknownString is the ID of every string that is not in the model's stringTable.
const unknownString = -firstStringID

// isStringID reports whether x is in the range of the IDs. Larger values, such as timestamps in nanoseconds, are numbers.
func isStringID(x float64) bool {
	return math.Abs(x) >= firstStringID && math.Abs(x) < firstStringID+1<<32
}

func (w *stringTable) add(s string) float64 {
	n, ok := w.find(s)
	if !ok {
		n = firstStringID + float64(len(w.texts))
		w.ids[s], w.texts = n, append(w.texts, s)
	}
	return n
}

// find returns the ID of s. It treats "nan", which some files use for a missing string, as "".
func (w *stringTable) find(s string) (float64, bool) {
	if s == "nan" {
		s = ""
	}
	n, ok := w.ids[s]
	return n, ok
}

func (w *stringTable) text(x float64) string { return w.texts[int(x-firstStringID)] }
