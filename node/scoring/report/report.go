// Package report lays out an api.Evaluation for people: as a table for the terminal, and as a page to print.
package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"
	"time"

	"caucus/internal/plain"
	"caucus/ml"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/scoring/metrics"
)

// Columns selects optional columns.
type Columns struct{ AUC, LogLoss bool }

// A Leaderboard is the leaderboard as the terminal and the printed report show it.
type Leaderboard struct {
	Titles  []string // column titles, without the column of names
	Lines   []Line
	Remarks []string // sentences about members
	Missing []string // why a requested column is empty

	Gains [][]string // see api.Cells
}

// A Line is a line of the leaderboard with one cell for each of Leaderboard.Titles.
type Line struct {
	api.CellLine
	Cells []string
}

// New builds the leaderboard from e.Cells (see AddCells), with the default columns plus the optional ones set in wanted.
func New(e api.Evaluation, wanted Columns) Leaderboard {
	b := Leaderboard{Remarks: e.Cells.Remarks, Missing: missing(e.Joint, wanted), Gains: e.Cells.Gains}
	for _, line := range e.Cells.Lines {
		if !line.Optional {
			b.Lines = append(b.Lines, Line{CellLine: line})
		}
	}
	isWanted := map[string]bool{auc: wanted.AUC, logLoss: wanted.LogLoss}
	for _, column := range e.Cells.Columns {
		if column.Optional && !isWanted[column.Title] {
			continue
		}
		b.Titles = append(b.Titles, strings.ToUpper(column.Label))
		for i, line := range b.Lines {
			cell := line.Text[column.Title]
			if line.Kind == api.LineBaseline && column.Title == confidenceInterval { // a baseline needs no confidence interval
				cell = ""
			}
			b.Lines[i].Cells = append(line.Cells, cell)
		}
	}
	return b
}

func missing(joint api.Score, wanted Columns) []string {
	switch {
	case !wanted.AUC && !wanted.LogLoss || joint.Counted == 0:
	case joint.Number != nil:
		return []string{"AUC and log loss apply to classification, and this is a regression task"}
	case wanted.AUC && joint.AUC == nil:
		return []string{"AUC is undefined: all rows have the same true class"}
	}
	return nil
}

// Cells returns the table for the terminal: the titles, then each line with its name first.
func (b Leaderboard) Cells() [][]string {
	rows := [][]string{append([]string{"NAME"}, b.Titles...)}
	for _, line := range b.Lines {
		rows = append(rows, append([]string{line.Label}, line.Cells...))
	}
	return rows
}

//go:embed report.html
var reportText string

var pages = template.Must(template.New("report").Funcs(template.FuncMap{
	"percent": func(share float64) string { return fmt.Sprintf("%.1f%%", 100*share) },
}).Parse(reportText))

// Page returns the leaderboard as an HTML page to print or send. For privacy, it has no values of rows, and hides
// row counts below e.MinRows (set by --groups): see shareableNotes, redactSmallCounts and newConfusionTable.
func Page(e api.Evaluation, wanted Columns, version string, now time.Time) ([]byte, error) {
	e = redactSmallCounts(e)
	confusion := newConfusionTable(e)
	if hasSmallClass(e) {
		wanted = Columns{} // they would be empty
	}
	var page bytes.Buffer
	err := pages.Execute(&page, struct {
		api.Evaluation
		Leaderboard
		Matrix         confusionTable
		Rare           []string
		ShareableNotes []string
		HasSmallClass  bool
		Version        string
		Now            time.Time
	}{e, New(e, wanted), confusion, rareClasses(e, confusion), shareableNotes(e), hasSmallClass(e), version, now})
	return []byte(plain.Text(page.String())), err
}

// rareClasses returns the sentences on rare classes, except those whose exact counts would reveal a small count.
func rareClasses(e api.Evaluation, confusion confusionTable) []string {
	if confusion.HasRanges { // even "fewer than 5 rows have it" would narrow the ranges
		return nil
	}
	if newMatrix(e.ConfusionAnyone, e.MinRows).hasSmall() {
		e.ConfusionAnyone = nil
	}
	found := metrics.Rare(e, e.MinRows)
	if confusion.IsHidden || newMatrix(e.Confusion, e.MinRows).hasSmall() {
		found = slices.DeleteFunc(found, func(n note.Note) bool { return n.Code == note.RareLabel.Code })
	}
	return found.Texts()
}

func redactSmallCounts(e api.Evaluation) api.Evaluation {
	e.MinRows = max(e.MinRows, ml.MinRows) // an evaluation without a minimum must not reveal all counts
	if e.Joint.Counted < e.MinRows {
		e.About = "Evaluated on " + e.Count(e.Joint.Counted) + " rows."
	}
	e.Members = slices.Clone(e.Members)
	for i, s := range e.Members {
		if s.Counted > 0 && s.Counted < min(e.MinRows, e.Joint.Counted) {
			e.Members[i] = api.Score{Name: s.Name, Model: s.Model, Note: "predicted " + e.Count(s.Counted) + " rows"}
		}
	}
	m := newMatrix(e.Confusion, e.MinRows)
	hadAUC := e.Joint.AUCRange != nil
	editScores(&e, func(s *api.Score) {
		if s.AUC != nil && m.hasSmall() && math.Abs(*s.AUC-m.hardAUC()) < 0.001 {
			s.AUC, s.AUCRange = nil, nil
		}
		if m.hasSmall() { // with the accuracy, it gives the confusion matrix
			s.Balanced = nil
		}
		if s.Counted != e.Joint.Counted { // the interval gives the class sizes among this member's rows, which may be small
			s.AUCRange = nil
		}
		if s.Number != nil && m.isSmall(s.Counted) { // the interval and the RMSE give the number of rows
			s.Number = &api.NumberScore{Error: s.Number.Error, RMSE: s.Number.RMSE, R2: s.Number.R2}
		}
	})
	if hadAUC && e.Joint.AUCRange == nil {
		dropFromVerdict(&e, note.NoBetter) // it depends on the hidden AUC
	}
	if m.hasSmall() && e.Metric == metric.BalancedAccuracy {
		dropFromVerdict(&e, note.ChooseFor)
		e.Gains = nil // this node's own has the ensemble's figure
	}
	minErrors := 0
	if hasSmallClass(e) {
		hideClassSizes(&e)
		minErrors = e.MinRows // a model that never predicts the small class may have exactly its rows as errors
	}
	addCells(&e, minErrors) // rebuild the table, whose text still shows the counts removed above
	return e
}

// hideClassSizes removes the figures from which the size of a class can be computed. The baseline's errors are the rows of
// the other classes. The AUC's interval is a formula of the class sizes, and its steps depend on them. The log loss of a
// constant prediction, or of a class that no model knows, grows with them.
func hideClassSizes(e *api.Evaluation) {
	e.Always = api.Score{}
	editScores(e, func(s *api.Score) { s.AUC, s.AUCRange, s.LogLoss, s.Balanced = nil, nil, nil, nil })
	dropFromVerdict(e, note.ChooseFor) // it quotes a score
	dropFromVerdict(e, note.NoBetter)
}

func dropFromVerdict(e *api.Evaluation, kind *note.Kind) {
	for _, f := range e.Findings {
		if f.Code == kind.Code {
			e.Verdict = strings.TrimSpace(strings.Replace(e.Verdict, f.Text, "", 1))
		}
	}
}

// editScores applies edit to the score of each member and ensemble. e.Members must not be shared.
func editScores(e *api.Evaluation, edit func(*api.Score)) {
	edit(&e.Joint)
	for i := range e.Members {
		edit(&e.Members[i])
	}
	for _, optional := range []**api.Score{&e.Anyone, &e.Mean} {
		if *optional != nil {
			*optional = new(**optional)
			edit(*optional)
		}
	}
}
