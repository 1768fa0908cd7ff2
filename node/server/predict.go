package server

import (
	"errors"
	"net/http"

	"github.com/gin-gonic/gin"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/consensus/wording"
	"caucus/node/input"
	"caucus/node/queue"
	"caucus/node/team"
)

// predict serves /predict: the prediction of one model.
func (s *Server) predict(c *gin.Context) (any, error) {
	v := s.viewFor(c, s.Team.CurrentView())
	q, rows, err := s.questionRows(c, v)
	if err != nil {
		return nil, err
	}
	if q.Features == nil {
		return s.predictBatch(c, v, rows, q.Here)
	}
	one, err := s.askOne(c, v, rows, q.Here)
	if err != nil {
		return nil, err
	}
	return reply.Prediction(one, wording.OnSingle(v, rows, one)), nil
}

// askOne asks this node's model, or the member in the path /via/:id.
func (s *Server) askOne(c *gin.Context, v *team.View, asked input.Rows, here bool) (*consensus.Single, error) {
	id := c.Param("id")
	o := consensus.Options{Here: here, IsOwner: s.HasPassword(c.Request)}
	one, err := consensus.AskOne(c.Request.Context(), v, id, asked, o)
	switch {
	case errors.Is(err, queue.ErrBusy):
		return nil, problem(http.StatusServiceUnavailable, err.Error())
	case err != nil && here:
		return nil, problem(http.StatusBadRequest, err.Error())
	case err != nil && id != "" && v.Member(identity.ID(id)) == nil:
		return nil, problem(http.StatusNotFound, err.Error())
	case err != nil:
		return nil, problem(http.StatusBadGateway, err.Error())
	}
	s.CountSent(c, api.SentVotes, asked.Len())
	return one, nil
}
