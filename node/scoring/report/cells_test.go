package report_test

import (
	"testing"

	"caucus/node/api"
	"caucus/node/scoring/report"
)

func TestAnMAEOnFewRowsHasNoInterval(t *testing.T) {
	for rows, want := range map[int]string{1: "", 19: "", 20: "400 to 600"} {
		e := api.Evaluation{Joint: api.Score{Counted: rows, Number: &api.NumberScore{Error: 500, Low: 400, High: 600}}}
		report.AddCells(&e)
		if got := e.Cells.Lines[0].Text["likely"]; got != want {
			t.Errorf("on %d rows: got %q, want %q", rows, got, want)
		}
	}
}

func TestAnIntervalContainsItsScore(t *testing.T) {
	for name, c := range map[string]struct {
		score, low, high float64
		accuracy, auc    string
	}{
		"a wide interval":       {0.832, 0.814, 0.848, "81 to 85%", "0.832 (0.81 to 0.85)"},
		"a score near the top":  {0.999, 0.9964, 0.9997, "99.6 to 100.0%", "0.999 (0.996 to 1.000)"},
		"a score above its end": {0.841, 0.834, 0.844, "83.4 to 84.4%", "0.841 (0.834 to 0.844)"},
		"ends that round alike": {0.84, 0.838, 0.842, "83.8 to 84.2%", "0.840 (0.838 to 0.842)"},
	} {
		t.Run(name, func(t *testing.T) {
			score := api.Score{Counted: 2000, Accuracy: c.score, Low: c.low, High: c.high}
			score.AUC = &c.score
			score.AUCRange = []float64{c.low, c.high}
			e := api.Evaluation{Joint: score}
			report.AddCells(&e)
			if got := e.Cells.Lines[0].Text; got["likely"] != c.accuracy || got["AUC"] != c.auc {
				t.Errorf("got %q and %q, want %q and %q", got["likely"], got["AUC"], c.accuracy, c.auc)
			}
		})
	}
}
