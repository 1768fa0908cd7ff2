package ml_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
)

// salaries has 300 ordinary rows, of ages from 20 to 69 and salaries from 30,000 to 90,000. Each is another person's.
func salaries() string {
	return madeUp("patient_id,age,height,salary", 300, func(i int, r *rand.Rand) string {
		age := 20 + r.IntN(50)
		return fmt.Sprintf("P%d,%d,%.2f,%d", i, age, 150+40*r.Float64(), 10_000+1000*age+r.IntN(10_000))
	})
}

func TestPublishedRangesRestOnEnoughIndividuals(t *testing.T) {
	outliers := func(n int, id string, step int) (rows string) {
		for i := range n {
			rows += fmt.Sprintf("%s,%d,170,%d\n", strings.ReplaceAll(id, "#", fmt.Sprint(i)), 103+i*step, 1_234_567+i*step)
		}
		return rows
	}
	for name, c := range map[string]struct {
		rows, person string
		minRows      int
		isShown      bool
	}{
		"four rows":            {rows: outliers(4, "Q#", 1)},
		"five rows":            {rows: outliers(5, "Q#", 1), isShown: true},
		"19 of a stated 20":    {rows: outliers(19, "Q#", 1), minRows: 20},
		"20 of a stated 20":    {rows: outliers(20, "Q#", 1), minRows: 20, isShown: true},
		"copies of one row":    {rows: outliers(30, "Q#", 0)},
		"visits of one person": {rows: outliers(30, "Q", 1), person: "patient_id"},
	} {
		t.Run(name, func(t *testing.T) {
			table := read(t, salaries()+c.rows, dataset.Options{Label: "salary", Person: c.person})
			for _, card := range []ml.Card{{Columns: table.Columns, Number: table.NumberCard()}, fitted(t, table, "linear").Card()} {
				card = card.Redacted(c.minRows)
				age := card.Columns[card.Find("age")]
				if age.Max > 70 != c.isShown || card.Number.Max > 90_000 != c.isShown || age.Max < 60 {
					t.Errorf("the ranges end at %v and %v", age.Max, card.Number.Max)
				}
				if !card.Number.NonNegative {
					t.Error("the card does not say that no target is negative")
				}
			}
		})
	}
}

func TestNoCutOffDependsOnAnExtreme(t *testing.T) {
	answers := func(extreme int) (text string) {
		table := read(t, salaries()+fmt.Sprintf("Q,%d,170,%d000\n", extreme, extreme), dataset.Options{Label: "salary"})
		m := fitted(t, table, "linear")
		last := 0.0
		for age := 0.0; age < 1000; age++ {
			p := ask(t, m, ml.Row{ml.Number(age), ml.Number(170)})[0]
			text += fmt.Sprintln(p.Abstain, p.Number == last)
			last = p.Number
		}
		return text
	}
	if answers(100) != answers(130) {
		t.Error("the model stops or abstains at a value that depends on one row")
	}
}

func TestColumnWithEmptyRangeIsUnbounded(t *testing.T) {
	table := read(t, madeUp("age,claims,cost", 200, func(i int, r *rand.Rand) string {
		return fmt.Sprintf("%d,%d,%d", 20+r.IntN(50), max(0, i-196)*1234, r.IntN(100)-i/199*500)
	}), dataset.Options{Label: "cost"})
	m := reloaded(t, fitted(t, table, "linear"))
	card := m.Card().Redacted(0)
	if claims := card.Columns[1]; claims.HasRange() || claims.IsBounded() || claims.IsUntyped() {
		t.Errorf("three rows have claims, and the card says %+v", claims)
	}
	if p := ask(t, m, ml.Row{ml.Number(40), ml.Number(1e6)})[0]; p.Abstain != "" {
		t.Errorf("it abstains: %s", p.Abstain)
	}
	if card.Number.Min < 0 || card.Number.Clamp(-1) != -1 {
		t.Errorf("one target is negative, and the card says %+v", card.Number)
	}
}

func TestModelFileWithoutItsTableHasNoStricterRange(t *testing.T) {
	table := read(t, salaries(), dataset.Options{Label: "salary"})
	m := reloaded(t, fitted(t, table, "tree"))
	if card := m.Card().Redacted(5); !card.Columns[0].HasRange() {
		t.Errorf("the range is lost: %+v", card.Columns[0])
	}
	if card := m.Card().Redacted(20); card.Columns[0].HasRange() || card.Number.Max != 0 {
		t.Errorf("ranges of 5 rows are published for 20: %+v", card)
	}
	completed := m.WithExtremesOf(ml.Card{Columns: table.Columns, Number: table.NumberCard()})
	if age := completed.Card().Redacted(20).Columns[0]; age.Support != 20 || !age.HasRange() {
		t.Errorf("with its table: %+v", age)
	}
}

func TestStatedMinimumPoolsRareCategoriesAndWords(t *testing.T) {
	table := read(t, madeUp("doctor,notes,ill", 200, func(i int, r *rand.Rand) string {
		doctor, word := []string{"Adams", "Brown"}[i%2], []string{"cough", "rest"}[i%2]
		if i%2 == 0 && i < 30 {
			doctor, word = "Zyxwell", "porphyria"
		}
		return fmt.Sprintf("%s,seen on day %d and told of %s,%s", doctor, i, word, []string{"yes", "no"}[i%2])
	}), dataset.Options{Label: "ill"})
	for _, kind := range []string{"bayes", "linear", train.Auto} {
		for _, minRows := range []int{0, 20} {
			m, err := train.New(t.Context(), table, train.Options{Kind: kind, MinRows: minRows})
			must.NoError(t, err)
			var file bytes.Buffer
			must.NoError(t, m.SaveCopy(&file))
			z, _ := gzip.NewReader(&file)
			content, _ := io.ReadAll(z)
			isPooled := minRows > 0
			if bytes.Contains(content, []byte("Zyxwell")) == isPooled || isPooled && bytes.Contains(content, []byte("porphyria")) {
				t.Errorf("%s with %d: %.600s", kind, minRows, content)
			}
			if reloaded(t, m).RestsOn(20) != isPooled || m.RestsOn(21) {
				t.Errorf("%s with %d: it is wrong about its minimum", kind, minRows)
			}
			if p := ask(t, m, ml.Row{ml.Text("Zyxwell"), ml.Text("cough")})[0]; p.Abstain != "" || table.Labels[p.Label] != "yes" {
				t.Errorf("%s with %d: %+v", kind, minRows, p)
			}
		}
	}
}

func TestSmallTableLearnsItsCategoriesByDefault(t *testing.T) {
	table := read(t, madeUp("sky,play", 14, func(i int, _ *rand.Rand) string {
		return []string{"sun,yes", "rain,no", "fog,no", "cloud,yes"}[i%4]
	}), dataset.Options{})
	if p := ask(t, fitted(t, table, "bayes"), ml.Row{ml.Text("fog")})[0]; p.Abstain != "" || table.Labels[p.Label] != "no" {
		t.Errorf("got %+v", p)
	}
	if _, err := train.New(t.Context(), table, train.Options{Kind: "bayes", MinRows: 20}); err == nil {
		t.Error("a model without any feature was trained")
	}
}
