package scoreboard_test

import (
	"strings"
	"testing"
	"time"

	"caucus/cmd/caucus/scoreboard"
	"caucus/node/api"
)

func TestAReportHasNoRowAndNamesStayText(t *testing.T) {
	const evil = `"><script>alert(1)</script>`
	score := api.Score{Name: evil, Model: evil + "!", Note: evil, Counted: 100, Accuracy: 0.9, Low: 0.8, High: 0.95, Counts: 0.5}
	e := api.Evaluation{
		About: "Measured on your 100 rows.", Verdict: evil, Target: evil, Method: evil, Joint: score, Members: []api.Score{score, score},
		Classes: []string{"well", evil}, Confusion: [][]int{{85, 5}, {5, 5}}, Notes: []string{"age 104 is far outside"}, File: "/home/ana/a.csv",
	}
	page, err := scoreboard.Report(e, scoreboard.Columns{}, "0.5.0", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	for text, wanted := range map[string]bool{
		"<script": false, "age 104": false, "/home/ana": false, "&lt;script&gt;": true, `<rect width="90.0%"`: true,
		"5 of 10 such rows were found, with 5 false alarms": true, "Wilson interval": true,
	} {
		if strings.Contains(string(page), text) != wanted {
			t.Errorf("it has %q: %v", text, !wanted)
		}
	}
}
