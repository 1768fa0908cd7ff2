package metrics

import (
	"math"

	"caucus/node/api"
)

// A contest judges somebody's probabilities as contests do: by AUC and log loss. For the AUC it counts them in
// narrow bins, and two in the same bin are a tie.
type contest struct {
	rows int
	loss float64
	bins [][]bin // for each label, the lowest probabilities first
}

// A bin counts the rows that have the label, and the others.
type bin struct{ with, without uint32 }

const (
	allBins   = 1 << 20 // for the joint answer, and as many for all members together
	mostBins  = 1 << 14 // for one label
	leastBins = 1 << 8  // with fewer, there is no AUC

	leastProbability = 1e-15 // else one sure mistake makes the log loss infinite
)

func newContest(labels, bins int) (c contest) {
	if labels > 1 && bins/labels >= leastBins {
		for range labels {
			c.bins = append(c.bins, make([]bin, min(bins/labels, mostBins)))
		}
	}
	return c
}

// add counts one row. right is an index in the probabilities, or behind them.
func (c *contest) add(right int, probabilities []float64) {
	given := leastProbability
	if right < len(probabilities) {
		given = max(given, probabilities[right])
	}
	c.rows++
	c.loss -= math.Log(given)
	for label, bins := range c.bins {
		b := &bins[int(spread(probabilities[label])*float64(len(bins)-1))]
		if label == right {
			b.with++
		} else {
			b.without++
		}
	}
}

// spread keeps the order of probabilities, and moves those near 0 and 1 apart: with a rare label, most are there.
func spread(p float64) float64 {
	if !(p > 0 && p < 1) {
		return float64(one(p >= 1))
	}
	odds := math.Log(p / (1 - p))
	return (1 + odds/(4+math.Abs(odds))) / 2
}

// addTo adds the scores that can be told. The AUC is the mean of each label against the rest.
func (c *contest) addTo(s *api.Score, designEffect float64) {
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

// aucRange returns where an AUC most likely is, if the two labels have so many rows. The variance is that of Hanley and
// McNeil. Wilson's interval for as many rows as give that variance stays below 1, and is not empty at 1.
func aucRange(auc, few, many float64) []float64 {
	rows := few * many / (1 + (few-1)*(1-auc)/(2-auc) + (many-1)*auc/(1+auc))
	low, high := wilson(auc, rows)
	return []float64{low, high}
}
