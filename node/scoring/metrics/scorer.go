package metrics

import (
	"math"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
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
	probabilities       probabilityScores
	pairs               map[*scorer]*pairedTest

	withoutRows, withoutLoss float64 // row count and total loss of the ensemble prediction without this member
}

func newScorer(name string, labels, bins int) *scorer {
	return &scorer{name: name, probabilities: newProbabilityScores(labels, bins), pairs: map[*scorer]*pairedTest{}}
}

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
	if actual.label >= 0 && probabilities != nil {
		p.probabilities.add(actual.label, probabilities)
	}
}

// mean returns the mean loss: the mean absolute error, or the error rate for labels.
func (p *scorer) mean() float64 { return p.loss / p.rows }

// A pairedTest compares the losses of two scorers on the rows that both have answered.
type pairedTest struct {
	rows, gains float64
	cases       caseSums // loss differences, summed per cluster of dependent rows
}

// compareLast adds the latest row's losses to the paired test of the two scorers. Both must have answered that row.
func (p *scorer) compareLast(other *scorer) {
	if p.pairs[other] == nil {
		p.pairs[other] = &pairedTest{}
	}
	d, gain := p.pairs[other], other.last-p.last
	d.rows++
	d.gains += gain
	d.cases.add(p.cases.id, gain)
}

// gain returns how much lower p's loss is than other's, on average.
func (p *scorer) gain(other *scorer) float64 { return p.pairs[other].gains / p.pairs[other].rows }

// lead returns by how many standard errors p is better than the other scorer, on the rows that both have answered. Related rows,
// such as one person's, count as one observation (cluster-robust errors). For labels, this is McNemar's test.
func (p *scorer) lead(other *scorer) float64 {
	d := p.pairs[other]
	if d == nil || d.cases.squares <= 0 {
		return 0
	}
	return d.gains / math.Sqrt(d.cases.squares)
}

func (b *Accumulator) score(p *scorer) api.Score {
	s := api.Score{Name: p.name, Counted: int(p.rows)}
	effect := p.designEffect()
	if len(b.classes) > 0 {
		s.Correct = int(p.rows - p.loss)
		p.probabilities.addTo(&s, effect)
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

// caseSums accumulates the sums for a cluster-robust variance. A case is a cluster of dependent rows: duplicates, or the
// rows of one person. The rows of a case must be added consecutively.
type caseSums struct {
	id        int     // id of the current case
	rows, sum float64 // row count and sum of values of the current case

	// The number of cases, and the totals of rows², rows·sum and sum² over all cases.
	cases, rowSquares, products, squares float64
}

func (c *caseSums) add(id int, x float64) {
	if c.cases == 0 || id != c.id {
		c.id, c.rows, c.sum = id, 0, 0
		c.cases++
	}
	c.rowSquares += 2*c.rows + 1
	c.products += (c.rows+1)*(c.sum+x) - c.rows*c.sum
	c.squares += x * (2*c.sum + x)
	c.rows++
	c.sum += x
}

// designEffect returns how many rows are worth one independent row, given that rows come in clusters, such as those of one
// person. It is the cluster-robust variance of the mean loss, divided by the ordinary variance. If that cannot be
// estimated, the rows of a cluster are treated as duplicates.
func (p *scorer) designEffect() float64 {
	c, mean := p.cases, p.mean()
	betweenRows := p.squares - p.rows*mean*mean
	switch {
	case c.cases == p.rows:
		return 1
	case c.cases < 2 || betweenRows <= 0:
		return c.rowSquares / p.rows
	}
	betweenCases := (c.squares - 2*mean*c.products + mean*mean*c.rowSquares) * c.cases / (c.cases - 1)
	return max(1, betweenCases/betweenRows)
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
