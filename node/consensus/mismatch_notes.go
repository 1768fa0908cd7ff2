package consensus

import (
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
)

// missingColumnsDoubt warns that the row lacks important columns. It returns "" if the voters that need them have less than
// half of the weight.
func (r *Round) missingColumnsDoubt(row int, t tally) string {
	var names []string
	weight := 0.0
	for i := range r.voters {
		if name := r.missingKeyColumn(&r.voters[i], row); name != "" && t.weights[i] > 0 {
			weight, names = weight+t.weights[i], append(names, name)
		}
	}
	if weight < 0.5 {
		return ""
	}
	return missingColumnsText(names)
}

// missingKeyColumn returns a column that v's model relies on and the row lacks, or "". If that was never measured, as for
// a notebook, the model is taken to rely on those of its columns that a teammate's does.
func (r *Round) missingKeyColumn(v *voter, row int) string {
	switch {
	case v.lacksKeyColumnIn(row):
		return v.lacks[0]
	case len(v.lacks) == 0 || v.Facts.KnowsReliance():
		return ""
	}
	for i := range r.voters {
		if other := &r.voters[i]; other.lacksKeyColumnIn(row) && slices.Contains(v.lacks, other.lacks[0]) {
			return other.lacks[0]
		}
	}
	return ""
}

func (v *voter) lacksKeyColumnIn(row int) bool {
	return v.lacksKeyColumn && v.ballots[row].MissingLoss > 0
}

// missingColumnsNotes warns if a batch lacks a column that some voter relies on. For a single row, missingColumnsDoubt gives
// that warning instead.
func (r *Round) missingColumnsNotes() []string {
	var names []string
	for _, v := range r.voters {
		if v.lacksKeyColumn {
			names = append(names, v.lacks[0])
		}
	}
	if names == nil || !r.Rows.IsBatch() {
		return nil
	}
	return []string{missingColumnsText(names) + " in most or all rows, so predictions can be much worse than the validation score"}
}

// missingColumnsText returns a warning such as "a model relies on age, which is missing". Pass one name per model.
func missingColumnsText(names []string) string {
	who, what := "the models rely", "is"
	if len(names) == 1 {
		who = "a model relies"
	}
	if names = slices.Compact(slices.Sorted(slices.Values(names))); len(names) > 1 {
		what = "are"
	}
	return fmt.Sprintf("%s on %s, which %s missing", who, phrase.NamesAnd(names), what)
}

// findingNotes returns the first few differences between the members' tables that affect this prediction.
func (r *Round) findingNotes() (notes []string) {
	for _, d := range r.Findings() {
		if len(notes) < maxNotes/2 && r.isAffectedBy(d) {
			notes = append(notes, d.Text)
		}
	}
	return notes
}

func (r *Round) isAffectedBy(d api.Difference) bool {
	for _, m := range r.Members {
		if !m.CanVote() || !slices.Contains(d.Members, m.Name) {
			continue
		}
		switch d.Kind {
		case api.InTask: // m cannot vote on this node's task; mention that only if it predicts the same target
			return ml.ColumnKey(m.Target) == ml.ColumnKey(r.Self.Target)
		case api.InAnswer:
			if r.Rows.Len() != 1 {
				return true
			}
			t := r.count(0)
			return t.weights[slices.Index(r.Voters, m)] >= 0.1 || r.anyone(t) != nil
		case api.InName:
			return r.isGiven(d.Columns[0]) != r.isGiven(d.Columns[1])
		}
		return d.Columns == nil || r.isGiven(d.Columns[0])
	}
	return false
}

// isGiven reports whether the request has a value in a column.
func (r *Round) isGiven(column string) bool {
	j := r.Rows.Find(column)
	return j >= 0 && r.Rows.HasValue(j)
}
