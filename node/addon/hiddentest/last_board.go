package hiddentest

import (
	"context"
	"encoding/json"
	"time"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/team"
)

// lastBoardFile, in the state directory, has the teammate's leaderboard that the web UI has shown last.
const lastBoardFile = "last-board.json"

// A shownBoard is a leaderboard for the web UI of this node's owner.
type shownBoard struct {
	*api.Board
	KeeperID identity.ID `json:"keeper_id"`
	LastSeen time.Time   `json:"last_seen,omitzero"` // set if the leaderboard's owner is offline: until then, it was current
}

// followForOwner is like follow, but while the leaderboard's owner is offline, it shows the last one that came. Guests get
// no such copy, since only that member can say what they may see.
func (c *Contest) followForOwner(ctx context.Context, show func(*shownBoard)) {
	var current *shownBoard // a teammate's
	defer func() { c.keepBoard(current) }()
	c.follow(ctx, Members, func(keeper identity.ID, board *api.Board) {
		if c.standsIn(c.lastBoard.Load(), keeper, board) {
			c.keepBoard(current)
			current = nil
			show(c.lastBoard.Load())
			return
		}
		var shown *shownBoard
		if board != nil {
			shown = &shownBoard{Board: board, KeeperID: keeper}
		}
		if current = shown; current == nil || keeper == c.team.CurrentView().Self.ID {
			current = nil
			c.forgetBoard()
		}
		c.keepBoard(current)
		show(shown)
	})
}

// standsIn reports whether last takes the place of the leaderboard that keeper has just given, which may be nil. That of a
// class does not give way to another member's.
func (c *Contest) standsIn(last *shownBoard, keeper identity.ID, board *api.Board) bool {
	switch {
	case last == nil:
		return false
	case keeper == last.KeeperID:
		return board == nil
	}
	m := c.team.CurrentView().Member(last.KeeperID)
	isAway := m == nil || !m.Online || m.CardPending
	return isAway && (board == nil || last.IsMain && c.Offered == nil)
}

// keepBoard saves a teammate's leaderboard, if there is one, as current until now.
func (c *Contest) keepBoard(board *shownBoard) {
	if board == nil || !c.team.Cluster.IsKnownMember(board.KeeperID) {
		return
	}
	last := *board
	last.LastSeen = time.Now()
	c.lastBoard.Store(&last)
	text, _ := json.Marshal(last)                // cannot fail: it came as JSON
	_ = c.team.Folder.Write(lastBoardFile, text) // it is only a copy
}

func (c *Contest) forgetBoard() {
	if c.lastBoard.Swap(nil) != nil {
		_ = c.team.Folder.Remove(lastBoardFile) // if that fails, the next start tries again
	}
}

// loadBoard reads the last leaderboard, and keeps it while its owner is a teammate.
func (c *Contest) loadBoard() {
	var last shownBoard
	text, _ := c.team.Folder.ReadFile(lastBoardFile) // most nodes have none
	if json.Unmarshal(text, &last) == nil && last.Board != nil {
		c.lastBoard.Store(&last)
	}
	c.team.Watch(func(context.Context, *team.View) {
		if last := c.lastBoard.Load(); last != nil && !c.team.Cluster.IsKnownMember(last.KeeperID) {
			c.forgetBoard()
		}
	})
}
