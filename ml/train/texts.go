package train

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml/algorithms"
)

const maxVocabulary = 100

// withWords adds bag-of-words features to any kind of model: each word of Vocabulary becomes a column, which is 1 if the
// row's text contains the word.
type withWords struct {
	Vocabulary            []string `json:"vocabulary,omitempty"`
	algorithms.Classifier `json:"classifier"`
	indexOf               map[string]int
}

func newWithWords(c algorithms.Classifier, vocabulary []string) *withWords {
	m := &withWords{vocabulary, c, map[string]int{}}
	for i, w := range vocabulary {
		m.indexOf[w] = i
	}
	return m
}

// fitClassifier fits a model on d. It adds bag-of-words columns unless the kind handles text itself.
func fitClassifier(ctx context.Context, kind string, d algorithms.Data, o algorithms.Options) (*withWords, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if d.Labels == 1 {
		return newWithWords(constantModel{len(d.Categories)}, nil), nil
	}
	m := newWithWords(nil, nil)
	if d.Words != nil && !algorithms.SupportsText(kind) {
		m = newWithWords(nil, selectWords(splitAtMedian(d)))
	}
	d.X = m.extend(d.X, d.Words)
	o.Validation.X = m.extend(o.Validation.X, o.Validation.Words)
	d.Categories = append(slices.Clone(d.Categories), make([]int, len(m.Vocabulary))...)
	if len(d.Categories) == 0 && !algorithms.SupportsText(kind) {
		return nil, errors.New("no word in these texts separates the classes: add more rows")
	}
	var err error
	if m.Classifier, err = algorithms.Fit(ctx, kind, d, o); err != nil {
		return nil, err
	}
	return m, nil
}

// Size returns the numbers of columns and labels, not counting the bag-of-words columns.
func (m *withWords) Size() (columns, labels int) {
	columns, labels = m.Classifier.Size()
	return columns - len(m.Vocabulary), labels
}

func (m *withWords) Predict(x [][]float64, words [][]string) [][]float64 {
	return m.Classifier.Predict(m.extend(x, words), words)
}

func (m *withWords) extend(x [][]float64, words [][]string) [][]float64 {
	if len(m.Vocabulary) == 0 {
		return x
	}
	out := make([][]float64, len(x))
	for i, row := range x {
		out[i] = append(slices.Clone(row), make([]float64, len(m.Vocabulary))...)
		for _, w := range words[i] {
			if k, ok := m.indexOf[w]; ok {
				out[i][len(row)+k] = 1
			}
		}
	}
	return out
}

// selectWords returns the words that are much more common with some labels than with others,
// by the chi-squared test.
func selectWords(d algorithms.Data) []string {
	labels := make([]float64, d.Labels)
	rows := map[string][]float64{} // for each word, the number of rows per label that contain it
	for i, words := range d.Words {
		labels[d.Y[i]]++
		for _, w := range slices.Compact(slices.Sorted(slices.Values(words))) {
			if rows[w] == nil {
				rows[w] = make([]float64, d.Labels)
			}
			rows[w][d.Y[i]]++
		}
	}
	scores := map[string]float64{}
	for w, with := range rows {
		n, score := floats.Sum(with), 0.0
		for k, x := range with {
			if expected := n * labels[k] / float64(len(d.Y)); expected > 0 {
				score += (x - expected) * (x - expected) / expected
			}
		}
		if n >= 5 && score > 10 {
			scores[w] = score
		}
	}
	words := slices.SortedFunc(maps.Keys(scores), func(a, b string) int {
		return cmp.Or(cmp.Compare(scores[b], scores[a]), cmp.Compare(a, b))
	})
	return words[:min(len(words), maxVocabulary)]
}

// constantModel is the model of a table with a single label: it always predicts that label.
type constantModel struct {
	Columns int `json:"columns"`
}

func (a constantModel) Size() (columns, labels int) { return a.Columns, 1 }

func (a constantModel) Predict(x [][]float64, _ [][]string) [][]float64 {
	p := make([][]float64, len(x))
	for i := range p {
		p[i] = []float64{1}
	}
	return p
}

// splitAtMedian splits a regression target at its median into two labels, so that the chi-squared test applies.
func splitAtMedian(d algorithms.Data) algorithms.Data {
	if d.Numbers == nil {
		return d
	}
	sorted := slices.Sorted(slices.Values(d.Numbers))
	d.Y, d.Labels = make([]int, len(d.Numbers)), 2
	median, highest := sorted[len(sorted)/2], sorted[len(sorted)-1]
	for i, x := range d.Numbers {
		if x > median || x == highest { // if most reviews have five stars, none is above the median
			d.Y[i] = 1
		}
	}
	return d
}
