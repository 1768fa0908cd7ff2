package ml_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
)

// byRule returns a table whose answer comes from its columns a and b, and from luck. All are from -1 to 1.
func byRule(t *testing.T, rows int, rule func(a, b, luck float64) any) *dataset.Dataset {
	t.Helper()
	random, file := rand.New(rand.NewPCG(1, 1)), []byte("a,b,answer\n")
	for range rows {
		a, b := 2*random.Float64()-1, 2*random.Float64()-1
		file = fmt.Appendf(file, "%.4f,%.4f,%v\n", a, b, rule(a, b, 2*random.Float64()-1))
	}
	return read(t, string(file), dataset.Options{Label: "answer"})
}

func TestAutoChoosesLinearModelOnlyForLinearData(t *testing.T) {
	m := fitted(t, byRule(t, 200, func(a, b, _ float64) any { return 3*a - b }), train.Auto)
	if off := m.Card().Number.Error; m.MadeOf() != "one linear model" || off > 0.02 {
		t.Errorf("a line: %s is off by %.3f", m.MadeOf(), off)
	}
	m = fitted(t, byRule(t, 200, func(a, b, _ float64) any { return a*b > 0 }), train.Auto)
	if right := m.Card().Accuracy; strings.Contains(m.MadeOf(), "linear") || right < 0.9 {
		t.Errorf("a chessboard: %s has %.2f right", m.MadeOf(), right)
	}
}

// Each word is so rare that only bayes learns from it.
func TestAutoClassifiesTextWithRareWords(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	messages := func() *dataset.Dataset {
		file := "kind,message"
		for i := range 200 {
			file += "\n" + []string{"ham", "spam"}[i%2] + ",the"
			for range 8 {
				file += fmt.Sprintf(" %c%c%c", 'a'+i%2, 'a'+random.IntN(26), 'a'+random.IntN(26))
			}
		}
		return read(t, file, dataset.Options{Label: "kind"})
	}
	m, questions := fitted(t, messages(), train.Auto), messages()
	for i, a := range ask(t, m, rowsOf(questions)...) {
		if a.Label != questions.Y[i] {
			t.Fatalf("%s is wrong about %v", m.MadeOf(), questions.Row(i))
		}
	}
}

func TestAutoTrainsOnDegenerateTables(t *testing.T) {
	for _, c := range []struct{ name, as, rows string }{
		{"two rows", "", "1.5,x 2.5,y"},
		{"two numbers", dataset.Regression, "1.5,3 2.5,4"},
		{"one label", "", "1.5,x 2.5,x 0.5,x"},
		{"labels with one row", "", "1.5,x 2.5,x 0.5,x 0.7,x 4,y 9,z"},
		{"one other number", dataset.Regression, "1.5,0 2.5,0 0.5,0 4,0 7,0 9,5"},
		{"holes", "", "1.5,x ,x ,y ,y 2.5,y ,x"},
		{"huge values", "", "1e300,x -1e300,y 2,x 3,y 5,x"},
		{"tiny values", dataset.Regression, "1e-200,1e-30 3e-200,2e-30 2e-200,5e-30 7e-200,3e-30"},
	} {
		t.Run(c.name, func(t *testing.T) {
			table := read(t, "a,answer\n"+strings.ReplaceAll(c.rows, " ", "\n"), dataset.Options{Label: "answer", As: c.as})
			m := reloaded(t, fitted(t, table, train.Auto))
			unseen, err := train.CrossValPredict(t.Context(), table, m, nil)
			answers := unseen.Answers
			if err != nil || len(answers) != table.Len() {
				t.Fatalf("%d unseen answers: %v", len(answers), err)
			}
			for _, a := range append(answers, ask(t, m, table.Row(0))...) {
				if a.Abstain != "" || slices.ContainsFunc(append(a.Probabilities, a.Number), math.IsNaN) {
					t.Errorf("it answers %+v", a)
				}
			}
		})
	}
}

func TestAutoShowsProgress(t *testing.T) {
	var parts []float64
	_, err := train.New(t.Context(), dataset.Iris(), train.Options{Kind: train.Auto, Progress: func(p float64) { parts = append(parts, p) }})
	if err != nil || len(parts) < 10 || !slices.IsSorted(parts) || slices.Index(parts, 1) != len(parts)-1 {
		t.Errorf("got %v, %v", parts, err)
	}
}

func TestAutoHasNoParameters(t *testing.T) {
	_, err := train.New(t.Context(), dataset.Iris(), train.Options{Kind: train.Auto, Params: map[string]float64{"max_iter": 5}})
	if err == nil || !strings.Contains(err.Error(), "leave out max_iter") {
		t.Errorf("got %v", err)
	}
}

// foreign is a model that was not fitted here.
type foreign struct{ ml.Model }

// The best possible accuracy on new rows is 75 %. A forest scores far higher on its training rows.
func TestCrossValPredictIsOutOfFoldAndCalibrated(t *testing.T) {
	rule := func(a, _, luck float64) any { return a > luck }
	small, large := byRule(t, 300, rule), byRule(t, 25_000, rule)
	forest := fitted(t, small, "randforest")
	for name, c := range map[string]struct {
		table *dataset.Dataset
		model ml.Model
		rows  int
	}{
		"a forest":      {small, forest, 300},
		"auto":          {small, fitted(t, small, train.Auto), 300},
		"foreign":       {small, foreign{forest}, 300},
		"a large table": {large, fitted(t, large, "bayes"), 5000},
		"another table": {small, fitted(t, large, "bayes"), 300},
		"a larger one":  {large, fitted(t, small, "bayes"), 5000},
	} {
		unseen, err := train.CrossValPredict(t.Context(), c.table, c.model, nil)
		rows, answers := unseen.Rows, unseen.Answers
		if n := len(slices.Compact(slices.Sorted(slices.Values(rows)))); err != nil || n != c.rows {
			t.Fatalf("%s: %d rows, %v", name, n, err)
		}
		right, sure := 0.0, 0.0
		for k, a := range answers {
			sure += a.Probabilities[a.Label] / float64(c.rows)
			if a.Label == c.table.Y[rows[k]] {
				right += 1 / float64(c.rows)
			}
		}
		if right < 0.65 || right > 0.82 || math.Abs(sure-right) > 0.06 {
			t.Errorf("%s: %.2f are right, and it is %.2f sure", name, right, sure)
		}
	}
}

func TestCardAccuracyEqualsOutOfFoldAccuracy(t *testing.T) {
	table := byRule(t, 200, func(a, _, luck float64) any { return a > luck })
	for _, kind := range train.Kinds() {
		m := fitted(t, table, kind)
		unseen, err := train.CrossValPredict(t.Context(), table, m, nil)
		right := 0.0
		for k, a := range unseen.Answers {
			if a.Label == table.Y[unseen.Rows[k]] {
				right++
			}
		}
		if card := m.Card(); err != nil || card.Tested != 200 || math.Abs(card.Accuracy-right/200) > 1e-9 {
			t.Errorf("%s: the card has %v of %d rows, and the folds %v of 200: %v", kind, card.Accuracy, card.Tested, right, err)
		}
	}
}
