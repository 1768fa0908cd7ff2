package board

import (
	"bytes"
	"compress/zlib"
	"context"
	"encoding/json"
	"io"
	"strings"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/internal/clock"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/team"
)

// topicNextBoard is topicBoard as a long poll. The request is an Audience, a space, and the digest of the
// leaderboard JSON that the caller has. The reply comes once the leaderboard has another digest. It is compressed by zlib
// with the caller's JSON as the dictionary, so it is little larger than the change.
var topicNextBoard = cluster.Topic{Name: "next-board", Request: topicBoard.Request, Reply: topicBoard.Reply}

const (
	checkInterval = time.Second // how often the test's owner looks for a change, while somebody watches
	maxBoardBytes = 4 << 20
)

// current returns the leaderboard that this node shows: see boardOwner. It returns nil if none is available, or if
// the audience may not see it.
func (b *Board) current(ctx context.Context, to Audience) *api.Board {
	return b.askBoard(ctx, to).board
}

// A boardReply is what the leaderboard's owner has said.
type boardReply struct {
	owner     identity.ID // empty if there is none
	board     *api.Board
	hasFailed bool // it has said nothing
}

func (b *Board) askBoard(ctx context.Context, to Audience) (reply boardReply) {
	v := b.team.CurrentView()
	reply.owner = b.boardOwner(v)
	fallsBackToOwn := reply.owner == "" && to == Owner && b.Scorekeeper != nil
	switch {
	case reply.owner == v.Self.ID || fallsBackToOwn:
		reply.board = b.markOwn(b.Scorekeeper.board(to), to)
	case reply.owner != "":
		ctx, cancel := b.team.Cluster.WithTimeout(ctx, reply.owner, 10*time.Second)
		defer cancel()
		text, err := b.team.Cluster.Ask(ctx, reply.owner, topicBoard, []byte(to))
		reply.board = b.markOwn(parseBoard(text), to)
		reply.hasFailed = err != nil
	}
	return reply
}

// boardOwner returns whose leaderboard this node shows, or "" if that member is offline or there is none. A node with a hidden
// test shows its own leaderboard, unless it is a student: its model was trained on a table that a teammate hands out.
func (b *Board) boardOwner(v *team.View) identity.ID {
	m := b.config.Organiser(v)
	hasOrganisersTable := m != nil && m.HandsOut != "" && m.Match >= team.SameOrder
	isStudent := b.config.HasTaken || hasOrganisersTable
	switch {
	case b.Scorekeeper != nil && (b.config.HandsOut || !isStudent):
		return v.Self.ID
	case m != nil:
		return m.ID
	}
	return ""
}

func parseBoard(text []byte) (board *api.Board) {
	if json.Unmarshal(text, &board) != nil {
		return nil
	}
	return board
}

// markOwn flags this node's entry, except for guests, and returns board, which may be nil.
func (b *Board) markOwn(board *api.Board, to Audience) *api.Board {
	if board == nil {
		return nil
	}
	self := string(b.team.CurrentView().Self.ID)
	for i := range board.Entries {
		board.Entries[i].Own = board.Entries[i].Node == self && to != Guests
	}
	return board
}

// follow calls show with the leaderboard, now and after each change, until ctx ends. It may repeat a leaderboard.
func (b *Board) follow(ctx context.Context, to Audience, show func(boardReply)) {
	for ctx.Err() == nil {
		v := b.team.CurrentView()
		if owner := b.boardOwner(v); owner != "" && owner != v.Self.ID {
			b.followMember(ctx, owner, to, show)
		}
		if ctx.Err() != nil { // a request would still be counted
			return
		}
		if reply := b.askBoard(ctx, to); ctx.Err() == nil {
			show(reply)
			clock.Sleep(ctx, checkInterval)
		}
	}
}

// followMember shows each new leaderboard of owner, until a request fails or boardOwner changes.
func (b *Board) followMember(ctx context.Context, owner identity.ID, to Audience, show func(boardReply)) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		b.team.Await(ctx, func(v *team.View) bool { return b.boardOwner(v) != owner })
		cancel()
	}()
	var text []byte
	for {
		reply, err := b.team.Cluster.Ask(ctx, owner, topicNextBoard, []byte(string(to)+" "+split.Digest(text)))
		if err != nil {
			return
		}
		z, err := zlib.NewReaderDict(bytes.NewReader(reply), text)
		if err != nil {
			return
		}
		if text, err = io.ReadAll(io.LimitReader(z, maxBoardBytes)); err != nil {
			return
		}
		show(boardReply{owner: owner, board: b.markOwn(parseBoard(text), to)})
	}
}

func (b *Board) handleNextBoard(ctx context.Context, from identity.ID, question []byte) ([]byte, error) {
	to, known, _ := strings.Cut(string(question), " ")
	var dictionary []byte // stays empty if the caller has missed a change
	for ; ctx.Err() == nil; clock.Sleep(ctx, checkInterval) {
		text, err := b.handleBoard(ctx, from, []byte(to))
		if err != nil {
			return nil, err
		}
		if split.Digest(text) != known {
			return compress(text, dictionary), nil
		}
		dictionary = text
	}
	return nil, ctx.Err()
}

func compress(text, dictionary []byte) []byte {
	var packed bytes.Buffer
	z, _ := zlib.NewWriterLevelDict(&packed, zlib.BestCompression, dictionary) // cannot fail: the level is valid
	_, _ = z.Write(text)                                                       // writing to a buffer cannot fail
	_ = z.Close()
	return packed.Bytes()
}
