package validation_test

import (
	"fmt"
	"slices"
	"testing"

	"caucus/node/scoring/validation"
	"caucus/node/team"
)

func withoutVotes(rows []validation.Row, voter int) {
	for _, row := range rows {
		row.Votes[voter] = validation.NoVote
	}
}

func TestAFewLabelledRowsDoNotScoreTheEnsemble(t *testing.T) {
	bo := builtIn("bo", 0.7).with(func(c *team.Card) { c.Digest = "other" })
	for labelled, want := range map[int]int{0: 0, 1: 0, 19: 0, 20: 20} {
		t.Run(fmt.Sprint(labelled, " rows"), func(t *testing.T) {
			e := newClass(1, builtIn("ana", 0.8), bo).evidence(labelled)
			withoutVotes(e.Table, 1)
			r := validation.Run(e)
			scored := 0
			if board := r.Leaderboard("", ""); board.HasTeam() {
				scored = board.Joint.Counted
			}
			if scored != want || r.Own.Worth.Rows != want {
				t.Errorf("the ensemble is scored on %d rows, and compared on %d; want %d", scored, r.Own.Worth.Rows, want)
			}
		})
	}
}

func TestAFileSaysWhoseVotesAreMissing(t *testing.T) {
	server := member{name: "cy", card: card("flask", "same", "")}
	c := newClass(1, builtIn("ana", 0.8), builtIn("bo", 0.8), server)
	rows := c.rows(50, false)
	withoutVotes(rows[1:], 1)
	withoutVotes(rows, 2)
	board := validation.Run(validation.Evidence{View: c.view}).NewLeaderboardBuilder("", "")
	board.AddFile(rows)
	e := board.OfFile(len(rows), false)
	if !slices.Contains(e.Notes, "the ensemble's score includes bo on only 1 of its 50 rows") {
		t.Errorf("the notes are %q", e.Notes)
	}
	if note := e.Members[2].Note; note != "no prediction for any row" {
		t.Errorf("an app that fails on new rows has the note %q", note)
	}
}
