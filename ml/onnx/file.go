package onnx

import (
	"fmt"
	"math"
	"slices"

	"caucus/ml"
)

// A file holds what matters of an ONNX file. Its nodes are run one after the other.
type file struct {
	inputs    []input
	outputs   []string
	nodes     []*node
	constants map[string]*tensor
	words     *words
	columns   []string // their names, if the file lists them
	missing   ml.Row   // what the model gets in place of missing values, if caucus.share made the file
	double    bool     // it computes with 64 bits instead of 32
	number    bool     // it predicts a number, and has no labels
}

// An input takes one column of a table, or several of the same type.
type input struct {
	name    string
	kind    int
	columns int // 0 if the file does not say it
}

// A node is one step: an operator, such as Add, and the names of what it takes and gives.
type node struct {
	op       string
	in, out  []string
	settings map[string]*tensor
	words    *words
	operate  operator
}

// The types of numbers that are treated in their own way, as ONNX numbers them.
const (
	float  = 1
	text   = 8
	truth  = 9
	double = 11
)

// maxParts limits nodes and settings: each takes a few bytes in the file, but far more in memory.
const maxParts = 100_000

// parse reads an ONNX file. It fails with a panic, as all that reads files does: see try.
func parse(b []byte) *file {
	graph := value(b, 7)
	f := &file{constants: map[string]*tensor{}, words: &words{numbers: map[string]float64{}}}
	f.words.add("")
	parts := 0
	count := func() {
		if parts++; parts > maxParts {
			fail("The model has more than %d parts. Caucus cannot run it", maxParts)
		}
	}

	for _, b := range values(graph, 5) {
		count()
		f.constants[string(value(b, 8))] = f.tensor(b)
	}
	for _, b := range values(graph, 11) {
		count()
		in := input{name: string(value(b, 1)), kind: whole(b, 2, 1, 1)}
		if shape := values(value(b, 2, 1, 2), 1); len(shape) == 2 {
			in.columns = whole(shape[1], 1)
		}
		if f.constants[in.name] == nil { // old files list the constants among the inputs, too
			f.inputs = append(f.inputs, in)
			f.double = f.double || in.kind == double
		}
	}
	for _, b := range values(graph, 12) {
		f.outputs = append(f.outputs, string(value(b, 1)))
		kind := whole(b, 2, 1, 1)
		f.number = len(f.outputs) == 1 && (kind == float || kind == double)
	}
	for _, b := range values(graph, 1) {
		count()
		n := &node{op: string(value(b, 4)), in: texts(b, 1), out: texts(b, 2), settings: map[string]*tensor{}, words: f.words}
		for _, b := range values(b, 5) {
			count()
			name, t := f.setting(b)
			n.settings[name] = t
		}
		n.setUp(string(value(b, 7)))
		f.nodes = append(f.nodes, n)
	}
	if len(f.inputs) == 0 || len(f.outputs) == 0 || len(f.nodes) == 0 {
		panic(errDamaged)
	}
	f.readNotes(values(b, 14))
	if last := f.nodes[len(f.nodes)-1].op; last == "Sigmoid" || last == "Softmax" {
		f.number = false // but the probabilities of labels that have no names
	}
	return f
}

// readNotes reads what caucus.share or the user has added to a file.
func (f *file) readNotes(notes [][]byte) {
	for _, note := range notes {
		switch string(value(note, 1)) {
		case "caucus_missing":
			f.missing = ofColumns[ml.Value](value(note, 2))
		case "caucus_columns":
			f.columns = ofColumns[string](value(note, 2))
		}
	}
}

// setting reads a number, a text, a list of them, or a tensor.
func (f *file) setting(b []byte) (name string, t *tensor) {
	var floats, ints []byte // a list is written as one field, or as one for each of its values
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
			words = append(words, f.words.add(string(b)))
		case 5:
			t = f.tensor(b)
		}
	}
	if t == nil {
		nums := slices.Concat(fixed[float32](floats), wholes(ints), words)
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
			t.shape = append(t.shape, convert[int](wholes(b))...)
		case 4, 9, 10:
			raw = append(raw, b...)
		case 5, 7:
			ints = append(ints, b...)
		case 6:
			t.nums = append(t.nums, f.words.add(string(b)))
		case 13: // external_data
			fail(`The model's numbers are in a second file, such as model.onnx.data. Make one file of both: onnx.save(onnx.load("model.onnx"), "whole.onnx")`)
		}
	}
	switch kind := whole(b, 2); kind {
	case float:
		t.nums = fixed[float32](raw)
	case double:
		t.nums = fixed[float64](raw)
	case 7:
		t.nums = append(fixed[int64](raw), wholes(ints)...)
	case 6:
		t.nums = append(fixed[int32](raw), wholes(ints)...)
	case truth, 2:
		t.nums = append(fixed[uint8](raw), wholes(ints)...)
	case text:
	default:
		unsupported(fmt.Sprintf("numbers of type %d", kind))
	}
	if size(t.shape) != len(t.nums) {
		panic(errDamaged)
	}
	return t
}

// labels returns the list from which the first output takes its labels, or nil.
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

// words gives each text in a model a number, so that tensors only hold numbers. They are so large
// that nobody takes them for others.
type words struct {
	numbers map[string]float64
	texts   []string
}

const firstWord = 1 << 52

// otherWord stands for all words that the model does not know.
const otherWord = -firstWord

func isWord(x float64) bool { return math.Abs(x) >= firstWord && !math.IsInf(x, 0) }

func (w *words) add(s string) float64 {
	n, ok := w.find(s)
	if !ok {
		n = firstWord + float64(len(w.texts))
		w.numbers[s], w.texts = n, append(w.texts, s)
	}
	return n
}

// find returns the number of a text. Where a text is missing, some files have "nan".
func (w *words) find(s string) (float64, bool) {
	if s == "nan" {
		s = ""
	}
	n, ok := w.numbers[s]
	return n, ok
}

func (w *words) text(x float64) string { return w.texts[int(x-firstWord)] }
