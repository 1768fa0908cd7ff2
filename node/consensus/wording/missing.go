package wording

import (
	"fmt"
	"slices"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api/shell"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/team"
)

// A lack is the features that some members use, and the rows do not have.
type lack struct {
	features, members []string
	isKey             bool   // a model is much worse without them
	typo              string // a column that no model receives, and that resembles one of them
}

func (l *lack) add(member string, features ...string) {
	if len(features) > 0 && !slices.Contains(l.members, member) {
		l.members = append(l.members, member)
	}
	for _, name := range features {
		if !slices.Contains(l.features, name) {
			l.features = append(l.features, name)
		}
	}
}

// lackOf finds the columns that a batch does not have. A single row lacks none: its user left them out on purpose.
func lackOf(view *team.View, asked input.Rows) (l lack) {
	if !asked.IsBatch() || asked.AreImages() {
		return l
	}
	for _, m := range view.Voters {
		isByID := m.LentInUse.IsPredictions() && m.RowIDs != nil && view.Self.RowIDs != nil // an id needs no other column
		if m.Profile != nil && !isByID {
			l.add(m.Name, asked.MissingFor(m.Card.Card, m.Names)...)
		}
	}
	l.isKey = slices.ContainsFunc(asked.Lacks(view.Self.Columns, view.Self.Names), input.IsKeyFeature)
	for _, name := range asked.List {
		if l.features != nil && !view.HasColumn(name) && phrase.Similar(name, l.features) != "" {
			l.typo = name
		}
	}
	return l
}

func (l lack) notes() note.List {
	if l.features == nil {
		return nil
	}
	return note.List{note.MissingFeatures.With("features", l.features, "members", l.members, "key", l.isKey, "typo", l.typo)}
}

// missingFeatures gives one note for all features that a batch lacks, or has in too few rows. For a single row, that is
// its Doubt.
func missingFeatures(s subject) note.List {
	if !s.Rows.IsBatch() {
		return nil
	}
	var l lack
	if !s.IsUsual {
		l = lackOf(s.View, s.Rows)
	}
	for i := range s.Voters {
		if v := &s.Voters[i]; v.LacksKeyColumn {
			l.add(v.Name, v.Lacks[0])
			l.isKey = true
		}
	}
	notes := l.notes()
	own := s.View.Self
	canRetrain := own.IsBuiltIn() && own.Digest != "" && !own.IsIris() && !s.View.Learned.IsPacked
	if notes != nil && l.typo == "" && s.Rows.FromFile && canRetrain {
		absent := ml.Names(s.Rows.Lacks(own.Columns, own.Names))
		if len(absent) > 0 && len(absent) < len(own.Columns) {
			notes[0] = notes[0].WithFix(advice.Ignore(shell.Quote(shell.Columns(absent))))
		}
	}
	return notes
}

// reliesOn words the doubt about a single row: "a model relies on age, which is missing". Pass one name per model.
func reliesOn(names []string) string {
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
