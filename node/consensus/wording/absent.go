package wording

import (
	"fmt"
	"slices"

	"caucus/node/consensus"
	"caucus/node/input"
	"caucus/node/team"
)

// CheckTable refuses a file or data frame that has no column for a key feature of this node's model. A teammate's model is no
// reason to refuse: the user need not have its columns, and its vote loses weight without them.
func CheckTable(view *team.View, asked input.Rows, o consensus.Options) error {
	view = view.WithWeights(o.Weights)
	if asked.AreImages() || o.MatchIDs && isMatchedByID(view, asked) {
		return nil
	}
	q := request{view, asked, o.IsOwner}
	for _, m := range ownModels(view) {
		if _, isStored := m.Model.(team.LentPredictions); isStored || m.IsExcluded() {
			continue
		}
		absent := asked.AbsentKeyFeatures(m.Card.Card, m.Names)
		absent = slices.DeleteFunc(absent, func(name string) bool {
			return !q.mayName(name) || name == m.IDColumn() // a notebook's pipeline may take the id, only to drop it
		})
		if len(absent) == 0 {
			continue
		}
		err := asked.AbsentError(m.Card.Card, absent, m.Names.Has)
		if fix := fixFor(view, asked, m); fix != nil && o.IsOwner && !m.IsBuiltIn() {
			return fmt.Errorf("%w. %w", err, *fix)
		}
		return err
	}
	return nil
}

// ownModels returns this node, or the members of the pack that it serves.
func ownModels(view *team.View) []*team.Member {
	packed, isPacked := view.Self.Model.(team.Packed)
	switch {
	case view.Learned.IsPacked:
		return view.Voters
	case isPacked && !view.Self.IsExcluded():
		return packed.View().Voters
	}
	return []*team.Member{view.Self}
}

// isMatchedByID reports whether the rows have ids, by which some voter's lent predictions are looked up.
func isMatchedByID(view *team.View, asked input.Rows) bool {
	needsOnlyID := func(m *team.Member) bool { return hasPredictionsByID(view, m) }
	return slices.ContainsFunc(view.Voters, needsOnlyID) && asked.Texts(view.Self.IDColumn()) != nil
}

func hasPredictionsByID(view *team.View, m *team.Member) bool {
	return m.Profile != nil && m.LentInUse.IsPredictions() && m.RowIDs != nil && view.Self.RowIDs != nil
}
