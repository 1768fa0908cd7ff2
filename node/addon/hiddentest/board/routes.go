package board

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
	leaderboard *Board
}

func (s routes) add() {
	s.Feeds = append(s.Feeds,
		func(*gin.Context) server.Feed { return s.memberFeed },
		func(*gin.Context) server.Feed { return s.ownTestFeed },
	)
	s.GuestFeeds = append(s.GuestFeeds, s.guestFeed)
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
		return s.leaderboard.current(c.Request.Context(), Members), nil
	}
	board := s.leaderboard.current(c.Request.Context(), Guests)
	if board != nil {
		s.CountSent(c, api.SentBoards, 1)
	}
	return board, nil
}

// memberFeed adds the leaderboard to /events.
func (s routes) memberFeed(ctx context.Context, send func(string, any) bool) {
	s.leaderboard.followForOwner(ctx, func(board *shownBoard) { send("board", board) })
}

// ownTestFeed adds the exact scores on this node's own hidden test to /events, or null if it has none.
func (s routes) ownTestFeed(ctx context.Context, send func(string, any) bool) {
	k := s.leaderboard.Scorekeeper
	if k == nil {
		send("test", nil)
		return
	}
	server.Repeat(ctx, checkInterval, func() { send("test", s.leaderboard.markOwn(k.board(Owner), Owner)) })
}

// guestFeed adds the leaderboard to /events/public.
func (s routes) guestFeed(c *gin.Context) server.Feed {
	return func(ctx context.Context, send func(string, any) bool) {
		s.leaderboard.followForGuest(ctx, func(board *shownBoard) {
			if send("board", board) && board != nil {
				s.CountSent(c, api.SentBoards, 1)
			}
		})
	}
}

// marks lists the leaderboards of this node's hidden tests, past and present.
func (s routes) marks(c *gin.Context) (any, error) {
	s.leaderboard.AwaitLeaderboard(s.Server, c)
	return s.leaderboard.archive(), nil
}

// marksFile serves one leaderboard as a download, such as /marks/1.csv. "caucus marks 1 --save" writes the same file.
func (s routes) marksFile(c *gin.Context) (any, error) {
	s.leaderboard.AwaitLeaderboard(s.Server, c)
	all := s.leaderboard.archive()
	name := c.Param("name")
	ending := path.Ext(name)
	kind := map[string]string{".csv": "text/csv", ".html": "text/html"}[ending]
	number, err := strconv.Atoi(strings.TrimSuffix(name, ending))
	if err != nil || kind == "" || number < 1 || number > len(all) {
		const text = "there is no leaderboard %.40q. GET /marks lists them: request one by its number, such as /marks/1.csv"
		return nil, api.NewProblem(http.StatusNotFound, fmt.Sprintf(text, name))
	}
	file, err := report.LeaderboardFile(all[number-1].Board, ending, s.Version, time.Now())
	if err != nil {
		return nil, err
	}
	c.Header("Content-Disposition", fmt.Sprintf("attachment; filename=marks-%d%s", number, ending))
	c.Data(http.StatusOK, kind+"; charset=utf-8", file)
	return nil, nil
}
