package report_test

import (
	"encoding/json"
	"html"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/scoring/report"
)

func TestReportIncludesOrRedactsEachNote(t *testing.T) {
	const withheld = "further notes are withheld"
	future := func(rows int) note.Note {
		return note.Note{Code: "future", Text: "a caveat", Values: map[string]any{"rows": rows}}
	}
	for name, c := range map[string]struct {
		note    note.Note
		instead string
	}{
		"narrow CIs":           {note.UngroupedLabelled.With(), ""},
		"missing feature":      {note.ScoredWithout.With("member", "bo", "columns", "age"), ""},
		"large count":          {note.KnownPersons.With("rows", 50, "column", "id"), ""},
		"small count":          {note.KnownPersons.With("rows", 2, "column", "id"), "some new rows had the same id as"},
		"small remainder":      {note.EqualRows.With("rows", 98), "some rows"},
		"quoted cell":          {note.UnknownAnswer.With("rows", 50, "example", "gout"), "true class of some rows"},
		"quoted error":         {note.MissingVotes.With("who", "bo (age 104)"), "on all rows."},
		"rate of a small cell": {note.Balanced.With("balanced", 0.9), withheld},
		"new kind":             {future(50), ""},
		"new kind, few rows":   {future(2), withheld},
	} {
		t.Run(name, func(t *testing.T) {
			score := api.Score{Name: "ana", Counted: 100}
			atNode := api.Evaluation{
				Joint: score, Members: []api.Score{score}, Classes: []string{"a", "b"}, Confusion: [][]int{{48, 2}, {8, 42}},
				Noted: api.NewNoted(note.List{c.note}), Findings: api.NewFindings(c.note),
			}
			var atClient api.Evaluation
			reply, _ := json.Marshal(atNode)
			must.NoError(t, json.Unmarshal(reply, &atClient))
			for _, e := range []api.Evaluation{atNode, atClient} {
				page, err := report.Page(e, report.Columns{}, "", time.Time{})
				has := func(text string) bool { return strings.Contains(html.UnescapeString(string(page)), text) }
				if err != nil || !has(c.instead) || has(c.note.Text) != (c.instead == "") || has(withheld) != (c.instead == withheld) {
					t.Errorf("got %s, %v", page, err)
				}
			}
		})
	}
}
