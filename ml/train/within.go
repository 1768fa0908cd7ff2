package train

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/algorithms"
	"caucus/ml/dataset"
)

// A withinPeriod is Auto's second ensemble, for rows that are no newer than its training data. Consecutive folds choose parts
// that extrapolate, but such a row has neighbours to learn from, as in random folds.
type withinPeriod struct {
	Column      string      `json:"column"` // see ml.Later
	Until       float64     `json:"until"`  // the end of the period, in days since 1970
	Calibration Calibration `json:"calibration"`

	parts  ensemble             // shares its fitted models with the first ensemble
	dateOf func(ml.Row) float64 // see ml.DateReader
}

// newWithinPeriod returns the ensemble before it is fitted, or nil if m needs none or could not tell a row's date.
func (m *Model) newWithinPeriod(t *dataset.Dataset, later *timeSplit) *withinPeriod {
	if m.order == nil || !m.order.FollowsDates || later.rows == nil {
		return nil
	}
	w := &withinPeriod{Column: later.card.Column, dateOf: ml.DateReader(m.card.Columns, later.card.Column)}
	if w.dateOf == nil {
		return nil
	}
	dates, _ := t.Dates()
	step := math.Exp2(math.Floor(math.Log2(later.card.Days / 20))) // under 1% of the period; Later.Until may be a week late
	w.Until = step * math.Ceil(ml.TrimmedMax(dates, t.Individuals, m.minRows)/step)
	return w
}

// fit weighs the candidates on random folds. It fits only those that first lacks.
func (w *withinPeriod) fit(ctx context.Context, d algorithms.Data, first ensemble, o algorithms.Options) error {
	c := newEnsembleSearch(d, newFolds(d, o.Seed), o)
	h, err := c.run(ctx)
	if err != nil {
		return err
	}
	w.Calibration = uncalibrated
	if d.Numbers == nil {
		w.Calibration = calibrateGently(h.answers, only(d, h.rows).Y)
	}
	c.fitted = first
	w.parts, err = c.fitAll(ctx)
	return err
}

// contains reports whether row has a date within the period, or before it. w may be nil.
func (w *withinPeriod) contains(row ml.Row) bool {
	return w != nil && w.dateOf != nil && w.dateOf(row) <= w.Until
}

// savedWithin is a withinPeriod in a model file. Its parts lack the fitted models that the first ensemble has.
type savedWithin struct {
	withinPeriod
	Parts json.RawMessage `json:"parts"`
}

func (w *withinPeriod) save(first ensemble) (_ *savedWithin, err error) {
	parts := slices.Clone(w.parts)
	for i, p := range parts {
		if first.modelOf(p.Kind) != nil {
			parts[i].withWords = nil
		}
	}
	saved := &savedWithin{withinPeriod: *w}
	saved.Parts, err = json.Marshal(parts)
	return saved, err
}

// load decodes and validates the ensemble from untrusted input. m is the rest of the model.
func (s *savedWithin) load(m *Model) (_ *withinPeriod, err error) {
	w := s.withinPeriod
	if w.parts, err = loadEnsemble(s.Parts, m.parts()); err != nil {
		return nil, err
	}
	if m.parts() == nil || !w.parts[0].fits(m.classifier.Size()) || !w.Calibration.IsValid() {
		return nil, errors.New("the model file is damaged: its two ensembles don't match")
	}
	w.dateOf = ml.DateReader(m.card.Columns, w.Column)
	return &w, nil
}
