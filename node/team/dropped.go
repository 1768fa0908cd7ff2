package team

import (
	"slices"

	"caucus/ml"
	"caucus/node/input"
)

// KeepLocal enforces --drop: the features that dropped returns for a member's columns are blank in every row that goes to
// its node. Call it before the cluster starts.
func (t *Team) KeepLocal(dropped func(features []ml.Column) []string) { t.droppedAmong = dropped }

// blanks are the features of a remote model that get no value from this node.
type blanks struct {
	indexes []int
	others  input.Names // its other features; unset if there are no indexes
}

func (t *Team) blanksFor(features []ml.Column) (b blanks) {
	if t.droppedAmong == nil {
		return b
	}
	dropped := t.droppedAmong(features)
	if dropped == nil {
		return b
	}
	var others []ml.Column
	for j, c := range features {
		if slices.Contains(dropped, c.Name) {
			b.indexes = append(b.indexes, j)
		} else {
			others = append(others, c)
		}
	}
	b.others = input.NamesOf(others)
	return b
}

// apply returns the rows without the values, and without their original text. It does not modify its argument.
func (b blanks) apply(rows []ml.Row) []ml.Row {
	hasValue := func(row ml.Row) bool {
		return slices.ContainsFunc(b.indexes, func(j int) bool { return row.At(j) != ml.Value{} })
	}
	if b.indexes == nil || !slices.ContainsFunc(rows, hasValue) {
		return rows
	}
	rows = ml.CloneRows(rows)
	for _, row := range rows {
		for _, j := range b.indexes {
			row[j] = ml.Value{}
		}
	}
	return rows
}

// A blanking model runs on another member's machine.
type blanking interface{ blanks() blanks }

// blanks is empty for a model on this machine.
func (m *Member) blanks() blanks {
	if peer, isRemote := m.Model.(blanking); isRemote {
		return peer.blanks()
	}
	return blanks{}
}

// Received returns the rows, which are in the member's column order, as its model gets them.
func (m *Member) Received(rows []ml.Row) []ml.Row { return m.blanks().apply(rows) }

// Receives reports whether the member's model gets the values of a column, or one-hot columns made from them.
func (m *Member) Receives(column string) bool {
	if b := m.blanks(); b.indexes != nil {
		return b.others.Has(column)
	}
	return m.Names.Has(column)
}
