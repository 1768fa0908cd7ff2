// Package board keeps the leaderboard of a hidden test, and shows it on every node of the team.
//
//	split.TestSet ──> Scorekeeper ──the rows──> each member ──votes──> grader ──> a result for each member, on disk
//	                       └──> Board ──> GET /board, /marks and /events; the Board of each teammate
//
// Only the test's owner has a [Scorekeeper]. Every node has a [Board], which reads its own scorekeeper or asks the
// organiser's node. Exact scores could reveal single labels, so what a leaderboard shows depends on its [Audience].
package board

import (
	"context"

	"github.com/gin-gonic/gin"

	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/server"
	"caucus/node/team"
)

// Config says what a leaderboard needs to know of the competition.
type Config struct {
	Test  *split.TestSet    // nil unless this node owns a test
	Saved []split.SavedTest // all tests that this node has run, oldest first

	HandsOut bool // this node gives a training table to the members
	HasTaken bool // this node is trained on a table that a teammate has handed out

	Organiser func(*team.View) *team.Member // returns the member that runs the team's competition, or nil
	IsActive  func() bool                   // reports whether the scores on Test may change now
}

// A Board is the leaderboard that a node shows: its own, or the organiser's.
type Board struct {
	Scorekeeper *Scorekeeper // nil unless this node owns a test

	config Config
	team   *team.Team
	last   *lastBoard
}

// Start registers the leaderboard's routes and topics. Call it before the cluster starts. With --here, test rows go only to
// models on this machine, such as copies of teammates' models.
func Start(s *server.Server, c Config) *Board {
	t := s.Team
	b := &Board{config: c, team: t}
	if c.Test != nil {
		k := newScorekeeper(t, c, s.Here)
		t.Cluster.Handle(topicScore, k.handleScore)
		s.OnRemove = append(s.OnRemove, k.forget)
		s.WeightsReady = append(s.WeightsReady, k.hasAskedAll)
		b.Scorekeeper = k
	}
	b.last = loadLastBoard(t)
	routes{s, b}.add()
	t.Cluster.Handle(topicBoard, b.handleBoard)
	t.Cluster.Handle(topicNextBoard, b.handleNextBoard)
	return b
}

// HasLeaderboard reports whether there is a leaderboard, that is, whether this node or a teammate owns a hidden test.
func (b *Board) HasLeaderboard() bool {
	return b.Scorekeeper != nil || b.config.Organiser(b.team.CurrentView()) != nil
}

// AwaitLeaderboard delays a request until the leaderboard is up to date, or boardTimeout has passed.
func (b *Board) AwaitLeaderboard(s *server.Server, request *gin.Context) {
	s.Await(request, boardTimeout, func(v *team.View) bool {
		return b.Scorekeeper == nil || b.Scorekeeper.isUpToDate(v)
	})
}

// OwnerLeaderboard returns the leaderboard for this node's owner, or nil if none is available.
func (b *Board) OwnerLeaderboard(ctx context.Context) *api.Board { return b.current(ctx, Owner) }
