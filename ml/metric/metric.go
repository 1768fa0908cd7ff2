// Package metric scores predictions, and tests whether one model's score is better than another's. Every verdict on a
// model, a member or the ensemble comes from here.
package metric

import (
	"math"
	"slices"
	"strconv"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// A Metric is a way to score predictions. Its value is its name in JSON.
type Metric string

// The metrics. AUC is the one-vs-rest macro average, and BalancedAccuracy the mean recall, both over the classes that
// have rows. The AUC ignores those with very few: see averagedClasses.
const (
	AUC              Metric = "auc"
	BalancedAccuracy Metric = "balanced_accuracy"
	Accuracy         Metric = "accuracy"
	RMSE             Metric = "rmse"
	MAE              Metric = "mae"
)

var names = map[Metric]string{AUC: "AUC", BalancedAccuracy: "balanced accuracy", Accuracy: "accuracy", RMSE: "RMSE", MAE: "MAE"}

// Name returns what people call the metric, or "" if there is no such metric.
func (m Metric) Name() string { return names[m] }

// IsError reports whether the metric is one of regression, where lower is better.
func (m Metric) IsError() bool { return m == RMSE || m == MAE }

// Round returns a score with the three digits that are shown.
func (m Metric) Round(score float64) float64 {
	if m.IsError() {
		return ml.RoundSignificant(score, 3)
	}
	return math.Round(1000*score) / 1000
}

// Format returns a score as text.
func (m Metric) Format(score float64) string {
	score = m.Round(score)
	switch {
	case m.IsError():
		return ml.Thousands(ml.Round(score, score/9.999))
	case m == AUC:
		return strconv.FormatFloat(score, 'f', 3, 64)
	}
	return strconv.FormatFloat(100*score, 'f', 1, 64) + "%"
}

// Targets are the true targets of some rows.
type Targets struct {
	IsNumber bool
	Values   []float64 // the number, or the index of the class
	Cases    []int     // equal for dependent rows, such as one person's; 0 for an independent row
}

// Add appends a row.
func (t *Targets) Add(value float64, caseID int) {
	t.Values = append(t.Values, value)
	t.Cases = append(t.Cases, caseID)
}

// classRows counts some rows by class, up to the last class that they have.
func (t Targets) classRows(rows []int) (counts []float64) {
	for _, i := range rows {
		if !(t.Values[i] >= 0) { // no model knows it
			continue
		}
		class := int(t.Values[i])
		for len(counts) <= class {
			counts = append(counts, 0)
		}
		counts[class]++
	}
	return counts
}

// Predictions are one model's, for the rows of a Targets.
type Predictions struct {
	Values        []float64   // the number, or the index of the class; NaN if the model has not predicted the row
	Probabilities [][]float64 // by class and then by row; nil if the model gives only classes
}

// Add appends a row. probabilities is nil in regression, and for a row that is not predicted. A class without
// probabilities among others that have them counts as certain.
func (p *Predictions) Add(value float64, probabilities []float64) {
	if p.Probabilities == nil && len(probabilities) > 0 {
		p.Probabilities = make([][]float64, len(probabilities))
		for _, earlier := range p.Values {
			p.addCertain(earlier)
		}
	}
	p.Values = append(p.Values, value)
	if len(probabilities) == 0 {
		p.addCertain(value)
	}
	for class, probability := range probabilities {
		p.Probabilities[class] = append(p.Probabilities[class], probability)
	}
}

func (p *Predictions) addCertain(value float64) {
	for class := range p.Probabilities {
		probability := 0.0
		if value == float64(class) {
			probability = 1
		}
		p.Probabilities[class] = append(p.Probabilities[class], probability)
	}
}

// For returns the metric that decides between the given models. A rare class hardly shows in the accuracy, so that
// serves only where the rows have one class.
func For(t Targets, models ...Predictions) Metric {
	switch {
	case t.IsNumber:
		return RMSE
	case len(t.Values) == 0 || floats.Min(t.Values) == floats.Max(t.Values):
		return Accuracy
	case slices.ContainsFunc(models, func(p Predictions) bool { return p.Probabilities == nil }):
		return BalancedAccuracy
	}
	return AUC
}

// Score returns the model's score on the rows that it has predicted, or NaN if that is undefined.
func (m Metric) Score(t Targets, p Predictions) float64 {
	return m.fromTerms(m.terms(t, p, commonRows(p, p)))
}

func commonRows(a, b Predictions) []int {
	rows := make([]int, 0, len(a.Values))
	for i := range a.Values {
		if !math.IsNaN(a.Values[i]) && !math.IsNaN(b.Values[i]) {
			rows = append(rows, i)
		}
	}
	return rows
}

// terms returns what each of the rows adds to the score, with the sign that makes more better. For RMSE, they add up
// to its square. It returns nil if the score is undefined.
func (m Metric) terms(t Targets, p Predictions, rows []int) []float64 {
	if len(rows) == 0 {
		return nil
	}
	if m == AUC {
		return aucTerms(t, p, rows)
	}
	classRows := map[float64]float64{}
	for k := 0; k < len(rows) && m == BalancedAccuracy; k++ {
		classRows[t.Values[rows[k]]]++
	}
	terms, n := make([]float64, len(rows)), float64(len(rows))
	for k, i := range rows {
		switch residual := p.Values[i] - t.Values[i]; {
		case m == RMSE:
			terms[k] = -residual * residual / n
		case m == MAE:
			terms[k] = -math.Abs(residual) / n
		case residual != 0:
		case m == Accuracy:
			terms[k] = 1 / n
		default:
			terms[k] = 1 / (classRows[t.Values[i]] * float64(len(classRows)))
		}
	}
	return terms
}

func (m Metric) fromTerms(terms []float64) float64 {
	switch sum := floats.Sum(terms); {
	case terms == nil:
		return math.NaN()
	case m == RMSE:
		return math.Sqrt(math.Abs(sum))
	case m == MAE:
		return math.Abs(sum)
	default:
		return ml.RoundSignificant(min(max(sum, 0), 1), 12) // so that equal scores are equal, in any order of the rows
	}
}
