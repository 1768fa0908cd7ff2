package compare_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/node/input"
	"caucus/node/team/compare"
)

// A shop has made-up days. Its functions change the two columns, and the answer.
type shop struct {
	town           string
	columns, sales func(float64) float64
}

func same(x float64) float64 { return x }

func times(factor, plus float64) func(float64) float64 {
	return func(x float64) float64 { return factor*x + plus }
}

func (s shop) file(t *testing.T, random *rand.Rand) *compare.File {
	csv := "town,visitors,warmth,sales\n"
	for range 300 {
		visitors, warmth := 10+60*random.Float64(), 10+60*random.Float64() // these values have a standard deviation of 17.3
		sales := 60 + 4*visitors + 40*random.Float64()
		csv += fmt.Sprintf("%s,%.4f,%.4f,%.4f\n", s.town, s.columns(visitors), s.columns(warmth), s.sales(sales))
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	must.NoError(t, err)
	return fileOf(table)
}

// fileOf describes a table as its teammates see it.
func fileOf(t *dataset.Dataset) *compare.File {
	whole := ml.Card{Target: t.Target, Labels: t.Labels, Columns: t.Columns, Rows: t.Len()}
	if t.Numbers != nil {
		whole.Number = t.NumberCard()
	}
	card := whole.Redacted(0)
	f := &compare.File{
		Card: card, Name: "bo", Names: input.NamesOf(card.Columns), Constant: t.Constant, IsConstant: func(string) bool { return false },
		HasTable: true, Standard: compare.Standardised(t.Columns, t.Len(), t.Row), Signature: compare.NewSignature(t.Columns, t),
		Centroids: centroids.FromDataset(t, ml.MinRows, whole), Minor: compare.MinorClasses(t.Labels, t.Y),
	}
	if f.Centroids != nil {
		f.CentroidColumns = f.Centroids.ColumnsOf(card)
	}
	return f
}

func conflict(files ...*compare.File) string { return conflictWith(files, files[1]) }

func conflictWith(files []*compare.File, f *compare.File) string {
	return cmp.Or(compare.TargetConflict(files, f), compare.FeatureConflict(files, f))
}

func TestLogarithmOfALargeTargetExcludesAtAnotherSite(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	prices := shop{"Ely", same, times(1000, 0)}.file(t, random)
	logarithms := shop{"Rye", same, func(x float64) float64 { return math.Log(700 * x) }}.file(t, random)
	for _, why := range []string{conflict(prices, logarithms), conflict(logarithms, prices)} {
		if !strings.Contains(why, "log-transformed") {
			t.Errorf("got %q", why)
		}
	}
}

func TestOtherScaleExcludesMemberOnlyOnEvidence(t *testing.T) {
	random, standard := rand.New(rand.NewPCG(1, 1)), times(1/17.3, -40/17.3)
	own := shop{"Ely", same, same}.file(t, random)
	for name, c := range map[string]struct {
		shop
		stops, asks string
	}{
		"alike":                       {shop{"Ely", same, same}, "", ""},
		"a logarithm":                 {shop{"Ely", same, math.Log}, "log-transformed", ""},
		"to the base 10":              {shop{"Ely", same, math.Log10}, "log-transformed", ""},
		"in cents":                    {shop{"Ely", same, times(1000, 0)}, "same unit", ""},
		"five times as much":          {shop{"Ely", same, times(5, 0)}, "", ""},
		"in dozens":                   {shop{"Ely", same, times(12, 0)}, "same unit", ""},
		"a market in another town":    {shop{"Rye", same, times(12, 0)}, "", ""},
		"in cents in another town":    {shop{"Rye", same, times(100, 0)}, "same unit", ""},
		"in rupees in another town":   {shop{"Rye", same, times(50, 0)}, "same unit", ""},
		"a kiosk":                     {shop{"Ely", times(0.2, 0), times(0.04, 0)}, "", "If the units differ"},
		"a market with more visitors": {shop{"Rye", times(20, 0), times(50, 0)}, "", "If the units differ"},
		"a fiftieth":                  {shop{"Rye", same, times(0.02, 0)}, "same scale", ""},
		"a kiosk in another town":     {shop{"Rye", same, times(0.04, 0)}, "", ""},
		"columns in another unit":     {shop{"Ely", times(1000, 0), same}, "same unit", ""},
		"standardised":                {shop{"Ely", standard, same}, "standardised", ""},
		"from -3.5 to 4.5 by nature":  {shop{"Ely", times(8.0/60, -4.8), same}, "", "If the units differ"},
	} {
		other := c.file(t, random)
		for _, pair := range [][]*compare.File{{own, other}, {other, own}} {
			why := conflict(pair[0], pair[1])
			if !strings.Contains(why, c.stops) || (why == "") != (c.stops == "") {
				t.Errorf("%s: got %q, want %q", name, why, c.stops)
			}
			if asked := fmt.Sprint(compare.Differences(pair)); why == "" && (!strings.Contains(asked, c.asks) || (asked == "[]") != (c.asks == "")) {
				t.Errorf("%s: it asks %s, want %q", name, asked, c.asks)
			}
		}
	}
	modelFile := shop{"Ely", standard, same}.file(t, random)
	modelFile.HasTable, modelFile.Standard = false, nil
	if asked := fmt.Sprint(compare.Differences([]*compare.File{own, modelFile})); conflict(own, modelFile) != "" || !strings.Contains(asked, "standardised") {
		t.Errorf("without its table, that is only a question: %s", asked)
	}
}

func TestShiftedOrSlightlyScaledDataKeepsItsVote(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	own := shop{"Ely", same, same}.file(t, random)
	for range 60 {
		factor := math.Pow(7, 2*random.Float64()-1)
		moved := (61 + 200*random.Float64()) * float64(2*random.IntN(2)-1)
		for _, s := range []shop{{"Ely", times(factor, 0), times(factor, 0)}, {"Ely", times(1, moved), times(factor, 0)}} {
			other := s.file(t, random)
			if why := conflict(own, other) + conflict(other, own); why != "" {
				t.Fatalf("%v times as large, or moved by %v: %s", factor, moved, why)
			}
		}
	}
}
