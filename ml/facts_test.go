package ml_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
)

type line = func(i int, r *rand.Rand) string

func factsOf(t *testing.T, kind, names string, rows int, line line) *ml.Facts {
	t.Helper()
	card := fitted(t, read(t, madeUp(names, rows, line), dataset.Options{}), kind).Card()
	if err := card.Redacted(0).Check(); err != nil {
		t.Error(err)
	}
	return card.Facts
}

func TestFactsDetectTargetLeakage(t *testing.T) {
	for name, test := range map[string]struct {
		want string
		line func(a, b float64, r *rand.Rand) string // the cells c, d and answer
	}{
		"filled only with one answer": {"c", func(a, _ float64, r *rand.Rand) string {
			if a+r.NormFloat64() > 0 {
				return fmt.Sprintf("%.1f,%d,yes", 50*r.Float64(), r.IntN(5))
			}
			return fmt.Sprintf(",%d,no", r.IntN(5))
		}},
		"other words for it": {"d", func(_, _ float64, r *rand.Rand) string {
			return fmt.Sprint(r.IntN(5), []string{",gone,0", ",left,0", ",here,1"}[r.IntN(3)])
		}},
		"its sign": {"c", func(_, _ float64, r *rand.Rand) string {
			x := r.NormFloat64()
			return fmt.Sprintf("%.2f,%d,%t", x+math.Copysign(0.1, x), r.IntN(5), x > 0)
		}},
		"one of two faults": {"c d", func(_, _ float64, r *rand.Rand) string {
			c, d := r.IntN(4)/3, r.IntN(4)/3
			return fmt.Sprintf("%d,%d,%d", c, d, max(c, d))
		}},
		"a number with tax": {"d", func(a, _ float64, r *rand.Rand) string {
			x := 100 + 10*a + 10*r.NormFloat64()
			return fmt.Sprintf("%d,%.2f,%.2f", r.IntN(5), 1.19*x, x)
		}},
		"nearly always one answer": {"", func(a, _ float64, r *rand.Rand) string {
			return fmt.Sprintf("%d,%d,%t", r.IntN(5), r.IntN(5), a+r.NormFloat64()/2 > 2.5)
		}},
		"merely easy": {"", func(a, b float64, r *rand.Rand) string {
			return fmt.Sprintf("%d,%d,%.2f", r.IntN(5), r.IntN(5), a+b+r.NormFloat64()/6)
		}},
	} {
		for _, kind := range []string{train.Auto, "boost"} {
			f := factsOf(t, kind, "a,b,c,d,answer", 200, func(_ int, r *rand.Rand) string {
				a, b := r.NormFloat64(), r.NormFloat64()
				return fmt.Sprintf("%.2f,%.2f,%s", a, b, test.line(a, b, r))
			})
			if got := strings.Join(slices.Sorted(slices.Values(f.GiveAway)), " "); got != test.want {
				t.Errorf("%s, %s: want %q, got %+v", name, kind, test.want, f)
			}
		}
	}
	for _, kind := range train.Kinds() {
		f := fitted(t, dataset.Iris(), kind).Card().Facts
		if f.GiveAway != nil || f.NoBetter || !strings.HasPrefix(f.Relies[0].Column, "petal") {
			t.Errorf("the flowers with %s: %+v", kind, f)
		}
	}
}

func TestFactsCompareModelWithConstantBaseline(t *testing.T) {
	for _, effect := range []float64{0, 5} {
		label := factsOf(t, train.Auto, "x,noise,ill", 200, func(i int, r *rand.Rand) string {
			return fmt.Sprintf("%.2f,%.2f,%t", effect*float64(i%4/3)+r.NormFloat64(), r.NormFloat64(), i%4 == 3)
		})
		if label.Always != "false" || label.Fixed != 0.75 || label.NoBetter != (effect == 0) || label.Rare != nil {
			t.Errorf("labels, with an effect of %v: %+v", effect, label)
		}
		number := factsOf(t, train.Auto, "x,noise,cost", 200, func(i int, r *rand.Rand) string {
			return fmt.Sprintf("%.2f,%.2f,%d", effect*float64(i%100)/20+r.NormFloat64(), r.NormFloat64(), i%100)
		})
		if number.Fixed != 25 || number.NoBetter != (effect == 0) || slices.Equal(number.ImportantFeatures(), []string{"x"}) != (effect > 0) {
			t.Errorf("numbers, with an effect of %v: %+v", effect, number)
		}
	}
}

func TestFactsReportRecallOfRareClass(t *testing.T) {
	for effect, want := range map[float64]ml.Rare{0: {}, 0.7: {Ranks: true}, 10: {Found: 30, Ranks: true}} {
		f := factsOf(t, train.Auto, "x,fell", 600, func(i int, r *rand.Rand) string {
			return fmt.Sprintf("%.2f,%t", effect*float64(i%20/19)+r.NormFloat64(), i%20 == 19)
		})
		if want.Label, want.Rows = "true", 30; *f.Rare != want {
			t.Errorf("with an effect of %v: %+v, want %+v", effect, f.Rare, want)
		}
	}
}

func TestCardFactsAreRedactedAndValidated(t *testing.T) {
	card := ml.Card{Facts: &ml.Facts{Always: "no", Fixed: 0.9873, Rare: &ml.Rare{Label: "yes", Rows: 8}}}
	if told := card.Redacted(10).Facts; told.Rare != nil || told.Fixed != 0.99 || card.Redacted(0).Facts.Rare == nil {
		t.Errorf("others are told %+v", told)
	}
	for _, bad := range []ml.Card{
		{Facts: &ml.Facts{Fixed: 1e200}},
		{Facts: &ml.Facts{Relies: make([]ml.Reliance, 4)}},
		{Facts: &ml.Facts{Relies: []ml.Reliance{{Loss: -1}}}},
		{Facts: &ml.Facts{Rare: &ml.Rare{Found: 1}}},
		{Number: &ml.NumberCard{Spread: ml.Spread{Slope: 1e200}}},
	} {
		if bad.Check() == nil {
			t.Errorf("%+v %+v passes", bad.Facts, bad.Number)
		}
	}
}

func TestReloadedCountModelIsNonNegativeWithValidIntervals(t *testing.T) {
	counts := func(_ int, r *rand.Rand) string {
		a, b := r.Float64(), r.Float64()
		return fmt.Sprintf("%.2f,%.2f,%.0f", a, b, 300*a*a*b*math.Exp(r.NormFloat64()/3))
	}
	all := strings.SplitAfter(madeUp("a,b,count", 1600, counts), "\n")
	learnt, others := read(t, strings.Join(all[:601], ""), dataset.Options{}), read(t, all[0]+strings.Join(all[601:], ""), dataset.Options{})
	for _, kind := range []string{train.Auto, "svm", "boost"} {
		made := fitted(t, learnt, kind)
		m := reloaded(t, made)
		if !reflect.DeepEqual(m.Card().Facts, made.Card().Facts) {
			t.Fatal(m.Card().Facts)
		}
		high, inside := 0.0, 0.0
		for i, want := range others.Numbers {
			x := ask(t, m, others.Row(i))[0].Number
			if x < 0 {
				t.Fatalf("%s says %v", kind, x)
			}
			if x > 80 { // about a quarter
				if high++; math.Abs(x-want) <= m.Card().Number.ErrorBoundAt(x) {
					inside++
				}
			}
		}
		if part := inside / high; part < 0.84 || part > 0.98 {
			t.Errorf("%s: %.2f of the high numbers are inside the interval", kind, part)
		}
	}
}
