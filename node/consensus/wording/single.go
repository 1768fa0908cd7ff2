package wording

import (
	"strings"

	"caucus/node/consensus"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/team"
)

// OnSingle returns the notes on one member's predictions, which anyone may read.
func OnSingle(view *team.View, asked input.Rows, s *consensus.Single) note.List {
	var notes note.List
	var l lack
	if !s.IsUsual {
		l = lackOf(view, asked)
		notes = inputNotes(view, asked)
	}
	first, m := &s.Ballots[0], s.Member
	if lacks, loss := m.Importance.MissingColumns(s.Given); loss > 0 && first.Abstain == "" {
		l.add(m.Name, lacks[0])
		l.isKey = true
	}
	notes = append(l.notes(), notes...)
	notes = append(notes, note.Warnings(asked.Notes...).Public()...)
	predicted := ""
	if len(s.Ballots) == 1 && first.Abstain == "" && len(m.Classes) > 0 {
		predicted = m.Classes[first.Label]
	}
	if recalls := appendRecall(nil, m, predicted); recalls != nil {
		notes = append(notes, note.MissesRareClass.With("recalls", strings.Join(recalls, ", ")))
	}
	return notes.ForGuest()
}
