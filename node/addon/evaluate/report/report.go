package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/addon/evaluate/finding"
	"caucus/node/addon/evaluate/metrics"
	"caucus/node/api"
)

//go:embed report.html
var reportText string

var pages = template.Must(template.New("report").Funcs(template.FuncMap{
	"percent": func(share float64) string { return fmt.Sprintf("%.1f%%", 100*share) },
}).Parse(reportText))

// Page returns the scoreboard as an HTML page to print or send. For privacy, it leaves out the notes, which can quote
// values of rows, and hides row counts below --groups.
func Page(e api.Evaluation, wanted Columns, version string, now time.Time) ([]byte, error) {
	e = redactSmallCounts(e)
	var page bytes.Buffer
	err := pages.Execute(&page, struct {
		api.Evaluation
		Board
		Rare    []string
		Version string
		Now     time.Time
	}{e, New(e, wanted), finding.Texts(metrics.Rare(e, e.MinRows)), version, now})
	return page.Bytes(), err
}

func redactSmallCounts(e api.Evaluation) api.Evaluation {
	e.MinRows = max(e.MinRows, ml.MinRows) // nodes before 0.6.0 send no minimum
	if e.Joint.Counted < e.MinRows {
		e.About = "Measured on " + e.Count(e.Joint.Counted) + " rows."
	}
	e.Members = slices.Clone(e.Members)
	for i, s := range e.Members {
		if s.Counted > 0 && s.Counted < min(e.MinRows, e.Joint.Counted) {
			e.Members[i] = api.Score{Name: s.Name, Model: s.Model, Note: "answered " + e.Count(s.Counted) + " rows"}
		}
	}
	AddCells(&e) // the cells from the node still show the small counts
	return e
}
