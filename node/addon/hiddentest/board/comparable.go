package board

import (
	"encoding/json"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/node/team"
)

// This file decides whether a stored score is still comparable after the test was edited, and words the answer.

// whyUnranked says why r has no rank, or returns "". The leaderboard, the saved scores, the ensemble and a member's own
// score all ask it. It reads only r, so it also works for a past test.
func (r result) whyUnranked() string {
	switch {
	case r.Reason != "":
		return r.Reason
	case r.IsRemoved && r.IsMailed:
		return "its model file was replaced or removed"
	case r.IsRemoved:
		return "it was removed from the team"
	}
	return r.whyIncomparable()
}

// whyIncomparable says which edit of the test has made r's score incomparable with new ones, or returns "".
func (r result) whyIncomparable() string {
	if r.HadOtherNumbers {
		return "it was scored before most target values of the test changed"
	}
	return r.Mismatch
}

// tolerance is how many test rows may be edited for a score that keeps its rank: 5%, and at least one.
func (t grader) tolerance() int { return max(1, t.Len()/20) }

// mismatch returns the value for r.Mismatch. p has r's predictions, and is empty if they were not saved.
func (t grader) mismatch(r result, p predictionSet) string {
	if column := t.lacks(r.Columns); column != "" {
		return "it was scored while the test still had the column " + column
	}
	if column := t.gainedColumn(r, p); column != "" {
		return "it was scored while the test lacked the column " + column
	}
	// If the training table has changed too, the model keeps its rank until it is trained on the new one.
	if r.EditedRows > t.tolerance() && r.Table == t.Table {
		return "it was " + editedNote(r.EditedRows)
	}
	return ""
}

// gainedColumn returns a column that r's model had to do without, and that the test has now, or "".
func (t grader) gainedColumn(r result, p predictionSet) string {
	if r.Lacks == "" {
		return ""
	}
	var card team.Card
	_ = json.Unmarshal(p.Submission.Card, &card) // ignore the error: r.Lacks is checked even without a card
	for _, name := range append([]string{r.Lacks}, ml.Names(card.Columns)...) {
		if t.Inputs.Has(name) && !slices.Contains(r.Columns, name) {
			return name
		}
	}
	return ""
}

// editedRows counts the test rows whose features have changed since r's model predicted them (p).
func (t grader) editedRows(r result, p predictionSet) int {
	if p.Asked == nil {
		return 0
	}
	var counts []int
	count := func(before map[uint64]uint64, indexes []int) {
		if slices.Contains(indexes, -1) {
			return
		}
		n := 0
		for id, hash := range t.hashColumns(indexes) {
			if old, ok := before[id]; ok && old != hash {
				n++
			}
		}
		counts = append(counts, n)
	}
	names := p.Columns
	if names == nil { // the score was saved without them
		names = t.Inputs.List
	}
	for _, indexes := range t.locateColumns(names) {
		count(p.Asked, indexes)
	}
	if slices.Contains(t.findColumns(names), -1) { // a column that the model does not use may be gone
		count(p.Used, t.findColumns(r.Columns))
	}
	if counts == nil {
		return r.EditedRows
	}
	return slices.Min(counts)
}

// findColumns returns the index of each name among the test's columns, or -1.
func (t grader) findColumns(names []string) (indexes []int) {
	for _, name := range names {
		indexes = append(indexes, t.Inputs.Find(name))
	}
	return indexes
}

// locateColumns returns the possible indexes of an earlier test's columns. A name that is gone may have become any new one.
func (t grader) locateColumns(names []string) (possible [][]int) {
	indexes := t.findColumns(names)
	var added []int
	for j := range t.Inputs.List {
		if !slices.Contains(indexes, j) {
			added = append(added, j)
		}
	}
	for first := range max(1, len(added)) {
		renamed := slices.Clone(indexes)
		rest := added[first:]
		for j := range renamed {
			if renamed[j] < 0 && len(rest) > 0 {
				renamed[j], rest = rest[0], rest[1:]
			}
		}
		possible = append(possible, renamed)
	}
	return slices.CompactFunc(possible[:min(len(possible), 10)], slices.Equal)
}

// hashColumns returns a hash of each row's cells in some columns, by row id. It returns nil if an index is -1.
func (t grader) hashColumns(indexes []int) map[uint64]uint64 {
	if slices.Contains(indexes, -1) {
		return nil
	}
	hashes := map[uint64]uint64{}
	for i, id := range distinct(t.IDs) {
		if t.HasImages {
			hashes[id] = t.Hashes[i]
		} else {
			hashes[id] = rowmatch.PrintedHash(ml.Row(table.Pick(t.Inputs.Values[i], indexes)))
		}
	}
	return hashes
}

func editedNote(rows int) string {
	return "scored before features changed in " + ml.CountRows(rows) + " of the test"
}

// note returns the caveats of r's score, or "". If r has no rank, it omits what whyUnranked says about the test's edits.
func (r result) note() string {
	var notes []string
	add := func(applies bool, note string) {
		if applies {
			notes = append(notes, note)
		}
	}
	isComparable := r.whyIncomparable() == ""
	add(r.IsRemoved && !isComparable, r.whyIncomparable())
	add(r.IsTooGood, "suspected leakage: it scores far better on the test than on its own rows")
	add(r.ByCopy, "its lent model was scored, which cannot report whether it was trained on test rows")
	add(isComparable && r.IsOutdated, "outdated score from before the test's classes or rows changed, so it is not in the ensemble")
	add(isComparable && r.EditedRows > 0, editedNote(r.EditedRows))
	add(isComparable && r.EditedRows == 0 && r.HadOtherCells, "scored before features of the test changed")
	add(r.HadOtherAnswers, "most test rows of a class were relabelled after it was submitted")
	add(isComparable && r.Lacks != "", "its model uses the column "+r.Lacks+", which the test does not have")
	add(r.NotNow != "", "the score is from its last submission, because now "+r.NotNow)
	return strings.Join(notes, "; ")
}

// withoutColumns returns r for a guest, whose node may not have the columns that r's caveats name.
func (r result) withoutColumns() result {
	r.Lacks = ""
	if r.Mismatch != "" {
		r.Mismatch = "it was scored before the test changed"
	}
	return r
}

// lacks returns the first of columns that was dropped or deleted from the test, or "". A renamed column is still there.
func (t grader) lacks(columns []string) string {
	for _, name := range columns {
		if !t.Inputs.Has(name) && t.Columns.Has(name) {
			return name
		}
	}
	return ""
}
