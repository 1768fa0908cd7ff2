package metrics

import (
	"math"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/ml/metric"
	"caucus/node/api"
)

// z is the half-width of a 95 % confidence interval, in standard errors.
const z = 1.96

// A scorer accumulates the losses for one line of the leaderboard: a member or an ensemble.
type scorer struct {
	name                string
	rows, loss, squares float64  // number of rows answered, sum of losses, sum of squared losses
	last                float64  // loss on the last row added
	center, spread      float64  // mean and total sum of squares of the true values, for R²
	cases               caseSums // losses summed per cluster of dependent rows, for designEffect
	logLoss, logRows    float64  // sum of the log losses, and the number of rows with probabilities

	hasLast           bool // it has predicted the latest row, as follows
	lastValue         float64
	lastProbabilities []float64
	kept              metric.Predictions // for the rows of Accumulator.targets

	withoutRows, withoutLoss float64 // row count and total loss of the ensemble prediction without this member
}

// minProbability keeps the log loss finite after a confident mistake.
const minProbability = 1e-15

// add counts one prediction. probabilities may be nil.
func (p *scorer) add(actual truth, label int, number float64, probabilities []float64) {
	p.last = actual.loss(label, number)
	p.rows++
	p.loss += p.last
	p.squares += p.last * p.last
	p.cases.add(actual.caseID, p.last)
	far := actual.number - p.center // Welford's algorithm, which is stable for large numbers that differ little
	p.center += far / p.rows
	p.spread += far * (actual.number - p.center)

	p.hasLast = true
	if actual.label < 0 {
		p.lastValue = number
		return
	}
	p.lastValue = float64(label)
	p.lastProbabilities = probabilities
	if probabilities != nil {
		given := minProbability
		if actual.label < len(probabilities) {
			given = max(given, probabilities[actual.label])
		}
		p.logRows++
		p.logLoss -= math.Log(given)
	}
}

// keepLast adds the latest row to p.kept, also if p has not predicted it.
func (p *scorer) keepLast() {
	if p.hasLast {
		p.kept.Add(p.lastValue, p.lastProbabilities)
	} else {
		p.kept.Add(math.NaN(), nil)
	}
}

// mean returns the mean loss: the mean absolute error, or the error rate for labels.
func (p *scorer) mean() float64 { return p.loss / p.rows }

// score returns the figures of one line. deciding is the metric that decides between the lines.
func (b *Accumulator) score(p *scorer, deciding metric.Metric) api.Score {
	s := b.figures(p, deciding)
	if value, ok := s.Of(deciding); ok {
		s.Intervals = map[metric.Metric][]float64{deciding: p.interval(deciding, b.targets, value)}
	}
	return s
}

// interval returns the 95 % confidence interval of one of p's scores, as far as package metric has one.
func (p *scorer) interval(m metric.Metric, targets metric.Targets, score float64) []float64 {
	kept := floats.Count(func(x float64) bool { return !math.IsNaN(x) }, p.kept.Values)
	return m.Interval(targets, p.kept, score, p.rows/float64(kept)/p.designEffect())
}

func (b *Accumulator) figures(p *scorer, deciding metric.Metric) api.Score {
	s := api.Score{Name: p.name, Counted: int(p.rows)}
	effect := p.designEffect()
	if len(b.classes) > 0 {
		s.Correct = int(p.rows - p.loss)
		b.addClassMetrics(&s, p, deciding)
		return withAccuracy(s, effect)
	}
	if p.rows == 0 {
		return s
	}
	mae := p.mean()
	margin := z * math.Sqrt(effect*max(0, p.squares/p.rows-mae*mae)/max(1, p.rows-1))
	s.Number = &api.NumberScore{Error: mae, Low: max(0, mae-margin), High: mae + margin, RMSE: math.Sqrt(p.squares / p.rows)}
	if p.spread > 0 {
		s.Number.R2 = 1 - p.squares/p.spread
	}
	return s
}

// addClassMetrics sets the AUC, the log loss and the balanced accuracy, where they apply.
func (b *Accumulator) addClassMetrics(s *api.Score, p *scorer, deciding metric.Metric) {
	if p.logRows > 0 {
		s.LogLoss = new(p.logLoss / p.logRows)
	}
	if auc := metric.AUC.Score(b.targets, p.kept); !math.IsNaN(auc) {
		s.AUC = &auc
	}
	if s.AUC != nil && len(b.classes) == 2 {
		s.AUCRange = p.interval(metric.AUC, b.targets, *s.AUC)
	}
	if deciding != metric.BalancedAccuracy {
		return
	}
	if balanced := deciding.Score(b.targets, p.kept); !math.IsNaN(balanced) {
		s.Balanced = &balanced
	}
}

// withAccuracy returns s with its accuracy and the 95 % confidence interval.
func withAccuracy(s api.Score, designEffect float64) api.Score {
	if s.Counted == 0 {
		s.High = 1
		return s
	}
	s.Accuracy = float64(s.Correct) / float64(s.Counted)
	s.Low, s.High = ml.Wilson(s.Accuracy, float64(s.Counted)/designEffect)
	return s
}

// BalancedAccuracy returns the mean recall of the classes that have rows in a confusion matrix.
func BalancedAccuracy(confusion [][]int) float64 {
	var recalls []float64
	for class, counts := range confusion {
		rows := 0
		for _, n := range counts {
			rows += n
		}
		if rows > 0 {
			recalls = append(recalls, float64(counts[class])/float64(rows))
		}
	}
	return floats.Sum(recalls) / float64(max(1, len(recalls)))
}
