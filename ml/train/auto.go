package train

import (
	"context"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml/algorithms"
)

// Auto is the kind that fits several other kinds and averages their predictions, with weights chosen by cross-validation.
const Auto = "auto"

// A candidate is a model that may become part of the ensemble.
type candidate struct {
	part
	options algorithms.Options
	answers [][]float64  // calibrated out-of-fold predictions
	folds   []*withWords // for each fold, the model fitted without it; nil if that failed
}

const (
	manyLabels = 30     // with more labels, boosting and splines are too slow on any table
	forestRows = 50_000 // with more rows, a forest gets slow and large, and boosting is better anyway

	// Boosting on more than forestRows rows has time for two fits of refitRounds iterations, or for one of maxRounds.
	refitRounds = 100
	maxRounds   = 256
)

// candidates returns the models that suit a table of this size. Each starts with the ensemble weight that is best for most
// tables.
func candidates(d algorithms.Data, o algorithms.Options) (all []*candidate) {
	const (
		splineWidth = 80   // with more columns, the linear model cannot learn which spline knots matter
		boostWidth  = 2000 // limit on columns × labels, all of which boosting has to search
	)
	add := func(kind string, share float64, rows int, params map[string]float64) {
		options := algorithms.Options{Seed: o.Seed, Params: params, MaxNumbers: (o.MaxNumbers + 1) / 2, Rows: rows, NoClassWeights: true}
		all = append(all, &candidate{part: part{Kind: kind, Share: share}, options: options})
	}
	if d.IsEmbedding { // no boosting, and a fixed C: six times as fast on 2,000 photos, for two points less accuracy
		add("linear", 0.6, 0, map[string]float64{"n_knots": 0, "C": 0.05})
		add("randforest", 0.4, forestRows, map[string]float64{"n_estimators": 60, "min_samples_leaf": 2})
		return all
	}
	rows, columns, knots, trees := float64(len(d.X)), len(d.Categories), 0.0, 100.0
	if columns <= splineWidth && d.Labels <= manyLabels {
		knots = 3
	}
	if d.Numbers != nil { // a regression forest searches half of the columns at each split, so use fewer trees
		trees = max(20, min(20_000/float64(1+columns), trees))
	}
	add("linear", 0.6, 0, map[string]float64{"n_knots": knots})
	add("randforest", 0.25, forestRows, map[string]float64{"n_estimators": trees, "min_samples_leaf": max(2, min(rows, forestRows)/6000)})
	if d.Labels <= manyLabels && columns*max(1, d.Labels) <= boostWidth {
		add("boost", 0.15, 0, map[string]float64{"max_leaf_nodes": max(4, min(rows/50, 31))})
	}
	if d.Words != nil && d.Numbers == nil {
		add("bayes", 0.5, 0, nil)
	}
	return all
}

// An ensembleSearch finds the weights of the ensemble by cross-validation.
type ensembleSearch struct {
	data       algorithms.Data
	folds      [][]int
	candidates []*candidate
	fitted     ensemble           // models of all rows, which fitAll reuses; may be nil
	progress   func(part float64) // may be nil
	fits, done int                // planned and finished fits, for reporting progress
}

func newEnsembleSearch(d algorithms.Data, folds [][]int, o algorithms.Options) *ensembleSearch {
	c := &ensembleSearch{data: d, folds: folds, candidates: candidates(d, o), progress: o.Progress}
	if len(d.X) > forestRows && len(c.folds) == 1 {
		c.boostLonger()
	}
	c.fits = len(c.candidates) * len(c.folds)
	if len(d.X) < veryLarge {
		c.fits += len(c.candidates)
	}
	return c
}

// boostLonger spends the forest's time on more boosting iterations, with early stopping on the only fold.
func (c *ensembleSearch) boostLonger() {
	i := slices.IndexFunc(c.candidates, func(k *candidate) bool { return k.Kind == "boost" })
	if i < 0 {
		return
	}
	o := &c.candidates[i].options
	o.Validation = only(c.data, c.folds[0])
	o.Params["learning_rate"] = 0.15
	if len(c.data.X) < veryLarge { // a larger table has no refit whose time could be spent
		o.Params["max_iter"] = maxRounds
	}
	c.candidates = slices.DeleteFunc(c.candidates, func(k *candidate) bool { return k.Kind == "randforest" })
}

// fitAuto fits and evaluates the ensemble.
func (m *Model) fitAuto(ctx context.Context, d algorithms.Data, later *timeSplit, importance *permutationTest, o algorithms.Options) error {
	second := o
	if progress := o.Progress; progress != nil && m.within != nil {
		o.Progress = func(part float64) { progress(part / 2) }
		second.Progress = func(part float64) { progress((1 + part) / 2) }
	}
	c := newEnsembleSearch(d, foldsFor(d, m.order, o.Seed), o)
	h, err := c.run(ctx)
	if err != nil {
		return err
	}
	m.outOfFold, m.card.Tested = h, countUnits(d, h.rows)
	c.tryFolds(importance)
	mixed, err := c.fitAll(ctx)
	if err != nil {
		return err
	}
	later.run(ctx, d, func(d algorithms.Data) (algorithms.Classifier, error) { return c.refit(ctx, d) })
	m.measure(h.answers, only(d, h.rows), later, calibrateGently)
	m.classifier = newWithWords(mixed, nil)
	if m.within != nil {
		return m.within.fit(ctx, d, mixed, second)
	}
	return ctx.Err()
}

// run cross-validates all candidates and sets their weights. It returns the ensemble's out-of-fold predictions.
func (c *ensembleSearch) run(ctx context.Context) (outOfFold, error) {
	mixed := outOfFold{rows: slices.Concat(c.folds...)}
	truth := only(c.data, mixed.rows)
	for _, k := range c.candidates {
		fit := func(ctx context.Context, d algorithms.Data) (algorithms.Classifier, error) { return c.fit(ctx, k, d) }
		for _, fold := range c.folds {
			predict := fitOrBaseline(ctx, without(c.data, fold), fit)
			k.answers = append(k.answers, predict(only(c.data, fold))...)
			k.folds = append(k.folds, k.withWords)
		}
		if err := ctx.Err(); err != nil {
			return outOfFold{}, err
		}
		if k.Kind == "bayes" { // naive Bayes is badly calibrated
			k.Calibration = new(Calibrate(k.answers, truth.Y))
		} else if truth.Labels > 2 { // a forest is underconfident with many labels, and would get too little weight
			k.Calibration = new(calibrateGently(k.answers, truth.Y))
		}
		k.answers = k.calibrated(k.answers)
	}
	c.optimizeWeights(truth)
	for _, k := range c.candidates {
		mixed.answers = addShare(mixed.answers, k.Share, k.answers)
	}
	return mixed, nil
}

// tryFolds measures permutation importance on each fold, with the ensemble that was fitted without it. r collects the
// results.
func (c *ensembleSearch) tryFolds(r *permutationTest) {
	for i, fold := range c.folds {
		if m, err := c.takeFold(i); err == nil {
			r.try(m, only(c.data, fold))
		}
	}
}

// takeFold returns the ensemble that run has fitted without fold i, and forgets it to free its memory.
func (c *ensembleSearch) takeFold(i int) (m ensemble, err error) {
	for _, k := range c.candidates {
		if k.folds[i] == nil {
			err = fmt.Errorf("fitting %s on fold %d failed", k.Kind, i+1)
		}
		m = append(m, part{k.Kind, k.Share, k.Calibration, k.folds[i]})
		k.folds[i] = nil
	}
	return m, err
}

// fitterOf returns a fitter that fits nothing, and gives the result of takeFold.
func (c *ensembleSearch) fitterOf(fold int) fitter {
	return func(context.Context, algorithms.Data) (algorithms.Classifier, error) { return c.takeFold(fold) }
}

func (c *ensembleSearch) fit(ctx context.Context, k *candidate, d algorithms.Data) (_ *withWords, err error) {
	if c.progress != nil {
		k.options.Progress = func(part float64) { c.progress((float64(c.done) + part) / float64(c.fits)) }
		k.options.Progress(0)
	}
	k.withWords, err = fitClassifier(ctx, k.Kind, d, k.options)
	if err == nil && k.options.Validation.X != nil { // later fits train on these rows, so they reuse the stopping point
		k.options.Validation = algorithms.Data{}
		k.options.Params["max_iter"] = float64(algorithms.Rounds(k.Classifier))
	}
	c.done++
	return k.withWords, err
}

// optimizeWeights sets the weights that minimise the ensemble's squared error. With few rows, a ridge penalty keeps them near
// the starting weights from candidates. Candidates that end up with a tiny weight are dropped.
func (c *ensembleSearch) optimizeWeights(truth algorithms.Data) {
	const tiny = 0.03
	const penalty = 15 // moving a weight by 1 costs as much as the best candidate's error on this many rows
	c.normalize()
	var offs [][]float64
	off := make([]float64, len(truth.X)*max(1, truth.Labels)) // residuals of the ensemble
	lowest := math.Inf(1)
	for _, k := range c.candidates {
		e := residuals(k.answers, truth)
		floats.AddScaled(off, k.Share, e)
		offs, lowest = append(offs, e), min(lowest, floats.Dot(e, e))
	}
	cost := penalty*lowest/float64(len(truth.X)) + 1e-300
	moved, change := make([]float64, len(offs)), make([]float64, len(off))
	for range 20 {
		for a, to := range c.candidates {
			for b, from := range c.candidates[:a] { // move weight from b to a; the error is a parabola with its minimum at step
				floats.SubTo(change, offs[a], offs[b])
				step := -(floats.Dot(off, change) + cost*(moved[a]-moved[b])) / (floats.Dot(change, change) + 2*cost)
				step = max(-to.Share, min(step, from.Share))
				to.Share, from.Share = to.Share+step, from.Share-step
				moved[a], moved[b] = moved[a]+step, moved[b]-step
				floats.AddScaled(off, step, change)
			}
		}
	}
	c.candidates = slices.DeleteFunc(c.candidates, func(k *candidate) bool { return k.Share < tiny })
	c.normalize()
}

// normalize scales the candidates' weights to sum to 1.
func (c *ensembleSearch) normalize() {
	sum := 0.0
	for _, k := range c.candidates {
		sum += k.Share
	}
	for _, k := range c.candidates {
		k.Share /= sum
	}
}

// residuals returns the residual of each predicted probability or number, flattened row by row.
func residuals(answers [][]float64, truth algorithms.Data) []float64 {
	off := slices.Concat(answers...)
	for i, y := range truth.Y {
		off[i*truth.Labels+y]--
	}
	for i, x := range truth.Numbers {
		off[i] -= x
	}
	return off
}

// fitAll refits the candidates on all rows and returns the ensemble, without those that fail. It reuses a model from
// cross-validation if the held-out rows would add little for the time that a refit takes.
func (c *ensembleSearch) fitAll(ctx context.Context) (m ensemble, err error) {
	for _, k := range c.candidates {
		isCostly := len(c.data.X) >= veryLarge || k.options.Params["max_iter"] > refitRounds
		if model := c.fitted.modelOf(k.Kind); model != nil {
			k.withWords = model
		} else if !isCostly || k.withWords == nil {
			_, err = c.fit(ctx, k, c.data)
		}
	}
	c.candidates = slices.DeleteFunc(c.candidates, func(k *candidate) bool { return k.withWords == nil })
	if len(c.candidates) == 0 {
		return nil, err
	}
	c.normalize()
	for _, k := range c.candidates {
		m = append(m, k.part)
	}
	return m, ctx.Err()
}

// refit fits an ensemble with the same parts and weights on d.
func (c *ensembleSearch) refit(ctx context.Context, d algorithms.Data) (m ensemble, err error) {
	for _, k := range c.candidates {
		p, options := k.part, k.options
		options.Progress = nil
		if p.withWords, err = fitClassifier(ctx, k.Kind, d, options); err != nil {
			return nil, err
		}
		m = append(m, p)
	}
	return m, nil
}
