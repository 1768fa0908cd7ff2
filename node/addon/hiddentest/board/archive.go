package board

import (
	"fmt"
	"path/filepath"

	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
)

// archive returns the leaderboards of all hidden tests that this node has run, oldest first, with exact scores and
// removed members.
func (b *Board) archive() []api.Marks {
	self, all := b.team.CurrentView().Self, []api.Marks{}
	for i, kept := range b.config.Saved {
		marks := api.Marks{Number: i + 1, Began: kept.Began, Source: kept.Source, IsCurrent: b.Scorekeeper != nil && b.Scorekeeper.test.Board == kept.Board}
		if marks.IsCurrent {
			marks.Board = b.Scorekeeper.board(archive)
			all = append(all, marks)
			continue
		}
		read, err := readResults(b.team.Folder.Path(filepath.Join(split.Dir, kept.Board)))
		marks.Board = &api.Board{Keeper: nameOf(self), Target: kept.Target, Rows: kept.Rows, IsNumber: kept.IsNumber, Note: kept.Note, Entries: []api.Entry{}}
		if err != nil {
			marks.Board.Note = fmt.Sprintf("its file %s cannot be read: %v", kept.Board, err)
		}
		for _, r := range read {
			if kept.Key == 0 { // it is unknown whether the test was a regression, so guess
				marks.Board.IsNumber = marks.Board.IsNumber || r.Figure > 1 || self.Number != nil
			}
		}
		for id, r := range read {
			marks.Board.Entries = append(marks.Board.Entries, r.entry(id, marks.Board.IsNumber, true))
		}
		rank(marks.Board, string(self.ID), true)
		readReferences(b.team.Folder, kept.Board).addTo(marks.Board, true)
		all = append(all, marks)
	}
	return all
}
