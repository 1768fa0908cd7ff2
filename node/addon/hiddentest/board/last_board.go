package board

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
func (b *Board) followForGuest(ctx context.Context, show func(*shownBoard)) {
	var last *shownBoard
	b.follow(ctx, Guests, func(reply boardReply) {
		if !b.standsIn(last, reply) {
			last = reply.shown()
		} else if last.LastSeen.IsZero() {
			last.LastSeen = time.Now()
		}
		show(last)
	})
}

// followForOwner is like followForGuest, but its last leaderboard outlasts the stream and the node.
func (b *Board) followForOwner(ctx context.Context, show func(*shownBoard)) {
	var current *shownBoard // a teammate's
	defer func() { b.keepBoard(current) }()
	b.follow(ctx, Members, func(reply boardReply) {
		if b.standsIn(b.lastBoard.Load(), reply) {
			b.keepBoard(current)
			current = nil
			show(b.lastBoard.Load())
			return
		}
		if current = reply.shown(); current == nil || reply.owner == b.team.CurrentView().Self.ID {
			current = nil
			b.forgetBoard()
		}
		b.keepBoard(current)
		show(reply.shown())
	})
}

// standsIn reports whether last takes the place of a reply. The leaderboard of a class does not give way to another member's.
func (b *Board) standsIn(last *shownBoard, reply boardReply) bool {
	switch {
	case last == nil || !b.isTeammate(last.KeeperID):
		return false
	case reply.owner == last.KeeperID:
		return reply.hasFailed
	}
	m := b.team.CurrentView().Member(last.KeeperID)
	isAway := m == nil || !m.Online || m.CardPending
	return isAway && (reply.board == nil || last.IsMain && !b.config.HandsOut)
}

// isTeammate is false for a member that has left, and for all once this node is removed.
func (b *Board) isTeammate(id identity.ID) bool {
	return b.team.Cluster.IsKnownMember(id) && b.team.Cluster.RemovedBy() == ""
}

// keepBoard saves a teammate's leaderboard, if there is one, as current until now.
func (b *Board) keepBoard(board *shownBoard) {
	if board == nil || !b.isTeammate(board.KeeperID) {
		return
	}
	last := *board
	last.LastSeen = time.Now()
	b.lastBoard.Store(&last)
	text, _ := json.Marshal(last)                // cannot fail: it came as JSON
	_ = b.team.Folder.Write(lastBoardFile, text) // it is only a copy
}

func (b *Board) forgetBoard() {
	if b.lastBoard.Swap(nil) != nil {
		_ = b.team.Folder.Remove(lastBoardFile) // if that fails, the next start tries again
	}
}

// loadBoard reads the last leaderboard, and keeps it while its owner is a teammate.
func (b *Board) loadBoard() {
	var last shownBoard
	text, _ := b.team.Folder.ReadFile(lastBoardFile) // most nodes have none
	if json.Unmarshal(text, &last) == nil && last.Board != nil {
		b.lastBoard.Store(&last)
	}
	b.team.Watch(func(context.Context, *team.View) {
		if last := b.lastBoard.Load(); last != nil && !b.isTeammate(last.KeeperID) {
			b.forgetBoard()
		}
	})
}
