package privacy_test

import (
	"fmt"
	"slices"
	"testing"

	"caucus/ml"
	"caucus/node/privacy"
)

func TestBlankFeaturesIsLinearInColumns(t *testing.T) {
	const count = 1000
	features := []ml.Column{
		{Name: "sex_female", Max: 1}, {Name: "Unnamed: 0", Max: 9}, {Name: "town", Text: true, Values: []string{"north"}},
	}
	drop := []string{"Sex", "column1", "town_north"}
	for j := range count {
		features = append(features, ml.Column{Name: fmt.Sprint("probe_", j), Max: 9})
		drop = append(drop, fmt.Sprint("gene_", j))
	}
	var blank []string
	allocations := testing.AllocsPerRun(1, func() { blank = privacy.BlankFeatures(features, drop, nil) })
	if !slices.Equal(blank, []string{"sex_female", "Unnamed: 0", "town"}) || allocations > 500*count {
		t.Errorf("got %q, after %.0f allocations", blank, allocations)
	}
}
