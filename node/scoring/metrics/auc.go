package metrics

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/node/api"
)

// probabilityScores accumulates AUC and log loss. For the AUC it keeps a fine histogram of the predicted probabilities; two
// in the same bin count as a tie.
type probabilityScores struct {
	rows int
	loss float64
	bins [][]bin // one histogram per label, lowest probabilities first
}

// A bin counts the rows in one range of a label's predicted probability: those that truly have the label, and the rest.
type bin struct{ with, without uint32 }

const (
	allBins = 1 << 20 // budget of histogram bins for each ensemble, and for all members together
	maxBins = 1 << 14 // limit per label
	minBins = 1 << 8  // with fewer bins per label, no AUC is computed

	minProbability = 1e-15 // clipping keeps the log loss finite after a confident mistake
)

func newProbabilityScores(labels, bins int) (c probabilityScores) {
	if labels > 1 && bins/labels >= minBins {
		for range labels {
			c.bins = append(c.bins, make([]bin, min(bins/labels, maxBins)))
		}
	}
	return c
}

// add counts one row. actual is the index of the true label, or len(probabilities) if no model knows that label.
func (c *probabilityScores) add(actual int, probabilities []float64) {
	given := minProbability
	if actual < len(probabilities) {
		given = max(given, probabilities[actual])
	}
	c.rows++
	c.loss -= math.Log(given)
	for label, bins := range c.bins {
		b := &bins[int(stretchTails(probabilities[label])*float64(len(bins)-1))]
		if label == actual {
			b.with++
		} else {
			b.without++
		}
	}
}

// stretchTails maps [0, 1] onto itself monotonically, with more resolution near 0 and 1, where a rare label's probabilities
// lie.
func stretchTails(p float64) float64 {
	if !(p > 0 && p < 1) {
		return float64(indicator(p >= 1))
	}
	odds := math.Log(p / (1 - p))
	return (1 + odds/(4+math.Abs(odds))) / 2
}

// addTo sets the AUC and log loss of s, where they are defined. The AUC is the one-vs-rest macro average.
func (c *probabilityScores) addTo(s *api.Score, designEffect float64) {
	sum, labels := 0.0, 0.0
	var with, without float64
	for _, bins := range c.bins {
		inOrder := 0.0
		with, without = 0, 0
		for _, b := range bins {
			inOrder += float64(b.with) * (without + float64(b.without)/2)
			with, without = with+float64(b.with), without+float64(b.without)
		}
		if pairs := with * without; pairs > 0 {
			sum, labels = sum+inOrder/pairs, labels+1
		}
	}
	if labels > 0 {
		s.AUC = new(sum / labels)
	}
	if labels == 2 && len(c.bins) == 2 {
		s.AUCRange = aucRange(*s.AUC, max(1, min(with, without)/designEffect), max(1, max(with, without)/designEffect))
	}
	if c.rows > 0 {
		s.LogLoss = new(c.loss / float64(c.rows))
	}
}

// A BinaryVote is one vote on a row whose true label is 0 or 1.
type BinaryVote struct {
	Label         int
	Case          int // equal for dependent rows, such as one person's; 0 for an independent row
	Probabilities []float64
}

// AUCRange returns the 95 % confidence interval of the votes' AUC, as on the leaderboard. It is nil without both labels.
func AUCRange(votes []BinaryVote) []float64 {
	p, cases, previous := newScorer("", 2, allBins), 0, 0
	for _, v := range slices.SortedStableFunc(slices.Values(votes), func(a, b BinaryVote) int { return a.Case - b.Case }) {
		if v.Case == 0 || v.Case != previous {
			cases++
		}
		p.add(truth{label: v.Label, caseID: cases}, floats.MaxIdx(v.Probabilities), 0, v.Probabilities)
		previous = v.Case
	}
	var s api.Score
	p.probabilities.addTo(&s, p.designEffect())
	return s.AUCRange
}

// aucRange returns the 95 % confidence interval of an AUC. few and many are the row counts of the two labels. It is a
// Wilson interval with the variance of Hanley and McNeil, so it never exceeds 1 and is not empty at an AUC of 1.
func aucRange(auc, few, many float64) []float64 {
	rows := few * many / (1 + (few-1)*(1-auc)/(2-auc) + (many-1)*auc/(1+auc))
	low, high := ml.Wilson(auc, rows)
	return []float64{low, high}
}
