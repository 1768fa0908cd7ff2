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

// A shownBoard is a leaderboard for the web UI.
type shownBoard struct {
	*api.Board
	KeeperID identity.ID `json:"keeper_id"`
	LastSeen time.Time   `json:"last_seen,omitzero"` // set if the leaderboard's owner is offline: until then, it was current
}

func (r boardReply) shown() *shownBoard {
	if r.board == nil {
		return nil
	}
	return &shownBoard{Board: r.board, KeeperID: r.owner}
}

// followForGuest is like follow, but while the leaderboard's owner is offline, it shows the last one of this stream. A new
// guest gets no copy, since only that member can say what guests may see.
func (c *Contest) followForGuest(ctx context.Context, show func(*shownBoard)) {
	var last *shownBoard
	c.follow(ctx, Guests, func(reply boardReply) {
		if !c.standsIn(last, reply) {
			last = reply.shown()
		} else if last.LastSeen.IsZero() {
			last.LastSeen = time.Now()
		}
		show(last)
	})
}

// followForOwner is like followForGuest, but its last leaderboard outlasts the stream and the node.
func (c *Contest) followForOwner(ctx context.Context, show func(*shownBoard)) {
	var current *shownBoard // a teammate's
	defer func() { c.keepBoard(current) }()
	c.follow(ctx, Members, func(reply boardReply) {
		if c.standsIn(c.lastBoard.Load(), reply) {
			c.keepBoard(current)
			current = nil
			show(c.lastBoard.Load())
			return
		}
		if current = reply.shown(); current == nil || reply.owner == c.team.CurrentView().Self.ID {
			current = nil
			c.forgetBoard()
		}
		c.keepBoard(current)
		show(reply.shown())
	})
}

// standsIn reports whether last takes the place of a reply. The leaderboard of a class does not give way to another member's.
func (c *Contest) standsIn(last *shownBoard, reply boardReply) bool {
	switch {
	case last == nil || !c.isTeammate(last.KeeperID):
		return false
	case reply.owner == last.KeeperID:
		return reply.hasFailed
	}
	m := c.team.CurrentView().Member(last.KeeperID)
	isAway := m == nil || !m.Online || m.CardPending
	return isAway && (reply.board == nil || last.IsMain && c.Offered == nil)
}

// isTeammate is false for a member that has left, and for all once this node is removed.
func (c *Contest) isTeammate(id identity.ID) bool {
	return c.team.Cluster.IsKnownMember(id) && c.team.Cluster.RemovedBy() == ""
}

// keepBoard saves a teammate's leaderboard, if there is one, as current until now.
func (c *Contest) keepBoard(board *shownBoard) {
	if board == nil || !c.isTeammate(board.KeeperID) {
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
		if last := c.lastBoard.Load(); last != nil && !c.isTeammate(last.KeeperID) {
			c.forgetBoard()
		}
	})
}
