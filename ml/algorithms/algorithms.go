// Package algorithms holds the kinds of model. Each learns from a table of numbers and categories, which
// may have holes, to predict a label or a number. Names and files are the business of package train.
//
// To add a kind, write one file with a type that is a model, and add a line to the table kinds.
package algorithms

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
)

// Data is a table to learn from. What the model will predict is in Y and Labels, or in Numbers.
type Data struct {
	X       [][]float64 // one slice for each row; NaN is a missing value
	Y       []int       // the label of each row, from 0; nil to learn numbers
	Labels  int         // how many labels there are, two or more; 0 to learn numbers
	Numbers []float64   // the number of each row; nil to learn labels
	Choices []int       // for each column: 0 if it is a number, else in how many categories it falls (0, 1, 2, ...)
	Words   [][]string  // for each row, the words of its free texts; nil if the table has none
	Units   []int32     // rows with the same number are held out together; nil if each stands alone. No kind reads it
	Keys    []uint64    // rows with the least keys are held out first; nil: chance decides. No kind reads it
	Looks   bool        // the rows are looks of pictures. No kind reads it

	scale *scale // of Numbers, which Fit scales for the kinds
}

// A Classifier is a fitted model. It is safe for use by several goroutines at once.
// encoding/json writes it, and Load reads it.
type Classifier interface {
	// Predict returns the probability of each label, for each row. If the model learned numbers, it
	// returns one value for each row instead: the number. words is as in Data.
	// A category that was not in the training data counts as missing.
	Predict(x [][]float64, words [][]string) [][]float64
	// Size returns how many columns a row must have, and how many labels there are: 0 if the model
	// predicts numbers.
	Size() (columns, labels int)
}

// Options say how to fit. The zero value is good for most tables.
type Options struct {
	Seed   uint64             // the same seed and data give the same model, on any number of cores
	Params map[string]float64 // with the names that scikit-learn uses; what is absent has its default
	Most   int                // numbers in the file of the model: Fit soon fails if there would be more; 0 is no limit
	Plain  bool               // don't raise the probabilities of rare labels
	Rows   int                // of a larger table, a kind that reads no words takes about so many; 0 is no limit

	Progress func(part float64) // if not nil, boost tells it how much is done, from 0 to below 1
}

// ErrTooLarge says that a model would not fit into a file.
var ErrTooLarge = errors.New("this model is too large for a file: fit it on fewer rows, or choose boost, which is always small")

// A model is what each kind implements.
type model interface {
	Classifier
	// fit learns from data that is in order. o.Params has a value for each parameter of the kind.
	fit(ctx context.Context, d Data, o Options) error
	// check reports what is wrong with a model that came from a file. Afterwards, Predict must be safe.
	check() error
}

type kind struct {
	name     string
	about    string // in a few words
	aliases  string // what else people call it, as Name writes it
	empty    func() model
	params   []param
	words    bool // it reads Data.Words; for the others, package train makes columns of words
	lendable bool // its file has none of the rows that it has learnt from
	format   int  // of the first model files that could hold it
}

type param struct {
	name             string
	usual, low, high float64 // the usual value is 0 if it depends on the table
}

var kinds = []kind{
	{
		name: "knn", about: "nearest neighbours; it keeps its rows, so it cannot be lent",
		aliases: "kneighbors", empty: func() model { return new(knn) }, format: 2,
		params: []param{{"n_neighbors", 5, 1, maxNeighbors}},
	},
	{
		name: "randforest", about: "random forest",
		aliases: "rf forest randomforest", empty: func() model { return new(forest) }, lendable: true, format: 2,
		params: []param{{"n_estimators", 100, 1, 10_000}, {"min_samples_leaf", 0, 1, 1000}, {"max_depth", 0, 1, 1000}},
	},
	{
		name: "svm", about: "support vector machine",
		aliases: "svc svr", empty: func() model { return new(svm) }, lendable: true, format: 2,
		params: []param{{"C", 1, 0.001, 1000}},
	},
	{
		name: "tree", about: "one decision tree",
		aliases: "dt cart decisiontree", empty: func() model { return new(cart) }, lendable: true, format: 2,
		params: []param{{"max_depth", 8, 1, 100}},
	},
	{
		name: "boost", about: "gradient boosting; often best on large tables",
		aliases: "gb gbm hgb boosting gradientboosting histgradientboosting",
		empty:   func() model { return new(boost) }, lendable: true, format: 2,
		params: []param{{"max_iter", 100, 1, 10_000}, {"learning_rate", 0.1, 0.001, 1}, {"max_leaf_nodes", 31, 2, 1000}},
	},
	{
		name: "bayes", about: "naive Bayes, good for free texts; only for labels",
		aliases: "nb naivebayes gaussiannb multinomialnb",
		empty:   func() model { return new(bayes) }, words: true, lendable: true, format: 2,
	},
	{
		name: "linear", about: "logistic or ridge regression; often best on small tables",
		aliases: "lr logreg logit logistic logisticregression linreg linearregression ridge",
		empty:   func() model { return new(linear) }, lendable: true, format: 3,
		params: []param{{"C", 0, 0.0001, 10_000}, {"n_knots", 0, 0, 20}},
	},
}

// The most that a table or a file may have.
const (
	maxColumns = 50_000 // each category counts as one
	maxLabels  = 1_000
)

// Kinds returns the names of all kinds.
func Kinds() []string {
	names := make([]string, len(kinds))
	for i, k := range kinds {
		names[i] = k.name
	}
	return names
}

// About says what a kind is, and returns its parameters with their defaults. One that depends on the table is empty.
func About(name string) (about string, defaults map[string]string) {
	k, _ := find(name)
	defaults = map[string]string{}
	for _, p := range k.params {
		defaults[p.name] = ""
		if p.usual >= p.low {
			defaults[p.name] = fmt.Sprint(p.usual)
		}
	}
	return k.about, defaults
}

var notOfName = strings.NewReplacer("classifier", "", "regressor", "", "_", "", "-", "", " ", "")

// Name returns the kind that people mean by rf or RandomForestClassifier. Other words stay as they are.
func Name(word string) string {
	short := notOfName.Replace(strings.ToLower(word))
	for _, k := range kinds {
		if short == k.name || slices.Contains(strings.Fields(k.aliases), short) {
			return k.name
		}
	}
	return word
}

// KeepsRows reports whether rows that a kind has learnt from can be read from its file.
func KeepsRows(name string) bool {
	k, err := find(name)
	return err == nil && !k.lendable
}

// Format returns the oldest format of model files that can hold a kind, or 0 if there is no such kind.
func Format(name string) int {
	k, _ := find(name)
	return k.format
}

// ReadsWords reports whether a kind learns from Data.Words.
func ReadsWords(name string) bool {
	k, err := find(name)
	return err == nil && k.words
}

// tooLarge reports whether a model with so many numbers has more than it may have.
func (o Options) tooLarge(numbers int) bool { return o.Most > 0 && numbers > o.Most }

// Fit fits a model of that kind.
func Fit(ctx context.Context, kind string, d Data, o Options) (Classifier, error) {
	k, err := find(kind)
	if err != nil {
		return nil, err
	}
	o.Params, err = k.fill(o.Params)
	if err != nil {
		return nil, err
	}
	if !k.words {
		d.Words = nil
	}
	if err := d.check(); err != nil {
		return nil, err
	}
	if d.Numbers != nil {
		if d.scale, d.Numbers, err = scaleNumbers(d.Numbers); err != nil {
			return nil, err
		}
	}
	if o.Rows > 0 && !k.words {
		d = limitRows(d, o.Rows, rand.New(rand.NewPCG(o.Seed, 0)))
	}
	m := k.empty()
	if err := m.fit(ctx, d, o); err != nil {
		return nil, fmt.Errorf("fit %s: %w", kind, err)
	}
	return m, nil
}

// Load reads a model that was written as JSON. It may come from a stranger.
func Load(kind string, b []byte) (Classifier, error) {
	k, err := find(kind)
	if err != nil {
		return nil, err
	}
	m := k.empty()
	if err := json.Unmarshal(b, m); err != nil {
		return nil, fmt.Errorf("this is not a %s model: %w", kind, err)
	}
	if err := m.check(); err != nil {
		return nil, fmt.Errorf("this %s model is damaged: %w", kind, err)
	}
	return m, nil
}

func find(name string) (kind, error) {
	for _, k := range kinds {
		if k.name == name {
			return k, nil
		}
	}
	return kind{}, fmt.Errorf("there is no model of the kind %q; choose one of %s", name, strings.Join(Kinds(), ", "))
}

// fill adds the usual values to the given parameters.
func (k kind) fill(given map[string]float64) (map[string]float64, error) {
	all := map[string]float64{}
	names := make([]string, len(k.params))
	for i, p := range k.params {
		names[i] = p.name
		all[p.name] = p.usual
		if v, ok := given[p.name]; ok {
			if !(v >= p.low && v <= p.high) {
				return nil, fmt.Errorf("%s is %v; choose a number from %v to %v", p.name, v, p.low, p.high)
			}
			all[p.name] = v
		}
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if _, ok := all[name]; !ok {
			return nil, fmt.Errorf("%s has no parameter %q; it has %s", k.name, name, strings.Join(names, ", "))
		}
	}
	return all, nil
}

func (d Data) check() error {
	switch {
	case len(d.X) == 0:
		return errors.New("there are no rows to learn from")
	case d.Numbers != nil && (d.Y != nil || d.Labels != 0):
		return errors.New("a model learns labels or numbers, not both")
	}
	for i, row := range d.X {
		if len(row) != len(d.Choices) {
			return fmt.Errorf("row %d has %d values for %d columns", i, len(row), len(d.Choices))
		}
		if d.Numbers != nil && !(math.Abs(d.Numbers[i]) < 1e100) {
			return fmt.Errorf("row %d has the number %v to learn", i, d.Numbers[i])
		}
		for j, v := range row {
			if math.IsInf(v, 0) {
				return fmt.Errorf("row %d has an infinite value in column %d", i, j)
			}
		}
	}
	if d.Words != nil && len(d.Choices) == 0 {
		return checkSize([]int{0}, max(1, d.Labels)) // the words are enough
	}
	return checkSize(d.Choices, max(1, d.Labels))
}

func checkSize(choices []int, labels int) error {
	if labels < 1 || labels > maxLabels {
		return fmt.Errorf("it has %d labels; there can be 1 to %d", labels, maxLabels)
	}
	width := 0
	for _, n := range choices {
		if n < 0 || n > maxColumns {
			return fmt.Errorf("a column has %d categories; there can be at most %d", n, maxColumns)
		}
		width += max(n, 1)
	}
	if width == 0 || width > maxColumns {
		return fmt.Errorf("it has %d columns and categories; there can be 1 to %d", width, maxColumns)
	}
	return nil
}
