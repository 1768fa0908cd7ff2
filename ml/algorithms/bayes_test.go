package algorithms_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/ml/algorithms"
)

// messages returns short texts, of which a third is spam. Most of their words are typical.
func messages(rows int, seed uint64) algorithms.Data {
	random := rand.New(rand.NewPCG(seed, 0))
	typical := [2][]string{
		strings.Fields("lunch home meeting thanks see you later tomorrow the a to train call"),
		strings.Fields("free prize win cash now click offer urgent the a to you call"),
	}
	d := algorithms.Data{Labels: 2, X: make([][]float64, rows)}
	for i := range rows {
		spam := 0
		if i%3 == 0 {
			spam = 1
		}
		text := make([]string, 8)
		for j := range text {
			words := typical[spam]
			if random.IntN(5) == 0 {
				words = typical[1-spam]
			}
			text[j] = words[random.IntN(len(words))]
		}
		d.Y, d.Words = append(d.Y, spam), append(d.Words, text)
	}
	return d
}

func TestNaiveBayesClassifiesSpam(t *testing.T) {
	m, test := fit(t, "bayes", messages(600, 1)), messages(600, 2)
	if ham, spam := found(m, test, 0), found(m, test, 1); ham < 0.85 || spam < 0.75 {
		t.Errorf("it finds %.2f of the spam, and %.2f of the rest", spam, ham)
	}
}

func TestNaiveBayesSeparatesClassesOfLargeTable(t *testing.T) {
	d := algorithms.Data{Labels: 4, Categories: []int{0}}
	for i := range 20_000 {
		d.X = append(d.X, []float64{float64(i)})
		d.Y = append(d.Y, i/5000)
	}
	m := fit(t, "bayes", d)
	for class := range d.Labels {
		if recall := found(m, d, class); recall < 0.88 { // a class loses at most one of 35 bins; of ten, that is 0.4
			t.Errorf("class %d has a recall of %.2f", class, recall)
		}
	}
}
