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

// Page returns a page to print or send. It leaves out the notes of the evaluation, which can name values of rows.
// And it tells no number of rows that is smaller than --groups.
func Page(e api.Evaluation, wanted Columns, version string, now time.Time) ([]byte, error) {
	e = withoutFewRows(e)
	var page bytes.Buffer
	err := pages.Execute(&page, struct {
		api.Evaluation
		Board
		Rare    []string
		Version string
		Now     time.Time
	}{e, New(e, wanted), finding.Texts(metrics.Rare(e, e.Least)), version, now})
	return page.Bytes(), err
}

func withoutFewRows(e api.Evaluation) api.Evaluation {
	e.Least = max(e.Least, ml.LeastRows) // a node before 0.6.0 does not say it
	if e.Joint.Counted < e.Least {
		e.About = "Measured on " + e.Count(e.Joint.Counted) + " rows."
	}
	e.Members = slices.Clone(e.Members)
	for i, s := range e.Members {
		if s.Counted > 0 && s.Counted < min(e.Least, e.Joint.Counted) {
			e.Members[i] = api.Score{Name: s.Name, Model: s.Model, Note: "answered " + e.Count(s.Counted) + " rows"}
		}
	}
	AddCells(&e) // the cells from the node still show the small counts
	return e
}
