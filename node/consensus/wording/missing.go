package wording

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api/shell"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/team"
)

// A lack is the features that a member uses, and the rows do not have.
type lack struct {
	*team.Member
	features []string
	isKey    bool // its model is much worse without them
	isEmpty  bool // one of them is a column of the rows, but most have no value in it
}

// lackOf finds the columns that a batch does not have. A single row lacks none: its user left them out on purpose.
func (q request) lackOf(m *team.Member) lack {
	view, asked := q.view, q.asked
	l := lack{Member: m}
	isByID := hasPredictionsByID(view, m)
	if !asked.IsBatch() || asked.AreImages() || m.Profile == nil || isByID { // an id needs no other column
		return l
	}
	l.features = slices.DeleteFunc(asked.MissingFor(m.Card.Card, m.Names), func(feature string) bool {
		name := strings.TrimSuffix(feature, input.AsNumber)
		return !q.mayName(name) || !m.Receives(name) || ignores(m, name)
	})
	isKey := func(c ml.Column) bool { return input.IsKeyFeature(m.Card.Card, c) }
	l.isKey = m.ID == view.Self.ID && slices.ContainsFunc(asked.Lacks(m.Columns, m.Names), isKey)
	return l
}

// ignores reports whether a member's vote does not depend on a column. Lent predictions are looked up by all columns.
func ignores(m *team.Member, name string) bool {
	j := m.Names.Find(name)
	return j >= 0 && m.Columns[j].Ignored && !m.LentInUse.IsPredictions()
}

// addKey adds a feature that the model relies on, and that most rows have no value for.
func (l *lack) addKey(feature string) {
	l.isKey = true
	if !l.Receives(feature) {
		l.features = append(l.features, feature+" (withheld)")
		return
	}
	if !slices.Contains(l.features, feature) && !slices.Contains(l.features, feature+input.AsNumber) {
		l.features = append(l.features, feature)
		l.isEmpty = true
	}
}

// missingFeatures warns of the features that a batch lacks, or has in too few rows. For a single row, that is its Doubt.
func missingFeatures(s subject) note.List {
	if !s.Rows.IsBatch() {
		return nil
	}
	lacks := make([]lack, len(s.Voters))
	for i, m := range s.View.Voters {
		lacks[i].Member = m
		if !s.IsUsual {
			lacks[i] = s.request().lackOf(m)
		}
		if v := &s.Voters[i]; v.LacksKeyColumn && s.MayName(v.Lacks[0]) {
			lacks[i].addKey(v.Lacks[0])
		}
	}
	return lackNotes(s.View, s.Rows, lacks)
}

// lackNotes gives one note to all members that lack the same features.
func lackNotes(view *team.View, asked input.Rows, lacks []lack) (notes note.List) {
	lacks = slices.DeleteFunc(lacks, func(l lack) bool { return len(l.features) == 0 })
	for len(lacks) > 0 && len(notes) < MaxNotes/2 {
		first := lacks[0]
		var names []string
		var others []lack
		for _, l := range lacks {
			if slices.Equal(l.features, first.features) {
				names = append(names, l.Name)
				first.isKey = first.isKey || l.isKey
			} else {
				others = append(others, l)
			}
		}
		typo := typoOf(view, asked, first.features)
		n := note.MissingFeatures.With("features", first.features, "members", names, "key", first.isKey,
			"empty", first.isEmpty, "typo", typo)
		if typo == "" {
			n.Fix = fixFor(view, asked, first.Member)
		}
		notes = append(notes, n)
		lacks = others
	}
	return notes
}

// typoOf returns a column that no model receives and that resembles one of some features, or "".
func typoOf(view *team.View, asked input.Rows, features []string) string {
	const maxCompared = 20 // each is compared with every unused column
	features = features[:min(len(features), maxCompared)]
	for _, name := range asked.List {
		if !view.HasColumn(name) && phrase.Similar(name, features) != "" {
			return name
		}
	}
	return ""
}

// fixFor says how m's model can do without the columns that the rows lack, or returns nil.
func fixFor(view *team.View, asked input.Rows, m *team.Member) *advice.Advice {
	absent := ml.Names(asked.Lacks(m.Columns, m.Names))
	canRetrain := m.ID == view.Self.ID && m.Digest != "" && !m.IsIris() && !view.Learned.IsPacked
	switch {
	case len(absent) == 0:
	case !m.IsBuiltIn() && !m.IsExternal():
		return new(advice.PrepareFeatures)
	case m.IsBuiltIn() && canRetrain && asked.FromFile && len(absent) < len(m.Columns):
		return new(advice.Ignore(shell.Quote(shell.Columns(absent))))
	}
	return nil
}

// reliesOn words the doubt about a single row: "a model relies on age, which is missing". Pass one name per model,
// as far as the client may be told.
func reliesOn(names []string) string {
	if len(names) == 0 {
		return "a model relies on a feature that is missing"
	}
	who, what := "the models rely", "is"
	if len(names) == 1 {
		who = "a model relies"
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) > 1 {
		what = "are"
	}
	return fmt.Sprintf("%s on %s, which %s missing", who, phrase.NamesAnd(names), what)
}
