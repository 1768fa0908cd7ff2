package ml_test

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

func TestModelAbstainsOnlyOnUnusableRows(t *testing.T) {
	m := fitted(t, read(t, passengers(200), dataset.Options{Label: "Survived"}), "knn")
	for _, test := range []struct {
		name            string
		class, sex, age ml.Value
		reason          string
	}{
		{"usual", ml.Number(1), ml.Text("female"), ml.Number(29), ""},
		{"one value is known", ml.Value{}, ml.Text("male"), ml.Value{}, ""},
		{"nothing is known", ml.Value{}, ml.Value{}, ml.Value{}, "no feature has a usable value"},
		{"numbers as texts", ml.Text("1"), ml.Text("Female "), ml.Text("29"), ""},
		{"a new word", ml.Number(1), ml.Text("unknown"), ml.Text("NA"), ""},
		{"somewhat older", ml.Number(1), ml.Text("male"), ml.Number(110), ""},
		{"a text for a number", ml.Number(1), ml.Text("male"), ml.Text("old"), "Age is text, but this model expects a number"},
		{"a number for a text", ml.Number(1), ml.Number(0), ml.Number(29), "Sex is a number, but this model expects a category"},
		{"another unit", ml.Number(1), ml.Text("male"), ml.Number(10_000), "Age 10000 is far outside the training data (22 to 68)"},
	} {
		got := ask(t, m, ml.Row{test.class, test.sex, test.age})[0]
		if !strings.HasPrefix(got.Abstain, test.reason) || got.Abstain != "" && test.reason == "" {
			t.Errorf("%s: it abstains with %q, want %q", test.name, got.Abstain, test.reason)
		}
	}
	if got := ask(t, m, ml.Row{})[0]; got.Abstain == "" {
		t.Error("it judges an empty row")
	}
}

// TestModelAbstainsOnValuesFarOutsideTrainingRange has prices, a few of which are much higher than all others.
func TestModelAbstainsOnValuesFarOutsideTrainingRange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	prices := func(rows int) *dataset.Dataset {
		file := "price,weight,label\n"
		for i := range rows {
			file += fmt.Sprintf("%.2f,%.2f,%d\n", math.Exp(2*random.NormFloat64()), random.NormFloat64(), i%2)
		}
		return read(t, file, dataset.Options{})
	}
	m := fitted(t, prices(100), "knn")
	abstains := func(rows []ml.Row) (n int) {
		for _, a := range ask(t, m, rows...) {
			if a.Abstain != "" {
				n++
			}
		}
		return n
	}
	rows := rowsOf(prices(1000))
	if n := abstains(rows); n > 10 {
		t.Errorf("it abstains on %d of 1000 usual rows", n)
	}
	for i, row := range rows {
		column := m.Card().Columns[i%2]
		x, _ := row[i%2].Number()
		row[i%2] = ml.Number(x + 10*column.Extent().Width()*float64(i/2%2*2-1))
	}
	if n := abstains(rows); n < 950 {
		t.Errorf("it abstains on only %d of 1000 rows with a value that is far away", n)
	}
}

// TestModelPredictsWithMostFeaturesMissing asks with one of four columns.
func TestModelPredictsWithMostFeaturesMissing(t *testing.T) {
	table := dataset.Iris()
	rows := rowsOf(table)
	for _, row := range rows {
		copy(row, make(ml.Row, 3)) // only petal_width is left
	}
	for kind, least := range map[string]int{"knn": 140, "svm": 80} {
		right := 0
		for i, a := range ask(t, fitted(t, table, kind), rows...) {
			if a.Label == table.Y[i] {
				right++
			}
		}
		if right < least {
			t.Errorf("%s: only %d of 150 are right, want at least %d", kind, right, least)
		}
	}
}

func TestInvalidInputValuesGetANote(t *testing.T) {
	card := fitted(t, read(t, passengers(100), dataset.Options{Label: "Survived"}), "knn").Card()
	for _, test := range []struct {
		column string
		value  ml.Value
		want   string
	}{
		{"sex", ml.Text("female"), ""},
		{"Sex", ml.Text("femal"), `unknown category "femal" for Sex: choose one of male, female`},
		{"Sex", ml.Text("x"), `unknown category "x" for Sex: choose one of male, female`},
		{"Sex", ml.Number(1), `unknown category "1" for Sex: choose one of male, female`},
		{"Agee", ml.Number(1), `unknown feature "Agee": did you mean Age?`},
		{"Age", ml.Text("old"), `Age must be a number, not "old"`},
		{"Age", ml.Number(1e6), "Age 1000000 is far outside the training range (23 to 67)"},
	} {
		got := card.UnknownColumnNote(test.column)
		if i := card.Find(test.column); i >= 0 {
			got = (&ml.Checker{Column: &card.Columns[i]}).Check(test.value)
		}
		if got != test.want {
			t.Errorf("%s=%s: got %q, want %q", test.column, test.value, got, test.want)
		}
	}
}

func TestReadTextsParsesWithEachColumnsFormat(t *testing.T) {
	card := ml.Card{Columns: []ml.Column{{Name: "pay", Form: table.Form{Comma: true}}, {Name: "size"}, {Name: "town", Text: true}, {Name: "old", Date: "2006-1-2"}}}
	asked := ml.Row{ml.Parse("2.155"), ml.Parse("2.155"), ml.Parse("2.155"), ml.Parse("2.1.2023")}
	if got := fmt.Sprint(card.ReadTexts([]ml.Row{{ml.Number(1), {}, {}, {}}, asked})); got != "[[1   ] [2155 2.155 2.155 2.1.2023]]" {
		t.Errorf("got %s", got)
	}
	if asked[0] != ml.Text("2.155") {
		t.Error("it changes the rows that were asked")
	}
}

// TestWideModelToleratesOneOutlierButNotMany asks with one strange value among 300, and with many.
func TestWideModelToleratesOneOutlierButNotMany(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	file := bytes.NewBufferString("label")
	for j := range 300 {
		fmt.Fprint(file, ",x", j)
	}
	for i := range 40 {
		fmt.Fprintf(file, "\n%c", 'a'+i%2)
		for range 300 {
			fmt.Fprintf(file, ",%.3f", random.NormFloat64()+float64(i%2))
		}
	}
	table := read(t, file.String(), dataset.Options{Label: "label"})
	m, row := fitted(t, table, "randforest"), table.Row(0)
	row[7] = ml.Number(1e6)
	if a := ask(t, m, row)[0]; a.Abstain != "" {
		t.Errorf("one strange value silences it: %s", a.Abstain)
	}
	for j := range 31 {
		row[j] = ml.Number(1e6)
	}
	if a := ask(t, m, row)[0]; a.Abstain == "" {
		t.Error("it judges a row with many strange values")
	}
}
