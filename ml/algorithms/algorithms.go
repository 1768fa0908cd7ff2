// Package algorithms implements the built-in classifiers and regressors. They are trained on numeric and categorical features,
// which may have missing values. Column names and model files are handled by package train.
//
// To add an algorithm (a "kind"), implement the model interface in a new file and add an entry to kinds.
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

// Data is a training set. The target is in Y and Labels for classification, or in Numbers for regression.
type Data struct {
	X           [][]float64 // one slice for each row; NaN is a missing value
	Y           []int       // label index of each row; nil for regression
	Labels      int         // number of labels, two or more; 0 for regression
	Numbers     []float64   // target of each row; nil for classification
	Categories  []int       // number of categories of each column, coded 0, 1, 2, ...; 0 for a numeric column
	Words       [][]string  // for each row, the words of its free texts; nil if the table has none
	Units       []int32     // for cross-validation: rows with the same id share a fold; nil if rows are independent
	Keys        []uint64    // for cross-validation: a hash per row, the lowest are held out first; nil for a random split
	Dates       []int       // indexes of the columns that hold dates
	Individuals []int32     // rows with the same id count once towards MinRows; nil if each row counts
	MinRows     int         // limits that a model stores rest on so many rows; ml.MinRows at least
	IsEmbedding bool        // the rows are image embeddings; this package does not read the field

	scale *scale // set by Fit, which standardises Numbers
}

// A Classifier is a fitted model. It is safe for use by several goroutines at once.
// encoding/json writes it, and Load reads it.
type Classifier interface {
	// Predict returns the probability of each label for each row or, for regression, one number per row. words has the
	// words of each row's free text, or is nil. A category that was not in the training data counts as missing.
	Predict(x [][]float64, words [][]string) [][]float64
	// Size returns how many columns a row must have, and how many labels there are: 0 if the model
	// predicts numbers.
	Size() (columns, labels int)
}

// Options say how to fit. The zero value is good for most tables.
type Options struct {
	Seed           uint64             // the same seed and data give the same model, on any number of cores
	Params         map[string]float64 // hyperparameters by their scikit-learn names; missing ones get defaults
	MaxNumbers     int                // Fit fails early if the model would store more numbers than this; 0 is no limit
	NoClassWeights bool               // don't raise the probabilities of rare labels
	Rows           int                // train on a sample of about this many rows; 0 is all. Ignored if the kind SupportsText
	Validation     Data               // optional held-out rows; boosting stops early when their loss stops falling

	Progress func(part float64) // optional; boosting calls it with the fraction done, from 0 to below 1
}

// ErrTooLarge says that a model would not fit into a file.
var ErrTooLarge = errors.New("this model is too large to save: the limit is 100 MB, or 10 million numbers. " +
	"Train it on fewer rows, or choose boost, which is always small")

// model is the interface that each algorithm implements.
type model interface {
	Classifier
	// fit trains the model on validated data. o.Params has a value for each parameter of the kind.
	fit(ctx context.Context, d Data, o Options) error
	// check reports what is wrong with a model that came from a file. Afterwards, Predict must be safe.
	check() error
}

type kind struct {
	name     string
	about    string // short description for users
	aliases  string // other names, separated by spaces and normalised as in Name
	empty    func() model
	params   []param
	words    bool // the kind reads Data.Words; for other kinds, package train turns words into columns
	lendable bool // the model file contains no training rows, so other members may get a copy
}

type param struct {
	name                 string
	byDefault, low, high float64 // default and allowed range; the default is 0 if it depends on the data
	about                string  // what it does, for users
}

const (
	aboutDepth = "Maximum depth of a tree. Deep trees can overfit."
	aboutC     = "Inverse regularisation strength. Smaller values give a simpler model."
)

var kinds = []kind{
	{
		name: "knn", about: "k-nearest neighbours; stores its training rows, so it cannot be lent",
		aliases: "kneighbors", empty: func() model { return new(knn) },
		params: []param{{"n_neighbors", 5, 1, maxNeighbors, "Number of neighbours that vote. Small values are sensitive to noise."}},
	},
	{
		name: "randforest", about: "random forest",
		aliases: "rf forest randomforest", empty: func() model { return new(forest) }, lendable: true,
		params: []param{
			{"n_estimators", 100, 1, 10_000, "Number of trees. More trees reduce variance, and take longer."},
			{"min_samples_leaf", 0, 1, 1000, "Minimum number of training rows in a leaf. Larger values give simpler trees."},
			{"max_depth", 0, 1, 1000, aboutDepth},
		},
	},
	{
		name: "svm", about: "support vector machine",
		aliases: "svc svr", empty: func() model { return new(svm) }, lendable: true,
		params: []param{{"C", 1, 0.001, 1000, aboutC}},
	},
	{
		name: "tree", about: "decision tree",
		aliases: "dt cart decisiontree", empty: func() model { return new(cart) }, lendable: true,
		params: []param{{"max_depth", 8, 1, 100, aboutDepth}},
	},
	{
		name: "boost", about: "gradient boosting; often best on large tables",
		aliases: "gb gbm hgb boosting gradientboosting histgradientboosting",
		empty:   func() model { return new(boost) }, lendable: true,
		params: []param{
			{"max_iter", 100, 1, 10_000, "Maximum number of boosting iterations. Each adds a tree that corrects the earlier ones."},
			{"learning_rate", 0.1, 0.001, 1, "Shrinkage of each tree. Smaller values overfit less, and need more iterations."},
			{"max_leaf_nodes", 31, 2, 1000, "Maximum number of leaves per tree. More leaves fit finer patterns, and can overfit."},
		},
	},
	{
		name: "bayes", about: "naive Bayes; good for free text; classification only",
		aliases: "nb naivebayes gaussiannb multinomialnb",
		empty:   func() model { return new(bayes) }, words: true, lendable: true,
	},
	{
		name: "linear", about: "logistic or ridge regression; often best on small tables",
		aliases: "lr logreg logit logistic logisticregression linreg linearregression ridge",
		empty:   func() model { return new(linear) }, lendable: true,
		params: []param{
			{"C", 0, 0.0001, 10_000, aboutC},
			{"n_knots", 0, 0, 20, "Number of spline knots per feature. With 0, the model is linear."},
		},
	},
}

// Size limits for training data and model files.
const (
	maxColumns = 50_000 // counted after one-hot encoding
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

// A Param describes a hyperparameter to users.
type Param struct {
	Name    string
	Default string // empty if it depends on the data
	About   string
}

// About returns a kind's description and its parameters, sorted by name.
func About(name string) (about string, params []Param) {
	k, _ := find(name)
	for _, p := range k.params {
		described := Param{Name: p.name, About: p.about}
		if p.byDefault >= p.low {
			described.Default = fmt.Sprint(p.byDefault)
		}
		params = append(params, described)
	}
	slices.SortFunc(params, func(a, b Param) int { return strings.Compare(a.Name, b.Name) })
	return k.about, params
}

var notOfName = strings.NewReplacer("classifier", "", "regressor", "", "_", "", "-", "", " ", "")

// Name resolves an alias, such as rf or RandomForestClassifier, to its kind. An unknown word is returned unchanged.
func Name(word string) string {
	short := notOfName.Replace(strings.ToLower(word))
	for _, k := range kinds {
		if short == k.name || slices.Contains(strings.Fields(k.aliases), short) {
			return k.name
		}
	}
	return word
}

// KeepsRows reports whether a kind's model file contains its training rows.
func KeepsRows(name string) bool {
	k, err := find(name)
	return err == nil && !k.lendable
}

// SupportsText reports whether a kind learns from Data.Words.
func SupportsText(name string) bool {
	k, _ := find(name)
	return k.words
}

// tooLarge reports whether a model that stores this count of numbers exceeds the size limit.
func (o Options) tooLarge(numbers int) bool { return o.MaxNumbers > 0 && numbers > o.MaxNumbers }

// Fit validates d and the hyperparameters, and trains a model of the given kind.
func Fit(ctx context.Context, kind string, d Data, o Options) (Classifier, error) {
	k, err := find(kind)
	if err != nil {
		return nil, err
	}
	o.Params, err = k.withDefaults(o.Params)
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

// Load decodes and validates a model from JSON, which may be untrusted.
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
	return kind{}, fmt.Errorf("unknown model type %q; choose one of %s", name, strings.Join(Kinds(), ", "))
}

// withDefaults validates the given parameters and adds defaults for the missing ones.
func (k kind) withDefaults(given map[string]float64) (map[string]float64, error) {
	all := map[string]float64{}
	names := make([]string, len(k.params))
	for i, p := range k.params {
		names[i] = p.name
		all[p.name] = p.byDefault
		if v, ok := given[p.name]; ok {
			if !(v >= p.low && v <= p.high) {
				return nil, fmt.Errorf("%s is %v; it must be between %v and %v", p.name, v, p.low, p.high)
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
		return errors.New("there are no training rows")
	case d.Numbers != nil && (d.Y != nil || d.Labels != 0):
		return errors.New("the data has both class labels and regression targets")
	}
	for i, row := range d.X {
		if len(row) != len(d.Categories) {
			return fmt.Errorf("row %d has %d values for %d features", i, len(row), len(d.Categories))
		}
		if d.Numbers != nil && !(math.Abs(d.Numbers[i]) < 1e100) {
			return fmt.Errorf("the target %v is not a number between -1e100 and 1e100", d.Numbers[i])
		}
		for j, v := range row {
			if math.IsInf(v, 0) {
				return fmt.Errorf("row %d has an infinite value in column %d", i, j)
			}
		}
	}
	if d.Words != nil && len(d.Categories) == 0 {
		return checkSize([]int{0}, max(1, d.Labels)) // data with only free text needs no columns
	}
	return checkSize(d.Categories, max(1, d.Labels))
}

func checkSize(categories []int, labels int) error {
	if labels < 1 || labels > maxLabels {
		return fmt.Errorf("it has %d classes; 1 to %d are supported", labels, maxLabels)
	}
	width := 0
	for _, n := range categories {
		if n < 0 || n > maxColumns {
			return fmt.Errorf("a feature has %d categories; the limit is %d", n, maxColumns)
		}
		width += max(n, 1)
	}
	if width == 0 || width > maxColumns {
		return fmt.Errorf("it has %d features after one-hot encoding; 1 to %d are supported", width, maxColumns)
	}
	return nil
}
