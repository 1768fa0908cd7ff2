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
	"strings"
	"time"

	"caucus/internal/plain"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
)

//go:embed board.html
var boardText string

var boardPage = template.Must(template.New("board").Parse(boardText))

// Errors that File returns if there is nothing to write.
var (
	ErrNothing       = errors.New("nothing was evaluated")
	ErrNoLeaderboard = errors.New("only the leaderboard of a hidden test can be saved as CSV, and your team has none. Name a file such as report.html")
)

// File returns an evaluation's report or, if it has one, its hidden test's leaderboard. The file extension (ending) is
// .html, or for a leaderboard also .csv.
func File(e api.Evaluation, wanted Columns, ending, version string, now time.Time) ([]byte, error) {
	switch {
	case e.Board == nil && ending == ".csv":
		return nil, ErrNoLeaderboard
	case e.Board == nil && e.Joint.Counted == 0:
		return nil, ErrNothing
	case e.Board == nil:
		return Page(e, wanted, version, now)
	}
	return LeaderboardFile(e.Board, ending, version, now)
}

// LeaderboardFile returns a hidden test's leaderboard as CSV if the file extension (ending) is .csv, else as a web page.
func LeaderboardFile(b *api.Board, ending, version string, now time.Time) ([]byte, error) {
	var file bytes.Buffer
	if ending != ".csv" {
		err := boardPage.Execute(&file, map[string]any{"Title": Title(b), "Note": plain.Line(b.Note), "Board": b, "Cells": Entries(b), "Version": version, "Now": now})
		return file.Bytes(), err
	}
	cell := func(text string) string { return table.EscapeFormula(plain.Line(text)) }
	rows := [][]string{{"rank", "name", "model", map[bool]string{false: "accuracy", true: "mean_absolute_error"}[b.IsNumber], "tries", "note"}}
	for _, entry := range b.Entries {
		rank, figure := "", ""
		if entry.Rank > 0 {
			rank, figure = strconv.Itoa(entry.Rank), ml.Number(ml.RoundSignificant(entry.Figure, 6)).String()
		}
		note := strings.Trim(cmp.Or(entry.Reason, entry.Note)+"; "+b.Note, "; ")
		rows = append(rows, []string{rank, cell(entry.Name), cell(entry.Model), figure, strconv.Itoa(entry.Tries), cell(note)})
	}
	file.WriteString("\ufeff") // byte order mark: without it, Excel garbles accents in names
	err := csv.NewWriter(&file).WriteAll(rows)
	return file.Bytes(), err
}

// Title returns the heading of a hidden test's leaderboard.
func Title(b *api.Board) string {
	if b.Rows == 0 {
		return "Leaderboard of " + plain.Line(b.Keeper) + "'s hidden test from Caucus 0.6.0"
	}
	return plain.Line(fmt.Sprintf("Leaderboard for %s on %s's hidden test (%s rows)", b.Target, b.Keeper, ml.Thousands(strconv.Itoa(b.Rows))))
}

// Entries returns a leaderboard as a table: the column titles, a line for each member, and the references.
func Entries(b *api.Board) [][]string {
	rows := [][]string{{"RANK", "NAME", "MODEL", map[bool]string{false: "ACCURACY", true: "MAE"}[b.IsNumber], "SUBMISSIONS", ""}}
	for _, e := range b.Entries {
		rank, figure, note := "-", "-", cmp.Or(e.Reason, e.Note)
		if e.Rank > 0 {
			rank, figure = strconv.Itoa(e.Rank), e.Text
		}
		if note == "" && e.Away {
			note = "offline"
		}
		rows = append(rows, []string{rank, plain.Line(e.Name), plain.Line(e.Model), plain.Line(figure), strconv.Itoa(e.Tries), plain.Line(note)})
	}
	if r := b.Together; r != nil {
		rows = append(rows, []string{"", lineLabel(api.LineJoint, r.Name), fmt.Sprint(r.Models, " models"), plain.Line(r.Text), "", ""})
	}
	if r := b.Always; r != nil {
		rows = append(rows, []string{"", plain.Line(lineLabel(api.LineBaseline, r.Name)), "", plain.Line(r.Text), "", ""})
	}
	return rows
}
