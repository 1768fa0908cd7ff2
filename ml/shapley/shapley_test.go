package shapley_test

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"

	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/shapley"
)

func rowOf(numbers ...float64) (row ml.Row) {
	for _, x := range numbers {
		row = append(row, ml.Number(x))
	}
	return row
}

type model func(x []float64) float64

func (m model) predict(rows ...ml.Row) (outputs [][]float64) {
	for _, row := range rows {
		x := make([]float64, len(row))
		for j, v := range row {
			x[j], _ = v.Number()
		}
		outputs = append(outputs, []float64{m(x)})
	}
	return outputs
}

func ExamplePlan() {
	price := model(func(x []float64) float64 { return 1000*x[0] + 5000*x[1] })
	plan := shapley.NewPlan(rowOf(120, 1), []ml.Row{rowOf(80, 1), rowOf(100, 2)})
	values, _ := plan.Values(price.predict(plan.Rows...))
	fmt.Println(values.Base, values.Contributions)
	// Output: [97500] [[30000] [-2500]]
}

func TestSampledValuesConvergeToExactShapleyValues(t *testing.T) {
	m := model(func(x []float64) float64 { return x[0]*x[1]*x[2] + max(x[1], x[3]) - 2*x[3] })
	row := rowOf(2, 1, -1, 3, 7)
	background := []ml.Row{rowOf(0, 1, 2, 0, 1), rowOf(1, -1, 0, 2, 2), rowOf(-1, 2, 1, 1, 3)}
	plan := shapley.NewPlan(row, slices.Repeat(background, 4000))
	values, _ := plan.Values(m.predict(plan.Rows...))
	exact := []float64{0.4444, -0.5556, -1.3889, -2.5, 0} // from ExactExplainer of shap 0.51
	for j, got := range values.Contributions {
		if want := exact[j]; math.Abs(got[0]-want) > 0.04 {
			t.Errorf("feature %d contributes %v, want %v", j, got[0], want)
		}
	}
}

func TestPermutationsWithoutAPredictionAreSkipped(t *testing.T) {
	plan := shapley.NewPlan(rowOf(10), []ml.Row{rowOf(1), rowOf(3), rowOf(8)})
	for name, c := range map[string]struct {
		outputs [][]float64
		want    string
	}{
		"one of three":      {[][]float64{{10}, {1}, {3}, nil}, "{[2] [[8]]} true"},
		"most":              {[][]float64{{10}, {1}, nil, nil}, "{[] []} false"},
		"the explained row": {[][]float64{nil, {1}, {3}, {8}}, "{[] []} false"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := fmt.Sprint(plan.Values(c.outputs)); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

var houses = shapley.Source{
	Card: ml.Card{Columns: []ml.Column{
		{Name: "remarks", Text: true},
		{Name: "gas", Text: true, Values: []string{"no", "yes"}},
		{Name: "bathrooms", Min: 1, Max: 5, Typical: 1},
		{Name: "sold", Date: "2006-01-02", Min: 0, Max: 20, Typical: 10},
	}},
	Centroids: &centroids.Set{Rows: []int{75, 25}, Means: [][]float64{{0.96, 0.04, 0.05, 0}, {0.96, 0.04, 0.05, 1}}},
}

func TestTheBackgroundFollowsTheCentroids(t *testing.T) {
	row := ml.Row{ml.Text("sunny"), ml.Text("No"), ml.Number(1), ml.Text("1970-01-05"), ml.Text("id7")}
	var features []shapley.Feature
	for j, c := range houses.Card.Columns {
		features = append(features, shapley.Feature{Index: j, Column: c})
	}
	background := houses.Background(row, features, 100)
	counts := map[string]int{}
	for _, v := range slices.Concat(background...) {
		counts[v.String()]++
	}
	want := map[string]int{"": 100, "No": 96, "yes": 4, "1": 80, "2": 20, "1970-01-01": 75, "1970-01-21": 25, "id7": 100}
	if !reflect.DeepEqual(counts, want) {
		t.Errorf("got %v, want %v", counts, want)
	}
	if !reflect.DeepEqual(background, houses.Background(row, features, 100)) {
		t.Error("a second background differs")
	}
}

func TestAlternativesAreOtherValuesThatOccur(t *testing.T) {
	for name, c := range map[string]struct {
		source      shapley.Source
		column      int
		given, want string
	}{
		"free text has none":        {houses, 0, "sunny", "[ ]"},
		"a rare category":           {houses, 1, "no", "[yes yes]"},
		"the median is the minimum": {houses, 2, "1", "[2 2]"},
		"from a card":               {shapley.Source{}, 2, "1", "[2 3]"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := fmt.Sprint(c.source.Alternatives(houses.Card.Columns[c.column], ml.Parse(c.given), 2)); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
