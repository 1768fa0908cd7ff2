package validation_test

import (
	"strings"
	"testing"

	"caucus/node/scoring/validation"
	"caucus/node/team"
)

// elsewhere puts the rows where no teammate has training rows, so that only the AUC can show a swap.
func elsewhere(rows []validation.Row) []validation.Row {
	for k := range rows {
		rows[k].Density = []float64{2, 0}
	}
	return rows
}

// invert makes a voter give each class the probability of the other.
func invert(rows []validation.Row, voter int) []validation.Row {
	for _, row := range rows {
		b := &row.Votes[voter]
		b.Label, b.Probabilities = 1-b.Label, []float64{b.Probabilities[1], b.Probabilities[0]}
	}
	return rows
}

func TestAnAUCFarBelowChanceMeansSwappedLabels(t *testing.T) {
	for _, c := range []struct {
		name string
		bo   member
		rows int
		want bool
	}{
		{"swapped", lender("bo", 0.8, 0.8), 300, true},
		{"only a little below chance", lender("bo", 0.56, 0.56), 300, false},
		{"too few rows", lender("bo", 0.6, 0.6), 20, false},
		{"out of fold on the same table", builtIn("bo", 0.8), 300, false},
	} {
		class := newClass(1, builtIn("ana", 0.8), c.bo)
		r := validation.Run(validation.Evidence{View: class.view, Table: invert(elsewhere(class.rows(c.rows, true)), 1), TableRows: c.rows})
		if doubt, note := r.Own.Mismatches["bo"], scores(r)[1].Note; doubt.Swapped != c.want || strings.Contains(note, "swapped") != c.want {
			t.Errorf("%s: the doubt is %+v, and the note %q", c.name, doubt, note)
		}
	}
}

func TestASwapOnATestFileHoldsUntilTheTableChanges(t *testing.T) {
	ana, bo := builtIn("ana", 0.8), lender("bo", 0.8, 0.8)
	c := newClass(1, ana, bo)
	e := validation.Evidence{View: c.view}
	isDoubtedAfter := func(file []validation.Row) bool {
		board := validation.Run(e).NewLeaderboardBuilder("", "")
		board.AddFile(file)
		e.FileSwaps = board.UpdateSwaps(e.FileSwaps)
		return validation.Run(e).Own.Mismatches["bo"].Swapped
	}
	for _, step := range []struct {
		name string
		file []validation.Row
		want bool
	}{
		{"the file itself is swapped", invert(invert(c.rows(200, false), 0), 1), false},
		{"bo is swapped", invert(c.rows(200, false), 1), true},
		{"a few rows prove nothing", c.rows(3, false), true},
		{"another file clears bo", c.rows(200, false), false},
		{"bo is swapped again", invert(c.rows(200, false), 1), true},
	} {
		if got := isDoubtedAfter(step.file); got != step.want {
			t.Fatalf("%s: got %v", step.name, got)
		}
	}
	e.View = newClass(1, ana, bo.with(func(c *team.Card) { c.Digest = "fixed" })).view
	if doubts := validation.Run(e).Own.Mismatches; len(doubts) > 0 {
		t.Errorf("bo has another table, and the doubts are %v", doubts)
	}
}
