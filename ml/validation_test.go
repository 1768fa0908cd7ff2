package ml_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
)

// madeUp returns a generated file with a header and the given number of rows.
func madeUp(names string, lines int, line func(i int, r *rand.Rand) string) string {
	file, r := names+"\n", rand.New(rand.NewPCG(1, 2))
	for i := range lines {
		file += line(i, r) + "\n"
	}
	return file
}

func hasNote(table *dataset.Dataset, part string) bool {
	return strings.Contains(strings.Join(append(table.Notes, table.Hints...), "\n"), part)
}

// visits has 40 persons with 6 similar rows each. Their state has nothing to do with their values.
func visits(column string, name func(person, visit int) string) string {
	return madeUp(column+",pitch,tremor,noise,state", 240, func(i int, r *rand.Rand) string {
		own := rand.New(rand.NewPCG(uint64(i/6), 0))
		value := func() float64 { return 100*own.Float64() + r.Float64() }
		return fmt.Sprintf("%s,%.2f,%.2f,%.2f,%d", name(i/6, i%6), value(), value(), value(), own.IntN(2))
	})
}

func code(person, _ int) string { return fmt.Sprint("K", person) }

func TestDuplicatesAndRowsOfOnePersonShareAFold(t *testing.T) {
	copies := madeUp("id,age,pulse,sugar,ill", 240, func(i int, _ *rand.Rand) string {
		r := rand.New(rand.NewPCG(uint64(i%60), 0))
		return fmt.Sprintf("%d,%d,%d,%.1f,%d", i, 20+r.IntN(60), 50+r.IntN(50), 3+5*r.Float64(), r.IntN(2))
	})
	for note, c := range map[string]struct {
		file string
		drop []string
	}{
		"180 of 240 rows are duplicates": {file: copies},
		"patient seems to identify 40":   {file: visits("patient", code)},
		"for a new Proband":              {file: visits("Proband", code)},
		"subject# seems to identify 40":  {file: visits("subject#", func(p, _ int) string { return fmt.Sprint(p) })},
		"for a new tree":                 {file: visits("tree", func(p, _ int) string { return fmt.Sprint(101 + p) })},
		"name seems to identify 40":      {file: visits("name", func(p, v int) string { return fmt.Sprint("voice_S", p, "_", v) })},
		"user_id seems to identify 40":   {visits("user_id", code), []string{"user_id"}},
	} {
		table := read(t, c.file, dataset.Options{Drop: c.drop})
		if !hasNote(table, note) {
			t.Errorf("no note %q: %q", note, table.Notes)
		}
		for _, kind := range []string{train.Auto, "knn"} {
			m := fitted(t, table, kind)
			if card := m.Card(); card.Accuracy > 0.75 || card.Tested > 60 {
				t.Errorf("%s: %s promises %.2f from %d rows, where it can only guess", note, kind, card.Accuracy, card.Tested)
			}
			unseen, err := train.CrossValPredict(t.Context(), table, m, nil)
			rows, answers := unseen.Rows, unseen.Answers
			right := 0
			for k, row := range rows {
				if answers[k].Label == table.Y[row] {
					right++
				}
			}
			if err != nil || len(rows) != 240 || right > 180 {
				t.Errorf("%s: %s is right in %d of %d unseen rows: %v", note, kind, right, len(rows), err)
			}
		}
	}
}

func TestDuplicateRowsDoNotMakeAgeAPersonID(t *testing.T) {
	table := read(t, madeUp("age,pulse,sugar,ill", 96, func(i int, _ *rand.Rand) string {
		r := rand.New(rand.NewPCG(uint64(i%24), 0))
		return fmt.Sprintf("%d,%d,%.1f,%d", 20+i%24*2, 50+r.IntN(50), 3+5*r.Float64(), r.IntN(2))
	}), dataset.Options{})
	if !hasNote(table, "72 of 96 rows are duplicates") || hasNote(table, "for a new") {
		t.Errorf("%q", table.Notes)
	}
}

func TestNaturallyRecurringRowsAreNotGrouped(t *testing.T) {
	byChance := madeUp("a,b,c,answer", 300, func(_ int, r *rand.Rand) string {
		a, b := r.IntN(2), r.IntN(2)
		return fmt.Sprintf("%d,%d,%d,%d", a, b, r.IntN(3), a^b)
	})
	children := madeUp("age,height,weight,school", 240, func(i int, r *rand.Rand) string {
		age := float64(i / 15)
		return fmt.Sprintf("%v,%.1f,%.1f,%t", age, 60+7*age+r.Float64(), 5+3*age+r.Float64(), age > 5)
	})
	for file, note := range map[string]string{byChance: "", children: "", visits("shop_id", code): "for a shop_id seen in training"} {
		table := read(t, file, dataset.Options{})
		if got := fitted(t, table, "randforest").Card().Accuracy; got < 0.95 || !hasNote(table, note) || hasNote(table, "same fold") {
			t.Errorf("accuracy %.2f, and the notes %q", got, table.Notes)
		}
	}
}

func day(i int) string { return time.Date(2022, 1, 3+i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly) }

func TestTimeBasedSplitDetectsDrift(t *testing.T) {
	sales := func(rise float64) *dataset.Dataset {
		return read(t, madeUp("born,day,offer,sales", 200, func(i int, r *rand.Rand) string {
			offer := r.IntN(2)
			return fmt.Sprintf("%s,%s,%d,%.2f", day(-9000-r.IntN(9000)), day(i), offer, rise*float64(i)+float64(5*offer)+r.NormFloat64())
		}), dataset.Options{})
	}
	for _, kind := range []string{train.Auto, "boost"} {
		if later := fitted(t, sales(0), kind).Card().Later; later != nil {
			t.Errorf("%s, where nothing changes: %+v", kind, later)
		}
		m := reloaded(t, fitted(t, sales(1), kind))
		card := m.Card()
		if most := card.ErrorBoundFor(ml.Row{{}, ml.Text(day(100)), ml.Number(0)}); most != card.Number.Most {
			t.Errorf("%s widens its interval within the training period, to %.1f", kind, most)
		}
		for _, i := range []int{220, 260, 300} {
			row := ml.Row{{}, ml.Text(day(i)), ml.Number(0)}
			off, most := math.Abs(ask(t, m, row)[0].Number-float64(i)), card.ErrorBoundFor(row)
			if off > 1.1*most || most > 3*off+5 {
				t.Errorf("%s on day %d is off by %.1f, and says at most %.1f", kind, i, off, most)
			}
		}
	}

	turned := read(t, madeUp("day,size,sold", 400, func(i int, r *rand.Rand) string {
		size := r.Float64()
		return fmt.Sprintf("%s,%.3f,%t", day(i), size, size > 0.5 != (i > 320))
	}), dataset.Options{})
	if card := fitted(t, turned, "randforest").Card(); card.Later == nil || card.Later.Accuracy > 0.2 {
		t.Errorf("labels that have turned: %+v", card.Later)
	}
}

func TestIntervalWidensOnlyAfterLastTrainingDate(t *testing.T) {
	const days = 1103 // until 10 January 2025
	sales := read(t, madeUp("day,sales", days+1, func(i int, r *rand.Rand) string {
		return fmt.Sprintf("%s,%.2f", day(i), float64(i)+r.NormFloat64())
	}), dataset.Options{})
	whole := fitted(t, sales, "boost").Card()
	for _, card := range []ml.Card{whole, whole.Redacted(0)} {
		for after, want := range map[int]bool{-21: false, 0: false, 15: true} {
			if later := card.ErrorBoundFor(ml.Row{ml.Text(day(days + after))}) > card.Number.Most; later != want {
				t.Errorf("%d days after the last row: later is %t", after, later)
			}
		}
	}
}

func TestAccuracyIntervalIsGivenOnlyForFewRows(t *testing.T) {
	for want, card := range map[string]ml.Card{
		"[0.76 1.00]": {Accuracy: 1, Tested: 12, Rows: 40},
		"[0.71 0.87]": {Accuracy: 0.8, Rows: 100}, // a card from release 0.3.0 has no Tested
		"[]":          {Accuracy: 0.8, Tested: 900},
	} {
		if got := fmt.Sprintf("%.2f", card.AccuracyRange()); got != want {
			t.Errorf("%+v: %s, want %s", card, got, want)
		}
	}
}
