package ml_test

import (
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
)

// Release 0.10.0 has stored the decomposed names of Parquet files in models and settings.
func TestFindNameIgnoresHowAnAccentIsEncoded(t *testing.T) {
	const composed, decomposed = "gr\u00f6ße", "gro\u0308ße"
	if ml.FindName([]string{decomposed}, composed) != 0 || ml.FindName([]string{composed}, decomposed) != 0 {
		t.Error("the two spellings do not match")
	}
}

func TestMatchLabel(t *testing.T) {
	for _, test := range []struct {
		labels, label string
		want          int
	}{
		{"no yes", "Yes", 1},
		{"N Y", "y", 1},
		{"e E", "E", 1},
		{"yes YES", "Yes", -1},
		{"no yes", "maybe", -1},
		{"001 007", "7", 1},
		{"1 7", "007", 1},
		{"5% 10%", "10", 1},
		{"5 10", "10 %", 1},
		{"€5 €9", "5", 0},
		{"5 1200.5", "$1,200.50", 1},
		{"1.5 2.5", "2,50 €", 1},
		{"-1 1", "+1", 1},
		{"1.1 1.10", "1.10", 1},
		{"1.1 1.10", "1.1", 0},
		{"1.1 1.10", "1.100", -1},
		{"1.1 1.2", "1.10", 0},
		{"<=50K", ">50K", -1},
		{"<5 5+ 5- 5e", "5", -1},
		{"$ $$", "$$$", -1},
		{"1-2", "1", -1},
	} {
		if got := ml.MatchLabel(strings.Fields(test.labels), test.label); got != test.want {
			t.Errorf("%q among %s is at %d, want %d", test.label, test.labels, got, test.want)
		}
	}
}

func TestTargetValueIsParsedWithTablesDecimalComma(t *testing.T) {
	people := read(t, "age;height\n20;1,5\n30;1,75\n40;2,1\n", dataset.Options{Label: "height", As: dataset.Regression})
	card := ml.Card{Number: people.NumberCard()}
	for _, answer := range []string{"1,882", "1.882"} { // the second is how a node has stored the first
		if got := card.Label(answer); got != "1.882" {
			t.Errorf("%s is %s", answer, got)
		}
	}
}

func TestTargetRangeDisambiguatesCommaInTargetValue(t *testing.T) {
	for want, table := range map[string]ml.NumberCard{"1.752": {Min: 1.5, Max: 2.1}, "1752": {Min: 0, Max: 3000}} {
		if got := (ml.Card{Number: &table}).Label("1,752"); got != want {
			t.Errorf("among %v to %v, it is %s", table.Min, table.Max, got)
		}
	}
}
