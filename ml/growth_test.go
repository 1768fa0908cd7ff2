package ml_test

import (
	"fmt"
	"testing"

	"caucus/ml"
)

func TestCheckerCostIgnoresNumberOfCategories(t *testing.T) {
	for _, categories := range []int{90, ml.MaxCategories} {
		c := ml.Checker{Column: &ml.Column{Name: "shop", Text: true}}
		for k := range categories {
			c.Values = append(c.Values, fmt.Sprint("Shop ", k))
		}
		for _, cell := range []string{"SHOP 7", "Kiosk"} {
			if got := testing.AllocsPerRun(10, func() { c.Check(ml.Text(cell)) }); got > 20 {
				t.Errorf("%d categories: checking %q takes %.0f allocations", categories, cell, got)
			}
		}
	}
}

func TestNameFinderAgreesWithFindName(t *testing.T) {
	names := []string{"C", "C++", "hours per week", "age", "age", "%"}
	find := ml.NameFinder(names)
	for _, name := range append(names, "c", "HoursPerWeek", "Age", "town", "", "#") {
		if got, want := find(name), ml.FindName(names, name); got != want {
			t.Errorf("%q: got %d, want %d", name, got, want)
		}
	}
}
