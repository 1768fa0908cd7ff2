package upstream

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/node/model/upstream/naming"
)

// rule is a model without names, as from a file.
type rule struct {
	card  ml.Card
	label func(x []float64) int
}

func nameless(columns, labels int, label func(x []float64) int) rule {
	return rule{ml.Card{Columns: naming.Placeholders(columns), Labels: naming.Numbered("", 0, labels)}, label}
}

func (r rule) Card() ml.Card { return r.card }

func (r rule) Named(team ml.Card) ml.Model {
	if len(team.Columns) == len(r.card.Columns) {
		r.card = team
	}
	return r
}

func (r rule) Predict(_ context.Context, rows []ml.Row) (answers []ml.Prediction, _ error) {
	for _, row := range rows {
		x := make([]float64, len(row))
		for i, v := range row {
			x[i], _ = v.Number()
		}
		answers = append(answers, ml.Prediction{Label: r.label(x)})
	}
	return answers, nil
}

func above(a, b float64) int { return map[bool]int{true: 1}[a > b] }

func TestFeatureNamesAreAdoptedOnlyIfOrderFits(t *testing.T) {
	mate := func(name, header string, label func(x []float64) int) Teammate {
		csv := header + ",saves\n"
		for i := range 400 { // all columns have the same range
			x := []float64{float64(i*37%101) / 10, float64(i*59%103) / 10, float64(i*11%97) / 10}
			csv += fmt.Sprintf("%v,%v,%v,%d\n", x[0], x[1], x[2], label(x))
		}
		table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "saves"})
		must.NoError(t, err)
		m := rule{ml.Card{Target: "saves", Labels: table.Labels, Columns: table.Columns}, label}
		return Teammate{name, m.card, centroids.FromDataset(table, centroids.MinRows, m.card), m.Predict}
	}
	first, second := func(x []float64) int { return above(x[0], x[1]) }, func(x []float64) int { return above(x[1], x[0]) }
	ana, bo := mate("ana", "income,rent,age", first), mate("bo", "rent,income,age", second)
	cy := mate("cy", "income,rent,age", func(x []float64) int { return above(3*x[0], x[1]+10) })
	odd := mate("od", "income,rent,age", func(x []float64) int { return first(x) * (int(100*x[2]) % 3 % 2) })
	mute := Teammate{Name: "mu", Card: ana.Card}
	quiet := ana
	quiet.Groups = nil
	flowers := Teammate{Name: "di", Card: ml.Card{Target: "species", Labels: iris, Columns: dataset.Iris().Columns}}
	server := func(name string) ml.Nameless {
		app := serve(t, get(name, "%d"))
		m, _ := Open(t.Context(), app.URL, Options{})
		return m
	}

	for name, test := range map[string]struct {
		model ml.Nameless
		mates []Teammate
		took  string // empty: none
	}{
		"the same order":           {nameless(3, 2, first), []Teammate{ana}, "ana: income, rent, age"},
		"without groups":           {nameless(3, 2, first), []Teammate{quiet}, "ana: income, rent, age"},
		"another order":            {nameless(3, 2, second), []Teammate{ana}, ""},
		"that of the second":       {nameless(3, 2, second), []Teammate{ana, bo}, "bo: rent, income, age"},
		"two lesser ones swapped":  {nameless(3, 2, func(x []float64) int { return above(3*x[0], x[2]+10) }), []Teammate{cy}, ""},
		"a teammate who is unlike": {nameless(3, 2, first), []Teammate{odd}, "Warning: its predictions do not confirm"},
		"and one who is alike":     {nameless(3, 2, first), []Teammate{odd, ana}, "ana: income, rent, age"},
		"and one who refutes it":   {nameless(3, 2, second), []Teammate{mute, ana}, ""},
		"one more column":          {nameless(4, 2, first), []Teammate{ana}, ""},
		"flowers, often wrong":     {nameless(4, 3, func(x []float64) int { return min(classify(x[2]), 1) }), []Teammate{flowers}, "di: sepal_length"},
		"flowers in another order": {nameless(4, 3, func(x []float64) int { return classify(x[0]) }), []Teammate{flowers}, ""},
		"a server in disorder":     {server("feature1"), []Teammate{flowers}, ""},
	} {
		named, note := Adopt(t.Context(), test.model, test.mates)
		if (named != nil) != (test.took != "") || !strings.Contains(note, test.took) || !strings.Contains(note, "--feature-names") {
			t.Errorf("%s: named %v, and %s", name, named != nil, note)
		}
	}

	// A model that predicts the true Iris classes needs no warning.
	for _, model := range []ml.Nameless{nameless(4, 3, func(x []float64) int { return classify(x[2]) }), server("feature2")} {
		named, note := Adopt(t.Context(), model, []Teammate{flowers})
		if named == nil || named.Card().Columns[0].Name != "sepal_length" || note != "" {
			t.Errorf("%T: named %v, and %s", model, named != nil, note)
		}
	}
}
