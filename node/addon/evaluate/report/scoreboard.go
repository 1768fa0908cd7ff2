// Package report lays out an api.Evaluation for people: as a table for the terminal, and as a page to print.
package report

import (
	"strings"

	"caucus/node/api"
)

// Columns selects optional columns.
type Columns struct{ AUC, LogLoss bool }

// A Board is the scoreboard as the terminal and the printed report show it.
type Board struct {
	Titles  []string // column titles, without the column of names
	Lines   []Line
	Remarks []string // sentences about members
	Missing []string // why a requested column is empty
}

// A Line is a line of the scoreboard with one cell for each of Board.Titles.
type Line struct {
	api.CellLine
	Cells []string
}

// New lays out the cells of an evaluation, with the default columns and the wanted ones.
func New(e api.Evaluation, wanted Columns) Board {
	if e.Cells == nil { // nodes before 0.7.0 send no cells
		AddCells(&e)
	}
	b := Board{Remarks: e.Cells.Remarks, Missing: missing(e.Joint, wanted)}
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
		b.Titles = append(b.Titles, strings.ToUpper(column.Title))
		for i, line := range b.Lines {
			cell := line.Text[column.Title]
			if line.Kind == api.LineBaseline && column.Title == likely { // a baseline is only there for comparison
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
		return []string{"AUC and log loss are for labels, and the team predicts a number"}
	case joint.LogLoss == nil:
		return []string{"this node is too old for AUC and log loss: update caucus there"}
	case wanted.AUC && joint.AUC == nil:
		return []string{"the AUC needs rows with different right answers"}
	}
	return nil
}

// Cells returns the table for the terminal: the titles, then each line with its name first.
func (b Board) Cells() [][]string {
	rows := [][]string{append([]string{"NAME"}, b.Titles...)}
	for _, line := range b.Lines {
		rows = append(rows, append([]string{line.Name}, line.Cells...))
	}
	return rows
}
