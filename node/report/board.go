package report

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/csv"
	"errors"
	"fmt"
	"html/template"
	"strconv"
	"time"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
)

//go:embed board.html
var boardText string

var boardPage = template.Must(template.New("board").Parse(boardText))

// Why there is no report.
var (
	ErrNothing = errors.New("nothing was measured")
	ErrNoBoard = errors.New("only the board of a test can be saved as CSV, and your team has none. Name a file such as report.html")
)

// File returns the report of an evaluation, or of its board if it has one. ending is .html, or .csv for a board.
func File(e api.Evaluation, wanted Columns, ending, version string, now time.Time) ([]byte, error) {
	var file bytes.Buffer
	switch {
	case e.Board == nil && ending == ".csv":
		return nil, ErrNoBoard
	case e.Board == nil && e.Joint.Counted == 0:
		return nil, ErrNothing
	case e.Board == nil:
		return Page(e, wanted, version, now)
	case ending != ".csv":
		err := boardPage.Execute(&file, map[string]any{"Title": Title(e.Board), "Board": e.Board, "Cells": Entries(e.Board), "Version": version, "Now": now})
		return file.Bytes(), err
	}
	rows := [][]string{{"rank", "name", "model", map[bool]string{false: "accuracy", true: "mean_absolute_error"}[e.Board.IsNumber], "tries", "note"}}
	for _, entry := range e.Board.Entries {
		rank, figure := "", ""
		if entry.Rank > 0 {
			rank, figure = strconv.Itoa(entry.Rank), ml.Number(ml.Digits(entry.Figure, 6)).String()
		}
		rows = append(rows, []string{rank, table.NoFormula(entry.Name), table.NoFormula(entry.Model), figure, strconv.Itoa(entry.Tries), table.NoFormula(cmp.Or(entry.Reason, entry.Note))})
	}
	file.WriteString("\ufeff") // else Excel shows the accents in names wrongly
	err := csv.NewWriter(&file).WriteAll(rows)
	return file.Bytes(), err
}

// Title says what a board is about.
func Title(b *api.Board) string {
	return fmt.Sprintf("%s on the %s rows that %s keeps as a test", b.Target, ml.Thousands(strconv.Itoa(b.Rows)), b.Keeper)
}

// Entries returns the titles of a board, and a line for each member.
func Entries(b *api.Board) [][]string {
	rows := [][]string{{"RANK", "NAME", "MODEL", map[bool]string{false: "RIGHT", true: "USUALLY OFF BY"}[b.IsNumber], "TRIES", ""}}
	for _, e := range b.Entries {
		rank, figure, note := "-", "-", cmp.Or(e.Reason, e.Note)
		if e.Rank > 0 {
			rank, figure = strconv.Itoa(e.Rank), e.Text
		}
		if note == "" && e.Away {
			note = "away"
		}
		rows = append(rows, []string{rank, e.Name, e.Model, figure, strconv.Itoa(e.Tries), note})
	}
	return rows
}
