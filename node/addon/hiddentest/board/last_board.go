package board

import (
	"context"
	"sync/atomic"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/node/api"
	"caucus/node/team"
)

// lastBoardFile, in the state directory, has the teammate's leaderboard that the web UI has shown last.
const lastBoardFile state.File[shownBoard] = "last-board.json"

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
	defer func() { b.last.keep(current) }()
	b.follow(ctx, Members, func(reply boardReply) {
		if b.standsIn(b.last.get(), reply) {
			b.last.keep(current)
			current = nil
			show(b.last.get())
			return
		}
		current = reply.shown()
		if current == nil || reply.owner == b.team.CurrentView().Self.ID {
			current = nil
			b.last.forget()
		}
		b.last.keep(current)
		show(reply.shown())
	})
}

// standsIn reports whether last takes the place of a reply. The leaderboard of a class does not give way to another member's.
func (b *Board) standsIn(last *shownBoard, reply boardReply) bool {
	switch {
	case last == nil || !isTeammate(b.team.Cluster, last.KeeperID):
		return false
	case reply.owner == last.KeeperID:
		return reply.hasFailed
	}
	m := b.team.CurrentView().Member(last.KeeperID)
	isAway := m == nil || !m.Online || m.CardPending
	isOfClass := last.IsMain && !b.config.HandsOut
	return isAway && (reply.board == nil || isOfClass)
}

// isTeammate is false for a member that has left, and for all once this node is removed.
func isTeammate(members *cluster.Cluster, id identity.ID) bool {
	return members.IsKnownMember(id) && members.Keeper.RemovedBy() == ""
}

// A lastBoard remembers a teammate's leaderboard, in memory and in lastBoardFile, for as long as its owner is in the team.
type lastBoard struct {
	team  *team.Team
	board atomic.Pointer[shownBoard]
}

func loadLastBoard(t *team.Team) *lastBoard {
	l := &lastBoard{team: t}
	if saved := lastBoardFile.LoadOrZero(t.Folder); saved.Board != nil {
		l.board.Store(&saved)
	}
	t.Watch(func(context.Context, *team.View) {
		if board := l.get(); board != nil && !isTeammate(t.Cluster, board.KeeperID) {
			l.forget()
		}
	})
	return l
}

// get returns the leaderboard, or nil.
func (l *lastBoard) get() *shownBoard { return l.board.Load() }

// keep saves a teammate's leaderboard, if there is one, as current until now.
func (l *lastBoard) keep(board *shownBoard) {
	if board == nil || !isTeammate(l.team.Cluster, board.KeeperID) {
		return
	}
	last := *board
	last.LastSeen = time.Now()
	l.board.Store(&last)
	_ = lastBoardFile.Save(l.team.Folder, last) // ignore the error: it is only a copy
}

func (l *lastBoard) forget() {
	if l.board.Swap(nil) != nil {
		_ = l.team.Folder.Remove(string(lastBoardFile)) // if that fails, the next start tries again
	}
}
