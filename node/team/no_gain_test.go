package team_test

import (
	"math"
	"strings"
	"testing"

	"caucus/ml"
)

func TestModelNoBetterThanBaselineGetsNoWeightForSize(t *testing.T) {
	const equal, bySize = 1.0 / 3, 20.0 / 22
	for name, c := range map[string]struct {
		accuracy float64
		facts    *ml.Facts
		want     float64
	}{
		"shuffled targets":        {0.5, &ml.Facts{Fixed: 0.5, NoBetter: true}, equal},
		"a clear gain":            {0.7, &ml.Facts{Fixed: 0.5}, bySize},
		"a slight gain":           {0.52, &ml.Facts{Fixed: 0.5, NoBetter: true}, bySize},
		"nearly one class":        {0.98, &ml.Facts{Fixed: 0.98, NoBetter: true}, bySize},
		"a ranked rare class":     {0.8, &ml.Facts{Fixed: 0.8, NoBetter: true, Rare: &ml.Rare{Ranks: true}}, bySize},
		"a gain in squared error": {0.7, &ml.Facts{Fixed: 0.7, NoBetter: true, Relies: []ml.Reliance{{}}}, bySize},
		"no baseline on the card": {0.5, nil, bySize},
	} {
		t.Run(name, func(t *testing.T) {
			v := build(func(ana, bo, cy *mate) {
				for _, m := range []*mate{ana, bo} {
					m.card.Rows = 50
					m.card.Accuracy = 0.9
					m.card.Facts = &ml.Facts{Fixed: 0.5}
				}
				cy.card.Rows = 1000
				cy.card.Groups.Rows[0] = 1000
				cy.card.Accuracy = c.accuracy
				cy.card.Facts = c.facts
			})
			got := v.MeanWeights().Members[2].Counts
			hasNote := strings.Contains(strings.Join(v.Notes.Texts(), " "), "cy gets no extra weight")
			if math.Abs(got-c.want) > 0.01 || hasNote != (c.want == equal) {
				t.Errorf("weight %.2f, want %.2f; notes %q", got, c.want, v.Notes)
			}
		})
	}
}
