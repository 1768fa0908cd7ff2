package ml_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/ml/train"
)

// sensorLog returns rows with six drifting readings, and a target that changes every 20 rows, whatever they are.
func sensorLog(rows int, first string, cell func(row int) string) string {
	var readings [6]float64
	return madeUp(first+",a,b,c,d,e,f,answer", rows, func(i int, r *rand.Rand) string {
		line := cell(i)
		for j := range readings {
			readings[j] += r.NormFloat64()
			line += fmt.Sprintf(",%.3f", readings[j])
		}
		return fmt.Sprintf("%s,%d", line, i/20%2)
	})
}

func counter(row int) string { return fmt.Sprint(row) }

func shuffledLines(file string) string {
	lines := slices.Collect(strings.Lines(file))
	rows := lines[1:]
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	return strings.Join(lines, "")
}

// inTurns deals the rows to some groups, and returns one group after the other. Each group keeps the order of the file.
func inTurns(file string, groups int) string {
	lines := slices.Collect(strings.Lines(file))
	dealt := make([]string, groups)
	for i, line := range lines[1:] {
		dealt[i%groups] += line
	}
	return lines[0] + strings.Join(dealt, "")
}

func TestAutoInterpolatesWithinThePeriod(t *testing.T) {
	sales := func(i int) float64 { return 3*float64(i) + 40*math.Sin(float64(i)/6) }
	data := read(t, madeUp("day,sales", 500, func(i int, _ *rand.Rand) string {
		return fmt.Sprintf("%s,%.2f", day(2*i), sales(2*i))
	}), dataset.Options{})
	errorOf := func(m *train.Model) (sum float64) {
		for i := 1; i < 1000; i += 2 {
			sum += math.Abs(ask(t, m, ml.Row{ml.Text(day(i))})[0].Number - sales(i))
		}
		return sum
	}
	m := reloaded(t, fitted(t, data, train.Auto))
	if !strings.HasPrefix(m.MadeOf(), "one linear model for later dates") {
		t.Errorf("it uses %s", m.MadeOf())
	}
	if auto, linear := errorOf(m), errorOf(fitted(t, data, "linear")); auto > linear/2 {
		t.Errorf("%s is off by %.0f, and a line by %.0f", m.MadeOf(), auto, linear)
	}
}

func TestAutoIsConfidentOnlyWithinThePeriod(t *testing.T) {
	data := read(t, sensorLog(500, "day", day), dataset.Options{})
	m := fitted(t, data, train.Auto)
	var rows []ml.Row
	for _, date := range []int{250, 600} {
		row := data.Row(250)
		row[0] = ml.Text(day(date))
		rows = append(rows, row)
	}
	answers := ask(t, m, rows...)
	if within, later := slices.Max(answers[0].Probabilities), slices.Max(answers[1].Probabilities); within < 0.9 || later > 0.8 {
		t.Errorf("its confidence is %.2f within the period, and %.2f after it", within, later)
	}
	if !reflect.DeepEqual(answers, ask(t, reloaded(t, m), rows...)) {
		t.Error("the saved model predicts otherwise")
	}
}

func TestRowsInTimeOrderGetAnHonestScore(t *testing.T) {
	pair := func(row int) string { return counter(row / 2) }
	for name, c := range map[string]struct {
		file    string
		options dataset.Options
	}{
		"in the order of the file": {file: sensorLog(500, "t", counter)},
		"in turns, with dates":     {file: inTurns(sensorLog(500, "day", day), 100)},
		"with the dates ignored":   {inTurns(sensorLog(500, "day", day), 10), dataset.Options{Ignore: []string{"day"}}},
		"with persons":             {sensorLog(500, "who", pair), dataset.Options{Person: "who"}},
		"one series for each site": {file: sensorLog(600, "plant", func(row int) string { return []string{"north", "south"}[row/300] })},
		"with most features ignored": {
			sensorLog(500, "t", counter), dataset.Options{Ignore: []string{"a", "b", "c", "d", "e"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.options.Label = "answer"
			card := reloaded(t, fitted(t, read(t, c.file, c.options), "knn")).Card().Redacted(0)
			if !card.ConsecutiveFolds || card.Accuracy > 0.65 { // random folds give over 0.8
				t.Errorf("consecutive folds: %t, accuracy %.2f", card.ConsecutiveFolds, card.Accuracy)
			}
		})
	}
}

func TestSortedTablesKeepRandomFolds(t *testing.T) {
	sorted := func(names string, line func(i int, noise float64) string) string {
		return madeUp(names, 500, func(i int, r *rand.Rand) string { return line(i, r.NormFloat64()) })
	}
	wave := func(i int) float64 { return 10 * math.Sin(float64(i)/15) }
	for name, file := range map[string]string{
		"by class":  sorted("a,answer", func(i int, e float64) string { return fmt.Sprintf("%.3f,c%d", float64(i/170)+e/3, i/170) }),
		"by target": sorted("a,answer", func(i int, e float64) string { return fmt.Sprintf("%.3f,%d.5", float64(i)+e, -i-1) }),
		"by a feature": sorted("dose,answer", func(i int, e float64) string {
			return fmt.Sprintf("%.2f,%.3f", float64(i)/7, wave(i)+e)
		}),
		"by birthday": sorted("born,answer", func(i int, e float64) string { return fmt.Sprintf("%s,%.3f", day(9*i-9000), wave(i)+e) }),
		"by site": sorted("town,height,answer", func(i int, e float64) string {
			return fmt.Sprintf("town%c,%.2f,%.3f", 'a'+i/25, wave(i/25*70)+e/9, wave(i/25*25)+e)
		}),
		"by site, and then by a feature": sorted("town,dose,answer", func(i int, e float64) string {
			return fmt.Sprintf("town%c,%.2f,%.3f", 'a'+i/250, float64(i%250)/7, wave(i)+e)
		}),
		"a factorial design": sorted("variety,field,answer", func(i int, e float64) string {
			return fmt.Sprintf("variety%c,field%c,%.3f", 'a'+i/25, 'a'+i%25, wave(i%25*70)+e)
		}),
		"a grid": sorted("wafer,voltage,answer", func(i int, e float64) string {
			return fmt.Sprintf("%d,%d.5,%.3f", i/5, i%5, float64(i%5*10)+e)
		}),
		"a shuffled series with dates": shuffledLines(sensorLog(500, "day", day)),
		"a shuffled series":            shuffledLines(sensorLog(500, "t", counter)),
	} {
		t.Run(name, func(t *testing.T) {
			if fitted(t, read(t, file, dataset.Options{Label: "answer"}), "linear").Card().ConsecutiveFolds {
				t.Error("it has consecutive folds")
			}
		})
	}
}

func TestConsecutiveFoldsFollowTheDatesAndKeepPersonsWhole(t *testing.T) {
	file := sensorLog(500, "day,who", func(row int) string { return fmt.Sprintf("%s,p%d", day(row), row/3) })
	data := read(t, inTurns(file, 10), dataset.Options{Label: "answer", Person: "who"})
	folds := train.FindTimeOrder(t.Context(), data).Folds()
	dates, _ := data.Dates()
	foldOf := map[int32]int{}
	for k, fold := range folds {
		if k > 0 && slices.Min(table.Pick(dates, fold)) < slices.Max(table.Pick(dates, folds[k-1])) {
			t.Errorf("fold %d begins before the previous one ends", k)
		}
		for _, person := range table.Pick(data.Persons, fold) {
			if other, ok := foldOf[person]; ok && other != k {
				t.Errorf("a person is in the folds %d and %d", other, k)
			}
			foldOf[person] = k
		}
	}
	if rows := len(slices.Concat(folds...)); len(folds) != 5 || rows != data.Len() {
		t.Errorf("%d folds have %d rows", len(folds), rows)
	}
}

func TestAllOutOfFoldPredictionsOfALargeSeriesAreHonest(t *testing.T) {
	var file strings.Builder
	file.WriteString("a,b,c,d,answer\n")
	r := rand.New(rand.NewPCG(1, 2))
	var readings [4]float64
	for i := range 31_000 {
		for j := range readings {
			readings[j] = 0.99*readings[j] + r.NormFloat64()
			fmt.Fprintf(&file, "%.3f,", readings[j])
		}
		fmt.Fprintln(&file, i/50%2 == 0)
	}
	data := read(t, file.String(), dataset.Options{})
	m := fitted(t, data, "knn")
	if !m.Card().ConsecutiveFolds {
		t.Fatal("its folds are random")
	}
	own, _ := train.CrossValPredict(t.Context(), data, m, nil)
	refitted, err := train.CrossValPredict(t.Context(), data, m, data.Row)
	if err != nil || !slices.Equal(own.Rows, refitted.Rows) {
		t.Fatalf("a refit tests other rows; error: %v", err)
	}
	var further []int
	for row := 0; row < data.Len(); row += 31 {
		further = append(further, row)
	}
	heldOut, err := train.HoldOut(t.Context(), data, m, further)
	must.NoError(t, err)
	var answers []ml.Prediction
	for _, row := range further {
		answers = append(answers, heldOut[row])
	}
	for name, o := range map[string]train.OutOfFold{"card": own, "refit": refitted, "further rows": {Rows: further, Answers: answers}} {
		right := 0
		for k, row := range o.Rows {
			if o.Answers[k].Label == data.Y[row] {
				right++
			}
		}
		if accuracy := float64(right) / float64(len(o.Rows)); accuracy > 0.6 {
			t.Errorf("%s: accuracy %.2f", name, accuracy)
		}
	}
}
