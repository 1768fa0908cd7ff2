package algorithms

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// bayes is naive Bayes over binned values and words. golearn's version is not used because it gives no probabilities, and
// exports a model only to a file, while a container may have no writable disk.
type bayes struct {
	Bins    bins                 `json:"bins"`
	Start   []float64            `json:"start"`   // per label: log prior plus the log likelihood of having none of the Words
	Columns [][][]float64        `json:"columns"` // log likelihoods, indexed by column, bin and label
	Words   map[string][]float64 `json:"words"`   // per word and label: the log odds that a row has the word; added if it does
}

const maxBayesWords = 5000

// bayesBins returns the number of bins for each feature. It grows with the table, or a bin would always mix the classes
// on both sides of a boundary.
func bayesBins(rows int) int { return min(max(10, int(math.Sqrt(float64(rows))/4)), 50) }

func (m *bayes) fit(ctx context.Context, d Data, o Options) error {
	if d.Numbers != nil {
		return errors.New("it supports only classification, not regression. Choose another model type, such as auto")
	}
	rows := countLabels(d)
	*m = bayes{newBins(d, bayesBins(len(d.X))), make([]float64, d.Labels), make([][][]float64, len(d.Categories)), map[string][]float64{}}
	for k, rare := range rareWeights(d, o.NoClassWeights) {
		m.Start[k] = math.Log(rare * (rows[k] + 1))
	}
	for j, codes := range m.Bins.columns(d.X) {
		m.Columns[j] = countBins(codes, d, len(m.Bins.Cuts[j])+1)
	}
	m.learnWords(d, rows)
	return ctx.Err()
}

// countBins returns log P(bin | label), indexed by bin and label.
func countBins(codes []uint8, d Data, bins int) [][]float64 {
	out := make([][]float64, bins)
	for b := range out {
		out[b] = slices.Repeat([]float64{1}, d.Labels) // Laplace smoothing: an unseen value is still possible
	}
	known := slices.Repeat([]float64{float64(bins)}, d.Labels)
	for i, b := range codes {
		if b != missing {
			out[b][d.Y[i]]++
			known[d.Y[i]]++
		}
	}
	for _, counts := range out {
		for k, n := range counts {
			counts[k] = round(math.Log(n / known[k]))
		}
	}
	return out
}

// learnWords learns from the most common words. rows is how many rows each label has.
func (m *bayes) learnWords(d Data, rows []float64) {
	counts := map[string]int{}
	for _, words := range d.Words {
		for _, w := range distinct(words) {
			counts[w]++
		}
	}
	common := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
	common = common[:min(len(common), maxBayesWords)]
	for _, w := range common {
		m.Words[w] = make([]float64, d.Labels)
	}
	for i, words := range d.Words {
		for _, w := range distinct(words) {
			if v, ok := m.Words[w]; ok {
				v[d.Y[i]]++
			}
		}
	}
	for _, w := range common {
		for k, n := range m.Words[w] {
			with, without := n+1, rows[k]-n+1
			m.Words[w][k] = round(math.Log(with / without))
			m.Start[k] += math.Log(without / (rows[k] + 2)) // the initial score assumes that the word is absent
		}
	}
}

func distinct(words []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(words)))
}

func (m *bayes) Size() (columns, labels int) { return len(m.Bins.Cuts), len(m.Start) }

func (m *bayes) Predict(x [][]float64, words [][]string) [][]float64 {
	out := make([][]float64, len(x))
	for i, row := range m.Bins.rows(x) {
		scores, terms := slices.Clone(m.Start), 1.0
		add := func(term []float64) {
			floats.Add(scores, term)
			terms++
		}
		for j, b := range row {
			if b != missing {
				add(m.Columns[j][b])
			}
		}
		if words != nil {
			for _, w := range distinct(words[i]) {
				if v, ok := m.Words[w]; ok {
					add(v)
				}
			}
		}
		floats.Scale(1/math.Sqrt(terms), scores) // damp the sum, which is overconfident: it treats features as independent
		out[i] = softmax(nil, scores)
	}
	return out
}

func (m *bayes) check() error {
	err := m.Bins.check(len(m.Start))
	if len(m.Bins.Cuts) == 0 {
		err = checkSize([]int{0}, len(m.Start)) // the model was fitted on free text only
	}
	if err != nil {
		return err
	}
	hasAllBins := func(scores [][]float64, cuts []float64) bool {
		return len(scores) == len(cuts)+1 && validVectors(len(m.Start), scores...)
	}
	if !slices.EqualFunc(m.Columns, m.Bins.Cuts, hasAllBins) || !validVectors(len(m.Start), m.Start) ||
		!validVectors(len(m.Start), slices.Collect(maps.Values(m.Words))...) {
		return errors.New("its scores are incomplete")
	}
	return nil
}
