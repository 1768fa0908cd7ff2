package rowmatch_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
)

func TestIDsMatchInEachTypeButNotIfRepeated(t *testing.T) {
	for cell, want := range map[string]string{
		"7": "7", "7.0": "7", " 007": "7", "-07": "-7", "0.00": "0", "7.5": "7.5", "0001_01": "0001_01", "aB": "aB",
		"9007199254740993": "9007199254740993", "2020-01-31 00:00:00": "2020-01-31", "NaN": "", "": "",
	} {
		if got := rowmatch.NormalID(cell); got != want {
			t.Errorf("%q gives %q, want %q", cell, got, want)
		}
	}
	if ids, unusable := rowmatch.UniqueIDs([]string{"1", "2", "2.0", "NA"}); !slices.Equal(ids, []string{"1", "", "", ""}) || unusable != 3 {
		t.Errorf("got %q and %d", ids, unusable)
	}
	if got := rowmatch.IDKey("7"); got != 0x444ea32551988dfe {
		t.Errorf("the key has changed, so other releases no longer match: %#x", got)
	}
}

type house struct {
	id               int
	area, age, price float64
}

func houses(seed uint64) (rows []house) {
	random := rand.New(rand.NewPCG(seed, 0))
	for id := range 600 {
		area, age := 50+100*random.Float64(), 80*random.Float64()
		rows = append(rows, house{1 + id, area, age, 100 + 3*area - age + 20*random.NormFloat64()})
	}
	return rows
}

func tableOf(t *testing.T, rows []house) *dataset.Dataset {
	csv := "Id,area,age,price\n"
	for _, h := range rows {
		csv += fmt.Sprintf("%d,%.2f,%.2f,%.2f\n", h.id, h.area, h.age, h.price)
	}
	d, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "price", ID: "Id"})
	must.NoError(t, err)
	return d
}

func TestASketchTellsTablesWithTheSameIDsApart(t *testing.T) {
	edited := func(rows []house, edit func(i int, h *house)) []house {
		for i := range rows {
			edit(i, &rows[i])
		}
		return rows
	}
	byArea := func(rows []house) []house {
		slices.SortFunc(rows, func(a, b house) int { return int(1000 * (a.area - b.area)) })
		return rows
	}
	renumber := func(i int, h *house) { h.id = i + 1 }
	other := houses(2)
	for name, c := range map[string]struct {
		a, b   []house
		isSame bool
	}{
		"sorted":             {houses(1), byArea(houses(1)), true},
		"5% deleted":         {houses(1), byArea(houses(1))[30:], true},
		"logarithms":         {houses(1), edited(houses(1), func(_ int, h *house) { h.area = 100 * math.Log(h.area) }), true},
		"another sample":     {houses(1), houses(2), false},
		"numbered anew":      {houses(1), edited(houses(1)[1:], renumber), false},
		"another target":     {houses(1), edited(houses(1), func(i int, h *house) { h.price = other[i].price }), false},
		"two sorted samples": {edited(byArea(houses(1)), renumber), edited(byArea(houses(2)), renumber), false},
	} {
		if got := tableOf(t, c.a).Sketch(0).Matches(tableOf(t, c.b).Sketch(0)); got != c.isSame {
			t.Errorf("%s: got %v", name, got)
		}
	}
	whole, replaced := tableOf(t, houses(1)).Sketch(0), tableOf(t, edited(houses(1), func(i int, h *house) { h.age = other[i].age })).Sketch(0)
	if !whole.Matches(replaced) || !whole.Differs(replaced, "age") || whole.Differs(replaced, "area") {
		t.Error("one replaced column must differ, and leave the rows matched")
	}
	if small := tableOf(t, houses(1)[:30]).Sketch(0); len(small.Target)+len(small.Columns) > 0 {
		t.Errorf("30 rows are too few for a sketch: %v", small)
	}
}

func TestAnAssociationRejectsPredictionsForOtherRows(t *testing.T) {
	rowsOf := func(d *dataset.Dataset) (rows []ml.Row, predictions []ml.Prediction) {
		for i, price := range d.Numbers {
			rows, predictions = append(rows, d.Row(i)), append(predictions, ml.Prediction{Number: price})
		}
		return rows, predictions
	}
	lent := tableOf(t, houses(1))
	card := ml.Card{Columns: lent.Columns, Number: &ml.NumberCard{}}
	rows, predictions := rowsOf(lent)
	others, _ := rowsOf(tableOf(t, houses(2)))
	a := rowmatch.NewAssociation(card, []int{0, 1}, rows, predictions)
	for _, n := range []int{1, 10, 100, 600} {
		if a.Rejects(card, rows[:n], predictions[:n]) {
			t.Errorf("%d of its own rows are rejected", n)
		}
		if n >= 100 && !a.Rejects(card, others[:n], predictions[:n]) {
			t.Errorf("%d other rows pass", n)
		}
	}
	untrusted := rowmatch.Association{Class: -1, High: 7, Splits: []rowmatch.Split{{Column: -1}, {Column: 2}}}
	if untrusted.Rejects(ml.Card{Columns: lent.Columns}, rows, predictions) {
		t.Error("splits on no column reject rows")
	}
}
