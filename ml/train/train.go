// Package train fits models, measures them on rows that they have not seen, and saves them.
package train

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"runtime/debug"
	"slices"
	"strings"
	"weak"

	"gonum.org/v1/gonum/stat"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/algorithms"
	"caucus/ml/dataset"
	"caucus/ml/internal/parallel"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// Options say what to fit.
type Options struct {
	Kind       string             // one of Kinds, or its name in scikit-learn
	Seed       uint64             // the same seed and table give the same model
	Params     map[string]float64 // hyperparameters; absent ones have defaults
	Save       bool               // fail early with ErrTooLarge if the model would be too large to save
	MaxNumbers int                // fail early with ErrTooLarge if the fitted model would store more numbers than this; 0: no limit
	MinRows    int                // categories and words of fewer rows or persons count as missing; 0: all are learnt

	// Progress, if not nil, is called with the finished fraction, from 0 to 1. Kinds other than Auto report only 1.
	Progress func(part float64)
}

// ErrTooLarge means that a model exceeds Options.MaxNumbers, or the size limit of a model file.
var ErrTooLarge = algorithms.ErrTooLarge

// Kinds returns the kinds of model that New knows.
func Kinds() []string { return append(algorithms.Kinds(), Auto) }

// A Model is a model that this package has fitted or loaded.
type Model struct {
	card        ml.Card
	encoder     *ml.Encoder
	classifier  *withWords
	calibration Calibration
	within      *withinPeriod // replaces classifier and calibration for some rows; may be nil
	trained     []uint32      // fingerprints of the rows that it was fitted on, sorted
	minRows     int           // see Options.MinRows

	// The following fields are not saved in the model file.
	params    map[string]float64            // the hyperparameters, for refitting
	table     weak.Pointer[dataset.Dataset] // the training data
	order     *TimeOrder                    // of the training data; nil if its folds are random
	outOfFold outOfFold                     // the predictions behind the card's scores
	errorSD   float64                       // regression: the standard deviation of their absolute errors
	isSmall   bool                          // see ml.Properties
	facts     *ml.Facts                     // diagnostics with all columns suspected of target leakage; card.Facts has room for only a few
}

var _ ml.BuiltIn = (*Model)(nil)

// Card returns what the model predicts, and how well.
func (m *Model) Card() ml.Card { return m.card }

// WithExtremesOf implements ml.Trimmable.
func (m *Model) WithExtremesOf(table ml.Card) ml.Model {
	described := *m
	described.card = m.card.WithExtremesOf(table)
	return &described
}

// Properties implements ml.Declarer.
func (m *Model) Properties() ml.Properties {
	return ml.Properties{InProcess: true, Fast: true, Small: m.isSmall, PublicReasons: true, Lendable: !m.KeepsRows()}
}

// hasSmallTable reports whether the training table has few cells, once it is one-hot encoded. That bounds the work for
// one row: a knn may scan them all. At the limit, each kind takes under 20 µs with its defaults and three classes
// (BenchmarkSmallModels). A forest of thousands of trees can take a millisecond.
func (m *Model) hasSmallTable() bool {
	const maxCells = 100_000
	width := len(m.classifier.Vocabulary)
	for _, categories := range m.encoder.Sizes() {
		width += max(1, categories)
	}
	return m.card.Rows > 0 && m.card.Rows <= maxCells/max(1, width)
}

// Facts returns the model's diagnostics. Right after fitting, they may list more columns with target leakage than the model
// card does.
func (m *Model) Facts() *ml.Facts { return cmp.Or(m.facts, m.card.Facts) }

// With veryLarge rows or more, the model from cross-validation is kept. Refitting it with the held-out rows would add little.
const veryLarge = 500_000

// New fits a model. It measures and calibrates it on rows that it holds out, and then fits it again on all rows.
func New(ctx context.Context, t *dataset.Dataset, o Options) (*Model, error) {
	o.Kind = algorithms.Name(o.Kind)
	if err := o.check(); err != nil {
		return nil, err
	}
	m := &Model{params: o.Params, minRows: o.MinRows, table: weak.Make(t)}
	m.card = ml.Card{Kind: o.Kind, Target: t.Target, Labels: t.Labels, Columns: t.Columns, Number: t.NumberCard(), Rows: t.Len(), LeftOut: t.LeftOut}
	m.card.Spelling = t.Spelling
	m.card = trimmedCard(m.card, o.MinRows)
	m.card.Columns = pooled(m.card.Columns, o.MinRows)
	if err := checkPooled(m.card.Columns, o.MinRows); err != nil {
		return nil, err
	}
	m.encoder = ml.NewEncoder(m.card.Columns)
	data := encode(m.encoderFor(t), t, sampleOf(t.Len(), t.Len()))
	data.Keys = keysIfLarge(t)
	m.trained = fingerprints(data)
	data = m.pool(data)
	later := newTimeSplit(t, o.MinRows)
	importance := newPermutationTest(t, data)
	m.order = FindTimeOrder(ctx, t)
	m.card.ConsecutiveFolds = m.order != nil
	if o.Kind == Auto {
		m.within = m.newWithinPeriod(t, later)
	}
	if len(data.X) >= veryLarge {
		debug.FreeOSMemory() // the table is not needed any more
	}
	options := algorithms.Options{Seed: o.Seed, Params: o.Params, MaxNumbers: o.MaxNumbers}
	if o.Save {
		options.MaxNumbers = max(1, maxNumbers-len(m.trained))
	}
	var err error
	if o.Kind == Auto && data.Labels != 1 {
		options.Progress = o.Progress
		err = m.fitAuto(ctx, data, later, importance, options)
	} else {
		err = m.fitKind(ctx, data, later, importance, options)
	}
	if err != nil {
		return nil, err
	}
	m.facts = importance.result(ctx, m.card.Facts)
	importance.gaps.writeTo(m.card.Columns)
	m.isSmall = m.hasSmallTable()
	if o.Progress != nil {
		o.Progress(1)
	}
	return m, ctx.Err()
}

// trimmedCard trims the ranges of a card. The target keeps its unrounded median, which is the baseline's prediction.
func trimmedCard(exact ml.Card, minRows int) ml.Card {
	card := exact.Trimmed(minRows)
	if target := card.Number; target != nil && target.Min < target.Max {
		target.Typical = ml.Span{Low: target.Min, High: target.Max}.Clip(exact.Number.Typical)
	}
	return card
}

func (o Options) check() error {
	switch {
	case !slices.Contains(Kinds(), o.Kind):
		return fmt.Errorf("unknown model type %q; choose one of %s", o.Kind, strings.Join(Kinds(), ", "))
	case o.Kind == Auto && len(o.Params) > 0:
		return fmt.Errorf("auto has no parameters: leave out %s, or choose another model type", phrase.And(slices.Sorted(maps.Keys(o.Params)), 12))
	}
	return nil
}

// fitKind cross-validates and fits a single algorithm, such as a random forest. It uses the same folds as the Auto kind.
func (m *Model) fitKind(ctx context.Context, data algorithms.Data, later *timeSplit, importance *permutationTest, o algorithms.Options) (err error) {
	later.run(ctx, data, func(d algorithms.Data) (algorithms.Classifier, error) { return fitClassifier(ctx, m.card.Kind, d, o) })
	once, folds := len(data.X) >= veryLarge, foldsFor(data, m.order, o.Seed)
	m.outOfFold.rows = slices.Concat(folds...)
	m.card.Tested = countUnits(data, m.outOfFold.rows)
	truth := only(data, m.outOfFold.rows)
	for _, fold := range folds {
		train, test := without(data, fold), only(data, fold)
		if once {
			data = algorithms.Data{} // let the garbage collector free the data
		}
		predict := fitOrBaseline(ctx, train, func(ctx context.Context, d algorithms.Data) (algorithms.Classifier, error) {
			m.classifier, err = fitClassifier(ctx, m.card.Kind, d, o)
			return m.classifier, err
		})
		m.outOfFold.answers = append(m.outOfFold.answers, predict(test)...)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil:
			importance.try(m.classifier, test)
		case once || errors.Is(err, ErrTooLarge):
			return err
		}
	}
	m.measure(m.outOfFold.answers, truth, later, Calibrate)
	if !once {
		m.classifier = nil // free the last fold's model before fitting the final one
		m.classifier, err = fitClassifier(ctx, m.card.Kind, data, o)
	}
	return err
}

// uncalibrated is the calibration of a model that has no probabilities to calibrate.
var uncalibrated = Calibration{Even: 0.05, Power: 1}

type calibrator func(probabilities [][]float64, y []int) Calibration

// measure calibrates the model on its out-of-fold predictions, and writes their scores on the card.
func (m *Model) measure(answers [][]float64, truth algorithms.Data, later *timeSplit, calibrate calibrator) {
	m.calibration = uncalibrated
	for i := range truth.Numbers {
		answers[i][0] = m.card.Number.Clamp(answers[i][0])
	}
	errors := errorsOf(answers, truth)
	m.card.Later = later.result(errors, m.card.Number != nil, m.card.ConsecutiveFolds)
	switch {
	case len(answers) == 0:
	case m.card.Number != nil:
		m.card.Number.Measure(slices.Concat(answers...), errors)
		m.errorSD = stat.PopStdDev(errors, nil)
		m.card.Facts = newFacts(answers, truth, nil)
	case len(m.card.Labels) > 1:
		m.calibration = calibrate(answers, truth.Y)
		m.card.Accuracy, m.card.Balanced = score(answers, truth.Y)
		m.card.Facts = newFacts(answers, truth, m.card.Labels)
	}
}

func predictAll(ctx context.Context, c algorithms.Classifier, d algorithms.Data) ([][]float64, error) {
	p := make([][]float64, len(d.X))
	err := inParts(ctx, len(p), func(start, end int) {
		var words [][]string
		if d.Words != nil {
			words = d.Words[start:end]
		}
		copy(p[start:end], c.Predict(d.X[start:end], words))
	})
	return p, err
}

// encode turns rows of a table into numbers.
func encode(e *ml.Encoder, t *dataset.Dataset, rows []int) algorithms.Data {
	d := algorithms.Data{Y: table.Pick(t.Y, rows), Numbers: table.Pick(t.Numbers, rows), Labels: len(t.Labels), Categories: e.Sizes()}
	d.Units, d.IsEmbedding = table.Pick(t.Units, rows), ml.Card{Columns: t.Columns}.IsImageModel()
	d.Individuals = table.Pick(t.Individuals, rows)
	d.Dates = e.Dates()
	hasWords := slices.ContainsFunc(t.Columns, ml.Column.IsFreeText)
	d.X = make([][]float64, 0, len(rows))
	row := make(ml.Row, len(t.Columns)) // reused: allocating one per row would need a third more memory
	for _, i := range rows {
		t.CopyRow(row, i)
		x, words, _ := e.Encode(row) // a row of only missing values is still used for training
		d.X = append(d.X, x)
		if hasWords {
			d.Words = append(d.Words, words)
		}
	}
	return d
}

// DistinctRows returns the number of distinct training rows. It is 0 for a teammate's copy: see WithoutFingerprints.
func (m *Model) DistinctRows() int { return len(m.trained) }

// Predict predicts a label or a number for each row.
func (m *Model) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	out := make([]ml.Prediction, len(rows))
	err := inParts(ctx, len(rows), func(start, end int) { m.predict(rows[start:end], out[start:end]) })
	return out, err
}

// inParts splits n rows into chunks, and calls do for them in parallel.
func inParts(ctx context.Context, n int, do func(start, end int)) error {
	const part = 1000
	if n <= part {
		do(0, n)
		return ctx.Err()
	}
	parallel.For((n+part-1)/part, func(i int) {
		if ctx.Err() == nil {
			do(i*part, min((i+1)*part, n))
		}
	})
	return ctx.Err()
}

// predict writes the prediction for rows[i] to out[i]. It calls each classifier only once.
func (m *Model) predict(rows []ml.Row, out []ml.Prediction) {
	var within []int
	others := make([]int, 0, len(rows))
	for i, row := range rows {
		if m.within.contains(row) {
			within = append(within, i)
		} else {
			others = append(others, i)
		}
	}
	m.predictWith(m.classifier.Predict, m.calibration, rows, others, out)
	if within != nil {
		m.predictWith(m.within.parts.Predict, m.within.Calibration, rows, within, out)
	}
}

// predictWith is like predict for the rows with the given indexes.
func (m *Model) predictWith(predict func([][]float64, [][]string) [][]float64, c Calibration, rows []ml.Row, indexes []int, out []ml.Prediction) {
	xs := make([][]float64, 0, len(indexes))
	texts := make([][]string, 0, len(indexes))
	asked := make([]int, 0, len(indexes))
	for _, i := range indexes {
		x, words, problem := m.encoder.Encode(rows[i])
		if problem != "" {
			out[i].Abstain = problem
			continue
		}
		_, out[i].Trained = slices.BinarySearch(m.trained, rowmatch.Fingerprint(x, words))
		xs, texts, asked = append(xs, x), append(texts, words), append(asked, i)
	}
	if len(xs) == 0 {
		return
	}
	for k, p := range predict(xs, texts) {
		i := asked[k]
		if m.card.Number == nil {
			c.Apply(p, p)
		}
		if math.IsNaN(slices.Max(p)) {
			out[i].Abstain = "this model is damaged: retrain it"
			continue
		}
		if m.card.Number != nil {
			out[i].Number = m.card.Number.Clamp(p[0])
			continue
		}
		out[i].Probabilities = p
		out[i].Label = mostLikely(p)
	}
}

// fingerprints returns the hashes of d's rows, sorted and without duplicates.
func fingerprints(d algorithms.Data) []uint32 {
	all := make([]uint32, len(d.X))
	for i, x := range d.X {
		var words []string
		if d.Words != nil {
			words = d.Words[i]
		}
		all[i] = rowmatch.Fingerprint(x, words)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
