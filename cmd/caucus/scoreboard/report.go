package scoreboard

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"time"

	"caucus/node/api"
)

//go:embed report.html
var reportText string

var report = template.Must(template.New("report").Funcs(template.FuncMap{
	"percent": func(share float64) string { return fmt.Sprintf("%.1f%%", 100*share) },
}).Parse(reportText))

// Report returns a page to print or send. It leaves out the notes of the evaluation, which can name values of rows.
func Report(e api.Evaluation, wanted Columns, version string, now time.Time) ([]byte, error) {
	var page bytes.Buffer
	err := report.Execute(&page, struct {
		api.Evaluation
		Board
		Version string
		Now     time.Time
	}{e, New(e, wanted), version, now})
	return page.Bytes(), err
}
