package heldout

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/train"
	"caucus/node/team"
)

// HasCellsOf reports whether m cross-validated its model on exactly the values in this node's table, or in some of the
// table's columns. For rows that are matched by id, nearly the same values are enough. h may be nil.
func (h *Votes) HasCellsOf(m *team.Member) bool {
	switch {
	case h == nil || m.Match < team.SameOrder:
		return false
	case m.Match == team.SameCells:
		return true
	}
	var used []string
	for j, c := range m.Columns {
		if _, isSpare := slices.BinarySearch(m.Spare, j); !isSpare {
			used = append(used, c.Name)
		}
	}
	if m.Match == team.SameIDs {
		own := h.team.CurrentView().Self.Names // a notebook's card also has the nearly empty columns, which a teammate may have filled
		return !slices.ContainsFunc(used, func(name string) bool {
			isKnown := own.Has(name) || ml.FindName(ml.Names(h.Table.Columns), name) >= 0
			return !isKnown || h.RowIDs.Table.Differs(m.RowIDs.Table, name)
		})
	}
	return m.LeakCheck.Cells != "" && m.LeakCheck.Cells == h.digestOfColumns(m.ID, used)
}

func (h *Votes) digestOfColumns(member identity.ID, names []string) string {
	return rowmatch.ColumnDigest(h.Table, h.Table.Columns, names, h.hashes.Order, string(member))
}

// UnusedColumns returns the indexes of the columns that a model is known not to rely on. These are the columns that its
// table t lacks and, for a built-in model fitted on t, those that alone explain under 10% of the target and have low
// permutation importance.
func UnusedColumns(model ml.Model, t *dataset.Dataset) (spare []int) {
	const little = 0.1
	card, relies := model.Card(), map[string]bool{}
	isFitted := train.IsFittedOn(model, t)
	for _, c := range t.Columns {
		relies[c.Name] = !isFitted || c.Tells == 0 || c.Tells >= 100*little // 0 means not measured
	}
	for k, name := range card.Facts.ImportantFeatures() {
		relies[name] = relies[name] || card.Facts.Relies[k].Loss >= little
	}
	for j, c := range card.Columns {
		if !relies[c.Name] {
			spare = append(spare, j)
		}
	}
	return spare
}
