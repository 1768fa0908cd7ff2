// Package report lays out an api.Evaluation for people: as a table for the terminal, and as a page to print.
package report

import (
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
)

// Columns says which more columns are wanted.
type Columns struct{ AUC, LogLoss bool }

// A Board is a scoreboard in words.
type Board struct {
	Titles  []string // of the cells of a line
	Lines   []Line
	Remarks []string // sentences about members
	Missing []string // why a wanted column is empty
}

// A Line is one member, or a way to answer.
type Line struct {
	Name, Model string
	Cells       []string
	IsJoint     bool
	IsMember    bool

	// For a bar, from 0 to 1: how often it is right, or how far off it is beside the worst.
	Length, Low, High float64
}

// A column is one figure of each line.
type column struct {
	title string
	cell  func(api.Score) string
}

// New lays out an evaluation. It may come from an earlier release, and lack some figures.
func New(e api.Evaluation, wanted Columns) Board {
	b := Board{Remarks: remarks(e), Missing: missing(e.Joint, wanted)}
	columns := labelColumns(e, wanted)
	if e.Joint.Number != nil {
		columns = numberColumns(e.Joint.Number.Error)
	}
	members := e.Ranking()
	lines := slices.Concat(joint(e), members)
	firstMember := len(lines) - len(members)
	if e.Mean != nil && columns[0].cell(*e.Mean) != columns[0].cell(e.Joint) {
		lines = append(lines, *e.Mean)
	}
	if e.Always.Name != "" {
		lines = append(lines, e.Always)
	}
	if slices.ContainsFunc(lines, func(s api.Score) bool { return s.Counted > 0 && s.Counted != e.Joint.Counted }) {
		columns = append(columns, column{"ROWS", func(s api.Score) string { return fmt.Sprint(s.Counted) }})
	}
	hasCounts := len(members) > 1 && slices.ContainsFunc(members, func(s api.Score) bool { return s.Counts > 0 })
	for _, c := range columns {
		b.Titles = append(b.Titles, c.title)
	}
	if hasCounts {
		b.Titles = append(b.Titles, "COUNTS")
	}
	hasAnyone := hasCounts && members[0].CountsAnyone != nil
	if hasAnyone {
		b.Titles = append(b.Titles, "FOR ANYONE")
	}
	for i, s := range lines {
		line := Line{Name: s.Name, Model: s.Model, IsJoint: i < firstMember, IsMember: i >= firstMember && i < firstMember+len(members)}
		line.Length, line.Low, line.High = bar(s, lines)
		if line.Cells = cells(s, columns); i >= firstMember+len(members) { // these are only there to compare with
			line.Cells[1] = ""
		}
		if hasCounts && line.IsMember {
			line.Cells = append(line.Cells, fmt.Sprintf("%.0f%%", 100*s.Counts))
		}
		if hasAnyone && s.CountsAnyone != nil {
			line.Cells = append(line.Cells, fmt.Sprintf("%.0f%%", 100**s.CountsAnyone))
		}
		b.Lines = append(b.Lines, line)
	}
	return b
}

// joint returns the scores of the joint answer. There are none if only one member was measured.
func joint(e api.Evaluation) []api.Score {
	switch {
	case !e.HasTeam():
		return nil
	case e.Anyone == nil:
		return []api.Score{e.Joint}
	}
	anyone := *e.Anyone
	anyone.Name = "together, for anyone"
	return []api.Score{e.Joint, anyone}
}

func cells(s api.Score, columns []column) []string {
	cells := make([]string, len(columns))
	if s.Counted == 0 {
		cells[0] = "-"
		return cells
	}
	for i, c := range columns {
		cells[i] = c.cell(s)
	}
	return cells
}

func labelColumns(e api.Evaluation, wanted Columns) []column {
	digits := 0
	if e.Joint.Counted >= 1000 {
		digits = 1
	}
	columns := []column{
		{"RIGHT", func(s api.Score) string { return fmt.Sprintf("%.*f%%", digits, 100*s.Accuracy) }},
		{"LIKELY", func(s api.Score) string { return fmt.Sprintf("%.0f to %.0f%%", 100*s.Low, 100*s.High) }},
	}
	if wanted.AUC || e.Joint.AUCRange != nil {
		columns = append(columns, column{"AUC", func(s api.Score) string {
			if len(s.AUCRange) == 2 {
				return fmt.Sprintf("%s (%.2f to %.2f)", threeDigits(s.AUC), s.AUCRange[0], s.AUCRange[1])
			}
			return threeDigits(s.AUC)
		}})
	}
	if wanted.LogLoss {
		columns = append(columns, column{"LOG LOSS", func(s api.Score) string { return threeDigits(s.LogLoss) }})
	}
	return columns
}

func threeDigits(score *float64) string {
	if score == nil {
		return ""
	}
	return fmt.Sprintf("%.3f", *score)
}

// numberColumns shows as many digits as matter beside the usual error.
func numberColumns(usual float64) []column {
	text := func(off float64) string { return ml.Thousands(ml.Round(off, usual/10)) }
	of := func(cell func(api.NumberScore) string) func(api.Score) string {
		return func(s api.Score) string {
			if s.Number == nil {
				return ""
			}
			return cell(*s.Number)
		}
	}
	return []column{
		{"USUALLY OFF BY", of(func(n api.NumberScore) string { return text(n.Error) })},
		{"LIKELY", of(func(n api.NumberScore) string {
			if n.High == 0 {
				return ""
			}
			return text(n.Low) + " to " + text(n.High)
		})},
		{"RMSE", of(func(n api.NumberScore) string { return text(n.RMSE) })},
		{"R²", of(func(n api.NumberScore) string { return fmt.Sprintf("%.2f", n.R2) })},
	}
}

func bar(s api.Score, all []api.Score) (length, low, high float64) {
	if s.Number == nil {
		return s.Accuracy, s.Low, s.High
	}
	longest := 1e-300
	for _, other := range all {
		if other.Number != nil {
			longest = max(longest, other.Number.Error, other.Number.High)
		}
	}
	return s.Number.Error / longest, s.Number.Low / longest, s.Number.High / longest
}

// remarks returns a sentence for each note on a member. Members with the same note share it.
func remarks(e api.Evaluation) (sentences []string) {
	var notes []string
	names := map[string][]string{}
	for _, s := range e.Ranking() {
		if s.Note != "" && names[s.Note] == nil {
			notes = append(notes, s.Note)
		}
		names[s.Note] = append(names[s.Note], s.Name)
	}
	for _, note := range notes {
		sentences = append(sentences, strings.Join(names[note], ", ")+": "+note+".")
	}
	return sentences
}

func missing(joint api.Score, wanted Columns) []string {
	switch {
	case !wanted.AUC && !wanted.LogLoss || joint.Counted == 0:
	case joint.Number != nil:
		return []string{"AUC and log loss are for labels, and the team predicts a number"}
	case joint.LogLoss == nil:
		return []string{"this node is too old for AUC and log loss: update caucus there"}
	case wanted.AUC && joint.AUC == nil:
		return []string{"the AUC needs rows with different right answers"}
	}
	return nil
}

// Cells returns the titles and all lines, each with its name first.
func (b Board) Cells() [][]string {
	rows := [][]string{append([]string{"NAME"}, b.Titles...)}
	for _, line := range b.Lines {
		row := append([]string{line.Name}, line.Cells...)
		for len(row) < len(rows[0]) { // so that the columns go on below
			row = append(row, "")
		}
		rows = append(rows, row)
	}
	return rows
}
