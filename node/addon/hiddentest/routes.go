package hiddentest

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/scoring/report"
	"caucus/node/server"
)

// boardTimeout limits how long a request waits for the hidden test's leaderboard to be up to date.
const boardTimeout = 15 * time.Second

type routes struct {
	*server.Server
	test *Contest
}

func (s routes) add() {
	s.OnRemove = append(s.OnRemove, s.test.Forget)
	s.WeightsReady = append(s.WeightsReady, s.test.IsReady)
	s.Feeds = append(s.Feeds, func(*gin.Context) server.Feed { return s.memberFeed }, func(*gin.Context) server.Feed { return s.ownTestFeed })
	s.GuestFeeds = append(s.GuestFeeds, s.guestFeed)
	if atStart, taken := s.Setup.Now, s.test.Taken; atStart != nil && taken != nil {
		s.Setup.Now = func() api.Setup {
			setup := atStart()
			// Show the current name of the table's supplier. After PATCH /settings, setup may describe a node with another table.
			if setup.Taken == taken.KeeperName {
				setup.Taken = s.test.organiserName(taken.Offer)
			}
			return setup
		}
	}
	s.Route("GET /hand-out", server.AlwaysOpen, server.Wrap(s.test)) // the handler checks the team's token
	s.Route("GET /board", server.Public, s.board).Doc(server.TagScores, nil, &api.Board{},
		"The leaderboard of the team's hidden test, or null if there is none.")
	s.Route("GET /marks", server.Owner, s.marks).Doc(server.TagScores, nil, []api.Marks{},
		"The leaderboard of each hidden test that this node has run, oldest first, with exact scores.")
	s.Route("GET /marks/:name", server.Owner, s.marksFile).Doc(server.TagScores, nil, server.File{"text/csv", "text/html"},
		"Download one of those leaderboards by its number: 1.csv or 1.html.")
}

// board serves the leaderboard. Even the test's owner gets scores rounded to two digits, as the web UI may be on a projector.
func (s routes) board(c *gin.Context) (any, error) {
	if s.HasPassword(c.Request) {
		return s.test.Leaderboard(c.Request.Context(), Members), nil
	}
	board := s.test.Leaderboard(c.Request.Context(), Guests)
	if board != nil {
		s.CountSent(c, api.SentBoards, 1)
	}
	return board, nil
}

// memberFeed adds the leaderboard to /events.
func (s routes) memberFeed(ctx context.Context, send func(string, any) bool) {
	s.test.followForOwner(ctx, func(board *shownBoard) { send("board", board) })
}

// ownTestFeed adds the exact scores on this node's own hidden test to /events, or null if it has none.
func (s routes) ownTestFeed(ctx context.Context, send func(string, any) bool) {
	if s.test.scorekeeper == nil {
		send("test", nil)
		return
	}
	server.Repeat(ctx, checkInterval, func() { send("test", s.test.markOwn(s.test.scorekeeper.board(Owner), Owner)) })
}

// guestFeed adds the leaderboard to /events/public.
func (s routes) guestFeed(c *gin.Context) server.Feed {
	return func(ctx context.Context, send func(string, any) bool) {
		s.test.followForGuest(ctx, func(board *shownBoard) {
			if send("board", board) && board != nil {
				s.CountSent(c, api.SentBoards, 1)
			}
		})
	}
}

// marks lists the leaderboards of this node's hidden tests, past and present.
func (s routes) marks(c *gin.Context) (any, error) {
	s.test.AwaitLeaderboard(s.Server, c)
	return s.test.ScoreArchive(), nil
}

// marksFile serves one leaderboard as a download, such as /marks/1.csv. "caucus marks 1 --save" writes the same file.
func (s routes) marksFile(c *gin.Context) (any, error) {
	s.test.AwaitLeaderboard(s.Server, c)
	name, all := c.Param("name"), s.test.ScoreArchive()
	ending := path.Ext(name)
	kind := map[string]string{".csv": "text/csv", ".html": "text/html"}[ending]
	number, err := strconv.Atoi(strings.TrimSuffix(name, ending))
	if err != nil || kind == "" || number < 1 || number > len(all) {
		return nil, api.NewProblem(http.StatusNotFound, fmt.Sprintf("there is no leaderboard %.40q. GET /marks lists them: request one by its number, such as /marks/1.csv", name))
	}
	file, err := report.LeaderboardFile(all[number-1].Board, ending, s.Version, time.Now())
	if err != nil {
		return nil, err
	}
	c.Header("Content-Disposition", fmt.Sprintf("attachment; filename=marks-%d%s", number, ending))
	c.Data(http.StatusOK, kind+"; charset=utf-8", file)
	return nil, nil
}

// AwaitLeaderboard delays a request until the leaderboard is up to date, or boardTimeout has passed.
func (c *Contest) AwaitLeaderboard(s *server.Server, request *gin.Context) {
	s.Await(request, boardTimeout, c.IsLeaderboardReady)
}

// OwnerLeaderboard returns the leaderboard for this node's owner.
func (c *Contest) OwnerLeaderboard(ctx context.Context) *api.Board { return c.Leaderboard(ctx, Owner) }
