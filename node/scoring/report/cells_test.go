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
