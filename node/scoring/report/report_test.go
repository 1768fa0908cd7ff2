package report_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/scoring/report"
)

func TestReportOmitsRowDataAndEscapesNames(t *testing.T) {
	const evil = `"><script>alert(1)</script>`
	score := api.Score{Name: evil, Model: evil + "!", Note: evil, Counted: 100, Accuracy: 0.9, Low: 0.8, High: 0.95, Counts: 0.5}
	e := api.Evaluation{
		About: "Evaluated on your 100 rows.", Verdict: evil, Target: evil, Method: evil, Joint: score, Members: []api.Score{score, score},
		Classes: []string{"well", evil}, Confusion: [][]int{{85, 5}, {5, 5}}, Noted: api.Noted{Notes: []string{"age 104 is far outside"}}, File: "/home/ana/a.csv",
	}
	page, err := report.Page(e, report.Columns{}, "0.5.0", time.Now())
	must.NoError(t, err)
	for text, wanted := range map[string]bool{
		"<script": false, "age 104": false, "/home/ana": false, "&lt;script&gt;": true, `<rect width="90.0%"`: true,
		"recalled 5 of its 10 rows, with 5 false positives": true, "Wilson interval": true, "notes are withheld": true,
	} {
		if strings.Contains(string(page), text) != wanted {
			t.Errorf("it has %q: %v", text, !wanted)
		}
	}
}

func TestReportShowsGainsBelowLeaderboard(t *testing.T) {
	score := api.Score{Name: "north", Counted: 300, Accuracy: 0.84}
	e := api.Evaluation{Joint: score, Members: []api.Score{score}}
	page, err := report.Page(e, report.Columns{}, "", time.Time{})
	if err != nil || strings.Contains(string(page), "TOGETHER") {
		t.Errorf("without gains: %v\n%s", err, page)
	}

	e.Gains = []api.Gain{{Name: "north", Verdict: api.Better, Rows: 300}, {Name: "<b>west"}, {Name: "east", Verdict: api.Unknown, Rows: 30}}
	e.Gains[0].Tested = api.Tested{Metric: metric.AUC, MetricAlone: 0.841, MetricTogether: 0.844}
	e.Gains[2].Tested = api.Tested{Metric: metric.Accuracy, MetricAlone: 0.9, MetricTogether: 0.9}
	page, err = report.Page(e, report.Columns{}, "", time.Time{})
	_, below, _ := strings.Cut(string(page), "</table>")
	for _, want := range []string{
		"<th>north</th><td>300</td><td>0.841</td><td>0.844</td><td>better</td>",
		"<th>AUC ALONE</th>", "<td>90.0% (accuracy)</td>",
		"<th>&lt;b&gt;west</th><td>-</td><td>-</td><td>-</td><td>does not report</td>",
	} {
		if err != nil || !strings.Contains(below, want) {
			t.Errorf("it lacks %s: %v\n%s", want, err, below)
		}
	}
}

func TestReportWithholdsGainThatRevealsRareClass(t *testing.T) {
	score := api.Score{Name: "north", Counted: 100, Correct: 98, Accuracy: 0.98}
	e := api.Evaluation{
		Joint: score, Members: []api.Score{score}, Classes: []string{"well", "ill"}, Confusion: [][]int{{98, 0}, {2, 0}},
		Gains: []api.Gain{{Name: "north", Verdict: api.Better, Rows: 100}},
	}
	e.Gains[0].Tested = api.Tested{Metric: metric.AUC, MetricAlone: 0.9, MetricTogether: 0.98}
	page, err := report.Page(e, report.Columns{}, "", time.Time{})
	if err != nil || !strings.Contains(string(page), "<td>100</td><td>withheld</td><td>withheld</td>") {
		t.Errorf("%v\n%s", err, page)
	}
}

func TestCellsHaveDisplayLabels(t *testing.T) {
	member := api.Score{Name: "together", Counted: 10, Accuracy: 0.7, Counts: 0.5, CountsAnyone: new(0.4)}
	e := api.Evaluation{
		Joint: api.Score{Name: "together", Counted: 10, Accuracy: 0.9}, Anyone: &member, Members: []api.Score{member, member},
		Mean: &api.Score{Name: "plain mean", Counted: 10, Accuracy: 0.8}, Always: api.Score{Name: "always no", Counted: 10},
	}
	report.AddCells(&e)
	if c, line := e.Cells.Columns[0], e.Cells.Lines[0]; c.Title+c.Label+line.Name+line.Label != "right"+"accuracy"+"together"+"ensemble" {
		t.Errorf("got %+v and %+v", c, line)
	}
	rows := report.New(e, report.Columns{}).Cells()
	got := strings.Join(rows[0], "|")
	for _, row := range rows[1:] {
		got += "|" + row[0]
	}
	const want = "NAME|ACCURACY|95% CI|WEIGHT|" +
		"ensemble|ensemble (for anyone)|together|together|unweighted mean|baseline (always no)"
	if got != want {
		t.Errorf("got %s", got)
	}
}

func TestReportHidesSmallCounts(t *testing.T) {
	for _, c := range []struct {
		least, rows, answered int
		confusion             [][]int
		want                  string
	}{
		{20, 400, 400, [][]int{{399, 0}, {1, 0}}, "ill is rare: fewer than 20 rows have it"},
		{0, 400, 400, [][]int{{399, 0}, {1, 0}}, "ill is rare: fewer than 5 rows have it"},
		{20, 400, 400, [][]int{{368, 1}, {28, 3}}, "Ranges keep counts below 20 private"},
		{20, 400, 400, [][]int{{369, 0}, {3, 28}}, "Ranges keep counts below 20 private"},
		{20, 400, 400, [][]int{{369, 0}, {31, 0}}, "recalled 0 of its 31 rows, with 0 false positives"},
		{20, 400, 3, nil, "bo: predicted fewer than 20 rows"},
		{20, 12, 3, nil, "Evaluated on fewer than 20 rows"},
	} {
		all := api.Score{Name: "ana", Counted: c.rows}
		e := api.Evaluation{
			About: fmt.Sprintf("Evaluated on your %d rows.", c.rows), Joint: all, Members: []api.Score{all, {Name: "bo", Counted: c.answered}},
			Classes: []string{"well", "ill"}, Confusion: c.confusion, MinRows: c.least,
		}
		report.AddCells(&e)
		page, err := report.Page(e, report.Columns{}, "", time.Time{})
		small := regexp.MustCompile(`\b(1|3|12)( of| such| rows| false|</td>)`).Find(page)
		if err != nil || small != nil || !strings.Contains(string(page), c.want) {
			t.Errorf("it lacks %q, or has %q: %v", c.want, small, err)
		}
	}
}
