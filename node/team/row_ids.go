package team

import (
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/node/input"
)

// RowIDs is on the card of a member that matches rows by an id column (--id). It has no id.
type RowIDs struct {
	Column string               `json:"column"`
	Table  rowmatch.Sketch      `json:"table,omitzero"` // of the training table
	Lent   rowmatch.Association `json:"lent,omitzero"`  // of the rows whose predictions it lends
}

// Matches reports whether both members match rows by id, and equal ids mean the same training rows. Either may be nil.
func (ids *RowIDs) Matches(other *RowIDs) bool {
	return ids != nil && other != nil && ids.Table.Matches(other.Table)
}

// IDColumn returns the name of the member's id column, or "" if it matches rows only by their cells.
func (c Card) IDColumn() string {
	if c.RowIDs == nil {
		return ""
	}
	return c.RowIDs.Column
}

// IsTrainingRow reports for each asked row whether it is the row of this node's table that has its id.
type IsTrainingRow func(asked input.Rows, ids []string) []bool

// IDsOf returns the id under which each asked row may be found in lent predictions, or "". It returns nil if this node has no
// id column, or the rows lack it. A training row gets "", because a test row may have the same id.
func (v *View) IDsOf(asked input.Rows) []string {
	if v.Self.RowIDs == nil {
		return nil
	}
	ids := asked.Texts(v.Self.RowIDs.Column)
	for i, cell := range ids {
		ids[i] = rowmatch.NormalID(cell)
	}
	if ids == nil || v.isTrainingRow == nil {
		return ids
	}
	for i, isTraining := range v.isTrainingRow(asked, ids) {
		if isTraining {
			ids[i] = ""
		}
	}
	return ids
}

// MatchedByID returns m set up to look up exactly these rows in its lent predictions, by id where their cells are not found.
// ids is the result of IDsOf. It returns m itself if ids don't apply. otherRows is true if m's answers for these ids were
// evidently made for another table. asker is this node's card.
func (m *Member) MatchedByID(rows []ml.Row, ids []string, asker *Profile) (_ *Member, otherRows bool) {
	answers, isAnswers := m.Model.(LentPredictions)
	if !isAnswers || ids == nil || m.LentInUse == nil || m.LentInUse.Profile == nil || m.LentInUse.Profile.RowIDs == nil {
		return m, false
	}
	lender := m.LentInUse.Profile
	lent := lender.RowIDs.Lent
	if asker.RowIDs.Matches(lender.RowIDs) { // the training rows are the same, so a column that differs is recoded or rescaled
		lent.Splits = slices.DeleteFunc(slices.Clone(lent.Splits), func(s rowmatch.Split) bool { return asker.isRecoded(lender, s.Column) })
	}
	byID, ok := answers.WithIDs(rows, ids, lent)
	if !ok {
		return m, true
	}
	matched := *m
	matched.Model = byID
	return &matched, false
}

// isRecoded reports whether p has other values than other in the column with this index on other's card, which may be invalid.
func (p *Profile) isRecoded(other *Profile, column int) bool {
	if column < 0 || column >= len(other.Columns) {
		return false
	}
	j := p.Names.FindFor(other.Names, other.Columns[column].Name)
	return j >= 0 && differ(p.Columns[j], other.Columns[column])
}
