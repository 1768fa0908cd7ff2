package server

import (
	"context"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/round"
	"caucus/node/team"
)

// foldsWithin is how long a scoreboard waits for members that are fitting their folds.
const foldsWithin = 90 * time.Second

// scoreboard measures who is right on the rows of this node.
func (s *Server) scoreboard(c *gin.Context) (any, error) {
	o, err := s.options(&api.Options{}, c.Request.URL.Query())
	if err != nil {
		return nil, bad(err)
	}
	s.await(c, s.Exam.IsReady)
	evaluation := s.Exam.Scoreboard(o)
	evaluation.Least = s.Team.Now().Self.Least
	return evaluation, nil
}

// evaluate measures who is right on a CSV file.
func (s *Server) evaluate(c *gin.Context) (any, error) {
	var table api.TestTable
	if err := decode(c, &table); err != nil {
		return nil, bad(err)
	}
	o, err := s.options(&api.Options{Method: table.Method, For: table.For, Here: table.Here}, c.Request.URL.Query())
	if err != nil {
		return nil, bad(err)
	}
	_ = http.NewResponseController(c.Writer).SetWriteDeadline(time.Time{}) // many rows take their time
	s.await(c, func(v *team.View) bool { return !isFitting(v, o) })
	v := s.measured(c, &round.Options{For: api.ForMe, Here: o.Here}) // each way to count needs the exam on the own table
	evaluation, err := s.Exam.Evaluate(c.Request.Context(), v, table, o)
	if err != nil {
		return nil, bad(err)
	}
	evaluation.Least = s.Team.Now().Self.Least
	return evaluation, nil
}

// isFitting reports whether a voter that gets the rows is still fitting its folds.
func isFitting(v *team.View, o round.Options) bool {
	return v.Self.IsFitting() || !o.Here && v.AnyIsFitting()
}

func (s *Server) await(c *gin.Context, isReady func(*team.View) bool) {
	ctx, cancel := context.WithTimeout(c.Request.Context(), foldsWithin)
	defer cancel()
	s.Team.Await(ctx, isReady)
}
