package train

import (
	"math/rand/v2"
	"testing"

	"caucus/ml/algorithms"
)

// Only a word tells the class, and often wrongly, so there is little to learn.
func noisyTexts(rows int) algorithms.Data {
	random := rand.New(rand.NewPCG(1, 1))
	d := algorithms.Data{Labels: 2, Categories: []int{0}}
	for i := range rows {
		d.X = append(d.X, []float64{random.Float64()})
		d.Words = append(d.Words, []string{[]string{"ham", "spam"}[i%2]})
		d.Y = append(d.Y, (i+random.IntN(4)/3)%2)
	}
	return d
}

func TestOnlyLargeTablesStopEarly(t *testing.T) {
	for rows, want := range map[int]bool{forestRows: false, forestRows + 1: true} {
		d := noisyTexts(rows)
		for _, k := range newEnsembleSearch(d, newFolds(d, 0), algorithms.Options{}).candidates {
			if stops := k.options.Validation.X != nil; k.Kind == "boost" && stops != want {
				t.Errorf("%d rows: early stopping is %t", rows, stops)
			}
		}
	}
}

func TestARefitKeepsTheStoppingPoint(t *testing.T) {
	d := noisyTexts(1000)
	c := newEnsembleSearch(d, newFolds(d, 0), algorithms.Options{})
	c.folds = c.folds[:1]
	c.boostLonger()
	c.candidates = c.candidates[1:2] // only boost
	if _, err := c.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	stopped := c.candidates[0].Classifier
	m, err := c.fitAll(t.Context())
	if err != nil || m[0].Classifier == stopped {
		t.Fatalf("it was not refitted; error: %v", err)
	}
	if got, want := algorithms.Rounds(m[0].Classifier), algorithms.Rounds(stopped); got != want || got == 0 {
		t.Errorf("got %d rounds, want %d", got, want)
	}
}
