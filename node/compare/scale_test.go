package compare_test

import (
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/compare"
)

func TestScales(t *testing.T) {
	card := func(ranges ...float64) (c ml.Card) { // the lowest and the highest value of each column
		for i := 0; i < len(ranges); i += 2 {
			name := []string{"height", "weight", "age"}[i/2]
			c.Columns = append(c.Columns, ml.Column{Name: name, Min: ranges[i], Max: ranges[i+1], Typical: (ranges[i] + ranges[i+1]) / 2})
		}
		return c
	}
	price := func(low, typical, high float64) ml.Card {
		return ml.Card{Target: "price", Number: &ml.NumberCard{Min: low, Typical: typical, Max: high}}
	}
	adults := card(150, 200, 50, 100, 18, 80)
	for _, c := range []struct {
		name  string
		cards []ml.Card
		want  string // about the last one
	}{
		{"alike", []ml.Card{adults, card(155, 205, 45, 110, 30, 60)}, ""},
		{"children", []ml.Card{adults, card(50, 120, 3, 40, 0, 12)}, ""},
		{"grams", []ml.Card{adults, card(155, 205, 45000, 110000)}, "weight is from 45000 to 110000 there, and from 50 to 100 here. Do both"},
		{"two in grams", []ml.Card{adults, card(155, 205, 50000, 90000), card(155, 205, 45000, 110000)}, "same unit"},
		{"mice, dogs and cows", []ml.Card{card(1, 2, 0.1, 0.9), card(1, 2, 1, 50), card(1, 2, 300, 700)}, ""},
		{"standardised", []ml.Card{adults, card(-2.1, 2.3, -1.9, 3.1, -1.5, 2.8)}, "standardised"},
		{"one column around 0", []ml.Card{adults, card(150, 200, 50, 100, -1, 1)}, ""},
		{"a cold place", []ml.Card{card(11, 20), card(21, 35), card(-8, 10)}, ""},
		{"its days and nights", []ml.Card{card(11, 20, 5, 12), card(-8, 10, -9, 8)}, ""},
		{"unknown ranges", []ml.Card{adults, card(0, 0, 0, 0)}, ""},
		{"a logarithm", []ml.Card{price(9e4, 22e4, 4e5), price(11.3, 12.3, 12.9)}, "logarithm"},
		{"to the base 10", []ml.Card{price(4.9, 5.3, 5.6), price(9e4, 22e4, 4e5)}, "logarithm"},
		{"salaries in two countries", []ml.Card{price(1000, 9000, 4e4), price(3e4, 97e3, 2e5)}, ""},
		{"small and large counts", []ml.Card{price(0, 4, 30), price(40, 200, 900)}, ""},
	} {
		why := compare.Scales(c.cards)
		if got := why[len(why)-1]; why[0] != "" || !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", c.name, why, c.want)
		}
	}
}
