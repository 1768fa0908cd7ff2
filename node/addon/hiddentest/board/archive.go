package board

import (
	"fmt"

	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/team"
)

// archive returns the leaderboards of all hidden tests that this node has run, oldest first, with exact scores and
// removed members.
func (b *Board) archive() []api.Marks {
	self := b.team.CurrentView().Self
	all := []api.Marks{}
	for i, test := range b.config.Saved {
		marks := api.Marks{Number: i + 1, Began: test.Began, Source: test.Source}
		marks.IsCurrent = b.Scorekeeper != nil && b.Scorekeeper.test.Board == test.Board
		if marks.IsCurrent {
			marks.Board = b.Scorekeeper.board(archive)
		} else {
			marks.Board = pastBoard(test, newStore(b.team, test.Board), self)
		}
		all = append(all, marks)
	}
	return all
}

// pastBoard returns the leaderboard of a test that has ended, for its owner (self).
func pastBoard(test split.SavedTest, files store, self *team.Member) *api.Board {
	board := &api.Board{
		Keeper:   nameOf(self),
		Target:   test.Target,
		Rows:     test.Rows,
		IsNumber: test.IsNumber,
		Note:     test.Note,
		Entries:  []api.Entry{},
	}
	saved, err := files.loadResults()
	if err != nil {
		board.Note = fmt.Sprintf("its file %s cannot be read: %v", test.Board, err)
	}
	if test.Key == 0 { // it is unknown whether the test was a regression, so guess
		for _, r := range saved {
			board.IsNumber = board.IsNumber || r.Figure > 1 || self.Number != nil
		}
	}
	for id, r := range saved {
		board.Entries = append(board.Entries, r.entry(id, board.IsNumber, true))
	}
	rank(board, string(self.ID), true)
	files.loadReferences().addTo(board, true)
	return board
}
