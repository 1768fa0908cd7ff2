package wording

import (
	"strings"

	"caucus/node/consensus"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/team"
)

// OnSingle returns the notes on one member's predictions.
func OnSingle(view *team.View, asked input.Rows, s *consensus.Single) note.List {
	first, m := &s.Ballots[0], s.Member
	q := request{view, asked, s.IsOwner}
	l := lack{Member: m}
	var values note.List
	if !s.IsUsual {
		l = q.lackOf(m)
		values = q.inputNotes()
	}
	lacks, loss := m.Importance.MissingColumns(s.Given)
	if loss > 0 && first.Abstain == "" && q.mayName(lacks[0]) {
		l.addKey(lacks[0])
	}
	notes := append(lackNotes(view, asked, []lack{l}), values...)
	notes = append(notes, note.Warnings(asked.Notes...).Public()...)
	predicted := ""
	if len(s.Ballots) == 1 && first.Abstain == "" && len(m.Classes) > 0 {
		predicted = m.Classes[first.Label]
	}
	if recalls := appendRecall(nil, m, s.Ballots, predicted); recalls != nil {
		notes = append(notes, note.MissesRareClass.With("recalls", strings.Join(recalls, ", ")))
	}
	return notes.ForGuest()
}
