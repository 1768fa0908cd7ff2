package ml_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"testing"

	"caucus/ml"
)

func toldColumn(c ml.Column, least int) ml.Column {
	return ml.Card{Columns: []ml.Column{c}}.Redacted(least).Columns[0]
}

func TestRedactionRoundsColumnRanges(t *testing.T) {
	for _, c := range [][2][3]float64{ // smallest, middle and largest
		{{17.3, 41.6, 92.8}, {17, 42, 93}},
		{{4.3, 5.8, 7.9}, {4.3, 5.8, 7.9}},
		{{0, 0, 1}, {0, 0, 1}},
		{{0.347, 14.45, 512.33}, {0.3, 10, 520}},
		{{-512.33, -14.45, -0.347}, {-520, -10, -0.3}},
		{{34_917, 163_250, 755_001}, {30_000, 160_000, 760_000}},
		{{-0.02, 3, 99.5}, {-0.02, 3, 100}},
		{{2015, 2015, 2015}, {2015, 2015, 2015}},
	} {
		told := toldColumn(ml.Column{Min: c[0][0], Typical: c[0][1], Max: c[0][2]}, 0)
		if got := [3]float64{told.Min, told.Typical, told.Max}; got != c[1] {
			t.Errorf("%v is told as %v, want %v", c[0], got, c[1])
		}
	}
	lone := toldColumn(ml.Column{Min: 70_123, Typical: 70_123, Max: 70_123, Empty: true}, 0)
	if lone.Min != 70_000 || lone.Typical != 70_000 || lone.Max != 80_000 {
		t.Errorf("the only value of a column is told as %+v", lone)
	}
}

func TestModelAcceptsEveryValueInRedactedRange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 5000 {
		scale := math.Pow10(random.IntN(16) - 8)
		c := ml.Column{Name: "x", Min: scale * random.NormFloat64()}
		c.Max = c.Min + scale*math.Exp(3*random.NormFloat64())
		c.Typical = c.Min + random.Float64()*(c.Max-c.Min)
		told := toldColumn(c, 0)
		if told.Min > c.Min || told.Max < c.Max || told.Min*c.Min <= 0 || told.Max*c.Max <= 0 {
			t.Fatalf("%+v is told as %+v", c, told)
		}
		if again := toldColumn(told, 0); !reflect.DeepEqual(again, told) {
			t.Fatalf("%+v is told again as %+v", told, again)
		}
		for _, x := range []float64{told.Bounds().Low, told.Bounds().High} {
			if _, _, problem := ml.NewEncoder([]ml.Column{c}).Encode(ml.Row{ml.Number(x)}); problem != "" {
				t.Fatal(problem)
			}
		}
	}
}

func TestRedactionHidesRareCategories(t *testing.T) {
	ward := ml.Column{Name: "ward", Text: true, Values: []string{"north", "south 1", "attic"}}
	ward.Uses = map[string]int{"north": 60, "south 1": 5, "attic": 4}
	for least, want := range map[int]string{0: "[north south 1] 1", 6: "[north] 2", 61: "[] 3"} {
		told := toldColumn(ward, least)
		if got := fmt.Sprint(told.Values, told.Hidden); got != want || told.Uses != nil || told.IsFreeText() {
			t.Errorf("at least %d rows: %+v, want %s", least, told, want)
		}
	}
	told := toldColumn(ward, 0)
	for word, want := range map[string]string{
		"attic": "", "atic": "", "south 2": "", "nort": "",
	} {
		if got := (&ml.Checker{Column: &told}).Check(ml.Text(word)); got != want {
			t.Errorf("%s has the note %q, want %q", word, got, want)
		}
	}
}

func TestRedactionHidesRangeOfTooFewValues(t *testing.T) {
	for _, c := range []struct {
		rows, filled, least int
		told                bool
	}{
		{300, 4, 0, false},
		{300, 49, 50, false},
		{3, 0, 0, false},
		{30, 0, 50, false},
		{0, 0, 50, true}, // the range is from no table
	} {
		age := ml.Column{Name: "age", Min: 34, Typical: 58, Max: 71, Filled: c.filled}
		told := ml.Card{Rows: c.rows, Columns: []ml.Column{age}}.Redacted(c.least).Columns[0]
		want := ml.Column{Name: "age"}
		if c.told {
			want.Min, want.Typical, want.Max = 34, 58, 71
		}
		if !reflect.DeepEqual(told, want) {
			t.Errorf("%+v: %+v", c, told)
		}
	}
	answers := ml.Card{Rows: 3, Number: &ml.NumberCard{Error: 2, Min: 5, Typical: 7, Max: 9}}
	if told := answers.Redacted(0).Number; *told != (ml.NumberCard{Error: 2, NonNegative: true}) || answers.Number.Max != 9 {
		t.Errorf("three answers are told as %+v", told)
	}
}

// With 276, 121 and 3 rows, only these class sizes fit the exact figure.
func TestTheBalancedAccuracyIsRounded(t *testing.T) {
	if got := (ml.Card{Balanced: 0.5026550085838624}).Redacted(0).Balanced; got != 0.5 {
		t.Errorf("got %v", got)
	}
}
