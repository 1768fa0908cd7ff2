package server

import (
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/consensus/wording"
	"caucus/node/input"
	"caucus/node/team"
)

// A large batch is predicted in parts, so that only one part's votes and converted rows are in memory at a time. Most
// batches are one part.

// askBatch returns the ensemble prediction for many rows. Each part is a round, and must reach the quorum.
func (s *Server) askBatch(
	c *gin.Context, v *team.View, rows input.Rows, o consensus.Options, given api.Options,
) (api.Batch, error) {
	var batch api.Batch
	if o.IsTable {
		if err := wording.CheckTable(v, rows, o); err != nil {
			return batch, err
		}
	}
	o.Explain = false // the reply has no place for it
	if o.IsOwner {    // a guest must not test guesses about the models
		o.LeftOut = consensus.ChangedModels(v, given.Models)
	}
	parts := splitRows(v, rows)
	o.Timeout = (o.Timeout + time.Duration(len(parts)-1)) / time.Duration(len(parts)) // rounded up, since 0 means none
	for i, part := range parts {
		r := consensus.Ask(c.Request.Context(), v, part, o)
		if _, err := s.finishRound(c, r, given.Quorum); err != nil {
			return batch, err
		}
		next := reply.Batch(r)
		if s.HasPassword(c.Request) { // owner only: knowing which rows a model was trained on reveals who is in its data
			next.Trained = r.Trained()
			next.Overlap = r.Overlap(s.IsOverlap)
			next.Models = consensus.ModelHashes(v)
		}
		if i == 0 {
			batch = next
		} else {
			reply.AppendBatch(&batch, next, r.Expected())
		}
	}
	return batch, nil
}

// predictBatch returns one model's predictions for many rows.
func (s *Server) predictBatch(c *gin.Context, v *team.View, rows input.Rows, here bool) (api.Predictions, error) {
	var all api.Predictions
	for i, part := range splitRows(v, rows) {
		one, err := s.askOne(c, v, part, here)
		if err != nil {
			return all, err
		}
		next := reply.Predictions(one, wording.OnSingle(v, part, one))
		if i == 0 {
			all = next
		} else {
			reply.AppendPredictions(&all, next)
		}
	}
	return all, nil
}

// askOneInParts is askOne for the Open Inference Protocol, which has no notes.
func (s *Server) askOneInParts(
	c *gin.Context, v *team.View, rows input.Rows, here bool,
) (*consensus.Single, error) {
	var all *consensus.Single
	for i, part := range splitRows(v, rows) {
		next, err := s.askOne(c, v, part, here)
		switch {
		case err != nil:
			return nil, err
		case i == 0:
			all = next
		default:
			all.Ballots = append(all.Ballots, next.Ballots...)
		}
	}
	return all, nil
}
