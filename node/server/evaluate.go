package server

import (
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/addon/evaluate/report"
	"caucus/node/addon/hiddentest"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/team"
)

// foldsTimeout is how long a scoreboard waits for members that are fitting their folds.
const foldsTimeout = 90 * time.Second

// foldsTimeoutInClass is the same if there is a board: in a class, somebody has always just started.
const foldsTimeoutInClass = 3 * time.Second

// scoreboard measures who is right on the rows of this node.
func (s *Server) scoreboard(c *gin.Context) (any, error) { return s.evaluation(c) }

func (s *Server) evaluation(c *gin.Context) (*api.Evaluation, error) {
	o, err := s.ParseOptions(&api.Options{}, c.Request.URL.Query())
	if err != nil {
		return nil, err
	}
	s.Await(c, 5*foldsTimeoutInClass, s.Contest.IsReady)
	timeout := foldsTimeout
	if s.Contest.HasBoard() {
		timeout = foldsTimeoutInClass
	}
	s.Await(c, timeout, s.Exam.IsReady)
	evaluation := s.Exam.Scoreboard(o)
	evaluation.Least, evaluation.Board = s.Team.Now().Self.Least, s.Contest.Board(c.Request.Context(), hiddentest.Owner)
	return evaluation, nil
}

// board has two digits also for the owner of the test: it may be on a projector.
func (s *Server) board(c *gin.Context) (any, error) {
	if s.HasPassword(c.Request) {
		return s.Contest.Board(c.Request.Context(), hiddentest.Members), nil
	}
	board := s.Contest.Board(c.Request.Context(), hiddentest.Guests)
	if board != nil {
		s.CountSent(c, api.SentBoards, 1)
	}
	return board, nil
}

// report replies with the file of "caucus evaluate --save".
func (s *Server) report(c *gin.Context) (any, error) {
	e, err := s.evaluation(c)
	if err != nil {
		return nil, err
	}
	ending, kind := ".html", "text/html; charset=utf-8"
	if c.FullPath() == "/report.csv" {
		ending, kind = ".csv", "text/csv; charset=utf-8"
	}
	file, err := report.File(*e, report.Columns{}, ending, s.Version, time.Now())
	if err != nil {
		return nil, problem(http.StatusConflict, err.Error())
	}
	c.Header("Content-Disposition", "attachment; filename=report"+ending)
	c.Data(http.StatusOK, kind, file)
	return nil, nil
}

// evaluate measures who is right on a CSV file.
func (s *Server) evaluate(c *gin.Context) (any, error) {
	var table api.TestTable
	if err := DecodeJSON(c, &table); err != nil {
		return nil, err
	}
	return s.evaluateTable(c, table)
}

func (s *Server) evaluateTable(c *gin.Context, table api.TestTable) (*api.Evaluation, error) {
	o, err := s.ParseOptions(&api.Options{Method: table.Method, For: table.For, Here: table.Here}, c.Request.URL.Query())
	if err != nil {
		return nil, err
	}
	_ = http.NewResponseController(c.Writer).SetWriteDeadline(time.Time{}) // many rows take their time
	s.Await(c, foldsTimeout, func(v *team.View) bool { return !isFitting(v, o) })
	v := s.AwaitWeights(c, &consensus.Options{For: api.ForMe, Here: o.Here}) // each way to count needs the exam on the own table
	evaluation, err := s.Exam.Evaluate(c.Request.Context(), v, table, o)
	if err != nil {
		return nil, err
	}
	evaluation.Least = s.Team.Now().Self.Least
	return evaluation, nil
}

// isFitting reports whether a voter that gets the rows is still fitting its folds.
func isFitting(v *team.View, o consensus.Options) bool {
	return v.Self.IsFitting() || !o.Here && v.AnyIsFitting()
}
