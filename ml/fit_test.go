package ml_test

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
)

func fitted(t *testing.T, table *dataset.Dataset, kind string) *train.Model {
	t.Helper()
	m, err := train.New(t.Context(), table, train.Options{Kind: kind, Seed: 1})
	if err != nil {
		t.Fatalf("%s: %v", kind, err)
	}
	return m
}

func ask(t *testing.T, m ml.Model, rows ...ml.Row) []ml.Prediction {
	t.Helper()
	answers, err := m.Predict(t.Context(), rows)
	must.NoError(t, err)
	return answers
}

func rowsOf(table *dataset.Dataset) []ml.Row {
	rows := make([]ml.Row, table.Len())
	for i := range rows {
		rows[i] = table.Row(i)
	}
	return rows
}

func TestEveryModelKindFitsIris(t *testing.T) {
	table := dataset.Iris()
	for _, kind := range train.Kinds() {
		m := fitted(t, table, kind)
		if c := m.Card(); c.Accuracy < 0.88 || c.Balanced < 0.88 || c.Rows != 150 || c.Kind != kind {
			t.Errorf("%s: its card is %+v", kind, c)
		}
		answers := ask(t, m, table.Row(0), ml.Row{ml.Number(5), {}, ml.Text("1.35"), ml.Number(0.25)})
		for _, a := range answers {
			if a.Label != 0 || a.Probabilities[0] < 0.6 {
				t.Errorf("%s: a setosa is %+v", kind, a)
			}
		}
		if !answers[0].Trained || answers[1].Trained {
			t.Errorf("%s: it mixes up which rows it was fitted on", kind)
		}
	}
}

func TestEveryModelKindClassifiesText(t *testing.T) {
	friends := strings.Fields("home mum lunch later bus sorry love")
	sellers := strings.Fields("free win prize cash urgent claim now")
	message := func(words []string, i int) string {
		return fmt.Sprintf("the %s and %d %s with %s", words[i%7], i, words[i/7%7], words[(i*3+2)%7])
	}
	file := "kind,message\n"
	for i := range 100 {
		file += fmt.Sprintf("ham,%s\nspam,%s\n", message(friends, i), message(sellers, i))
	}
	table := read(t, file, dataset.Options{Label: "kind"})
	for _, kind := range train.Kinds() {
		right := 0
		m := fitted(t, table, kind)
		for i := range 20 {
			answers := ask(t, m, ml.Row{ml.Text(message(friends, 1000+i))}, ml.Row{ml.Text(message(sellers, 1000+i))})
			right += 1 - answers[0].Label + answers[1].Label
		}
		if right < 36 {
			t.Errorf("%s: only %d of 40 messages are right", kind, right)
		}
	}
}

func TestTextRegressionWithMostlyConstantTarget(t *testing.T) {
	for _, usual := range []float64{1, 5} {
		file := "stars,review\n"
		for i := range 200 {
			stars, word := usual, "plain"
			if i%5 == 0 {
				stars, word = 3, "curious"
			}
			file += fmt.Sprintf("%v,this %s thing came after %d days in a box\n", stars, word, i)
		}
		m := fitted(t, read(t, file, dataset.Options{Label: "stars", As: dataset.Regression}), "linear")
		answers := ask(t, m, ml.Row{ml.Text("a plain thing")}, ml.Row{ml.Text("a curious thing")})
		if math.Abs(answers[0].Number-usual) > 0.5 || math.Abs(answers[1].Number-3) > 0.5 {
			t.Errorf("got %v and %v, want %v and 3", answers[0].Number, answers[1].Number, usual)
		}
	}
}

func TestIrisVariantsGetCanonicalNames(t *testing.T) {
	for _, test := range []struct{ header, labels string }{
		{"sepal length (cm),sepal width (cm),petal length (cm),petal width (cm),target", "0 1 2"},
		{"Id,SepalLengthCm,SepalWidthCm,PetalLengthCm,PetalWidthCm,Species", "Iris-setosa Iris-versicolor Iris-virginica"},
		{"sepal.length,sepal.width,petal.length,petal.width,variety", "Setosa Versicolor Virginica"},
		{"5.1,3.5,1.4,0.2,Iris-setosa", "Iris-setosa Iris-versicolor Iris-virginica"}, // no names
	} {
		file := test.header + "\n"
		for i := range 30 {
			if strings.HasPrefix(test.header, "Id") {
				file += fmt.Sprint(i+1, ",")
			}
			file += fmt.Sprintf("%d.1,3.%d,%d.4,0.%d,%s\n", i%4+4, i%7, i%5, i%3, strings.Fields(test.labels)[i%3])
		}
		table := read(t, file, dataset.Options{})
		got := fmt.Sprint(names(table.Columns), " ", table.Target, table.Labels)
		if want := "sepal_length sepal_width petal_length petal_width species[setosa versicolor virginica]"; got != want {
			t.Errorf("%s: got %s", test.header, got)
		}
	}
}

func TestSaveLoadKeepsPredictionsAndRejectsBadFiles(t *testing.T) {
	table := read(t, passengers(100), dataset.Options{Label: "Survived"})
	for _, kind := range train.Kinds() {
		m := fitted(t, table, kind)
		var file bytes.Buffer
		must.NoError(t, m.Save(&file))
		loaded, err := train.Load(bytes.NewReader(file.Bytes()))
		must.NoError(t, err)
		if !reflect.DeepEqual(loaded.Card(), m.Card().WithExtremesOf(ml.Card{})) { // no extreme is saved
			t.Errorf("%s: the card changed to %+v", kind, loaded.Card())
		}
		if !reflect.DeepEqual(ask(t, loaded, rowsOf(table)...), ask(t, m, rowsOf(table)...)) {
			t.Errorf("%s: the answers changed", kind)
		}
		if _, err := train.Load(bytes.NewReader(file.Bytes()[:file.Len()/2])); err == nil {
			t.Errorf("%s: half a file is a model", kind)
		}
	}
	for name, test := range map[string]struct{ file, want string }{
		"empty":           {"", "not a Caucus model"},
		"a table":         {"a,b\n1,2\n", "not a Caucus model"},
		"other JSON":      {compress(`{"a": 1}`), "not a Caucus model"},
		"a newer version": {compress(`{"format": "caucus model", "version": 99}`), "retrain it"},
		"no classifier":   {compress(`{"format": "caucus model", "version": 1, "card": {"kind": "knn"}}`), "knn model"},
		"a bomb":          {compress(`{"format": "`) + strings.Repeat(compress(strings.Repeat("a", 10<<20)), 15), "too large"},
	} {
		if _, err := train.Load(strings.NewReader(test.file)); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want an error with %q", name, err, test.want)
		}
	}
}

func TestFitFailsOnCancelledContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := train.New(ctx, dataset.Iris(), train.Options{Kind: "knn"}); err == nil {
		t.Error("it fits a model that nobody waits for")
	}
}

func BenchmarkPredict(b *testing.B) {
	table := dataset.Iris()
	rows := rowsOf(table)
	for len(rows) < 100_000 {
		rows = append(rows, rows...)
	}
	for _, kind := range train.Kinds() {
		m, err := train.New(b.Context(), table, train.Options{Kind: kind})
		must.NoError(b, err)
		for _, n := range []int{1, 5_000} {
			b.Run(fmt.Sprintf("%s/%d", kind, n), func(b *testing.B) {
				for b.Loop() {
					if _, err := m.Predict(b.Context(), rows[:n]); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64(n*b.N)/b.Elapsed().Seconds(), "rows/s")
			})
		}
	}
}

func TestScikitLearnNamesSelectModelKinds(t *testing.T) {
	for name, want := range map[string]string{
		"rf": "randforest", "RandomForestClassifier": "randforest", "random_forest": "randforest", "logreg": "linear",
		"LogisticRegression": "linear", "SVC": "svm", "KNeighborsRegressor": "knn", "GaussianNB": "bayes", "KNN": "knn",
	} {
		if m := fitted(t, dataset.Iris(), name); m.Card().Kind != want || m.KeepsRows() != (want == "knn") {
			t.Errorf("%s is %s, and that it keeps rows is %t", name, m.Card().Kind, m.KeepsRows())
		}
	}
}

func TestForestRespectsMaxDepth(t *testing.T) {
	crossed := read(t, madeUp("a,b,same", 200, func(_ int, r *rand.Rand) string {
		a, b := r.IntN(2), r.IntN(2)
		return fmt.Sprintf("%d,%d,%t", a, b, a == b)
	}), dataset.Options{})
	for depth, learns := range map[float64]bool{1: false, 2: true} {
		m, err := train.New(t.Context(), crossed, train.Options{Kind: "rf", Params: map[string]float64{"max_depth": depth}})
		must.NoError(t, err)
		if accuracy := m.Card().Accuracy; accuracy > 0.9 != learns {
			t.Errorf("with the depth %v, the accuracy is %v", depth, accuracy)
		}
	}
}
