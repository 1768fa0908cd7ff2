package metric

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
)

// Significant is the Lead.Z from which a lead holds at 95% confidence.
const Significant = 2

// A Lead says how much better one model is than another, on the rows that both have predicted.
type Lead struct {
	Metric       Metric
	Score, Other float64
	Z            float64 // the lead in standard errors; negative if the other model is better, and 0 if undefined
}

// Compare returns the lead of a over b. It is a paired test, in which the rows of a case are one observation. The
// variance is that under the null hypothesis, as in McNemar's test, so a few rows cannot make a lead significant.
func (m Metric) Compare(t Targets, a, b Predictions) Lead {
	rows := commonRows(a, b)
	ofA, ofB := m.terms(t, a, rows), m.terms(t, b, rows)
	lead := Lead{Metric: m, Score: m.fromTerms(ofA), Other: m.fromTerms(ofB)}
	if ofA == nil || ofB == nil || lead.Score == lead.Other {
		return lead
	}
	sum, variance := 0.0, 0.0
	ofCase := map[int]float64{}
	for k, i := range rows {
		gain := ofA[k] - ofB[k]
		sum += gain
		if t.Cases[i] == 0 {
			variance += gain * gain
			continue
		}
		variance += gain * (2*ofCase[t.Cases[i]] + gain)
		ofCase[t.Cases[i]] += gain
	}
	if z := sum / math.Sqrt(variance); !math.IsNaN(z) && !math.IsInf(z, 0) {
		lead.Z = z
	}
	return lead
}

// Gain returns the difference of the scores, with the sign of Z.
func (l Lead) Gain() float64 {
	if l.Metric.IsError() {
		return l.Other - l.Score
	}
	return l.Score - l.Other
}

// Matters reports whether the difference is large enough to act on, and so shows in Format: 1% of the error, which
// in classification is the distance from a perfect score.
func (l Lead) Matters() bool {
	const share, lastDigit = 0.01, 0.001
	if l.Metric.IsError() {
		return math.Abs(l.Gain()) > share*max(l.Score, l.Other)
	}
	return math.Abs(l.Gain()) > max(lastDigit, share*(1-min(l.Score, l.Other)))
}

// OverBaseline returns a model's lead over the best constant prediction, by the metric that For chooses. In
// regression, that is the mean.
func OverBaseline(t Targets, p Predictions) Lead {
	constant := 0.0
	if t.IsNumber {
		constant = stat.Mean(t.Values, nil)
	} else if len(t.Values) > 0 {
		constant = mostCommon(t.Values)
	}
	baseline := Predictions{Values: slices.Repeat([]float64{constant}, len(t.Values))}
	baseline.Probabilities = slices.Repeat([][]float64{baseline.Values}, len(p.Probabilities))
	lead := For(t, p).Compare(t, p, baseline)
	if t.IsNumber && lead.Gain() > 0 {
		// Cases times R² is at most the squared z-score of the correlation with the targets. Unlike the paired test, it
		// does not lose its power to a few huge targets.
		ratio := lead.Score / lead.Other
		lead.Z = max(lead.Z, math.Sqrt(t.countCases(commonRows(p, p))*(1-ratio*ratio)))
	}
	return lead
}

func (t Targets) countCases(rows []int) (cases float64) {
	seen := map[int]bool{}
	for _, i := range rows {
		if !seen[t.Cases[i]] {
			cases++
		}
		seen[t.Cases[i]] = t.Cases[i] != 0
	}
	return cases
}

// IsSignificant reports whether the first model is better, at 95% confidence.
func (l Lead) IsSignificant() bool { return l.Z > Significant }

// mostCommon returns the lowest of the most common values. Unlike stat.Mode, it does not depend on a map's order.
func mostCommon(values []float64) (best float64) {
	counts := map[float64]int{}
	for _, value := range values {
		counts[value]++
	}
	best = values[0]
	for value, count := range counts {
		if count > counts[best] || count == counts[best] && value < best {
			best = value
		}
	}
	return best
}
