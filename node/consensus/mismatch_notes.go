package consensus

import (
	"slices"

	"caucus/ml"
	"caucus/node/api"
)

// findingNotes returns the first few differences between the members' tables that affect this answer.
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
		case api.InTask: // an excluded member matters only if it predicts the same target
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

// isGiven reports whether the question has a value in a column.
func (r *Round) isGiven(column string) bool {
	j := r.Rows.Find(column)
	return j >= 0 && r.Rows.HasValue(j)
}
