package server

import (
	"fmt"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/input"
	"caucus/node/team"
)

// A large batch is predicted in parts, so that only one part's votes and converted rows are in memory at a time. Most
// batches are one part. This file joins the parts' replies.

// maxPartNotes stops the notes of later parts, which often repeat the first part's with other counts.
const maxPartNotes = 8

// askBatch returns the ensemble prediction for many rows. Each part is a round, and must reach the quorum.
func (s *Server) askBatch(
	c *gin.Context, v *team.View, rows input.Rows, o consensus.Options, quorum int,
) (api.Batch, error) {
	var batch api.Batch
	parts := splitRows(v, rows)
	o.Timeout = (o.Timeout + time.Duration(len(parts)-1)) / time.Duration(len(parts)) // rounded up, since 0 means none
	for i, part := range parts {
		r := consensus.Ask(c.Request.Context(), v, part, o)
		if err := s.finishRound(c, r, quorum); err != nil {
			return batch, err
		}
		next := r.Batch()
		if s.HasPassword(c.Request) { // owner only: knowing which rows a model was trained on reveals who is in its data
			next.Trained = r.Trained()
			next.Overlap = r.Overlap(s.IsOverlap)
		}
		if i == 0 {
			batch = next
			continue
		}
		appendBatch(&batch, next)
		batch.Summary = summarize(batch, r.Voters)
	}
	return batch, nil
}

// statusesByHarm lists the statuses of a batch, the worst last.
var statusesByHarm = []string{api.StatusOK, api.StatusSingle, api.StatusPartial, api.StatusMinority, api.StatusUnsure}

// appendBatch adds the next part to b. Both must come from the same view, so that their votes are in one order.
func appendBatch(b *api.Batch, next api.Batch) {
	for i := range b.Votes {
		appendVote(&b.Votes[i], next.Votes[i], len(b.Results), len(next.Results))
	}
	b.Results = append(b.Results, next.Results...)
	if slices.Index(statusesByHarm, next.Status) > slices.Index(statusesByHarm, b.Status) {
		b.Status = next.Status
	}
	b.Missing = slices.Compact(slices.Sorted(slices.Values(append(b.Missing, next.Missing...))))
	b.Notes = appendNotes(b.Notes, next.Notes)
	b.Trained += next.Trained
	b.Overlap += next.Overlap
	b.ElapsedMS += next.ElapsedMS
}

// appendVote adds a member's vote on the next part to its vote on the earlier rows. A member that has voted on only
// some parts abstains on the rows of the others, and keeps the reason.
func appendVote(v *api.BatchVote, next api.BatchVote, rows, nextRows int) {
	v.Labels = appendPadded(v.Labels, next.Labels, rows, nextRows, -1)
	v.Predictions = appendPadded(v.Predictions, next.Predictions, rows, nextRows, nil)
	v.Weights = append(v.Weights, next.Weights...)
	v.Weight = (v.Weight*float64(rows) + next.Weight*float64(nextRows)) / float64(rows+nextRows)
	v.MS += next.MS
	if v.Reason == "" {
		v.Reason = next.Reason
	}
	if next.Outcome == api.OK {
		v.Outcome = api.OK
		v.Down = false
	}
}

// appendPadded joins two lists with a value per row. If only one of them is nil, its rows get the value missing.
func appendPadded[T any](list, next []T, rows, nextRows int, missing T) []T {
	switch {
	case list == nil && next == nil:
		return nil
	case list == nil:
		list = slices.Repeat([]T{missing}, rows)
	case next == nil:
		next = slices.Repeat([]T{missing}, nextRows)
	}
	return append(list, next...)
}

func appendNotes(notes, next []string) []string {
	for _, note := range next {
		if len(notes) < maxPartNotes && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

// summarize returns the summary of joined parts, in the words of consensus.Round.Batch.
func summarize(b api.Batch, voters []*team.Member) string {
	var voted, expected, unanimous int
	for i, m := range voters {
		if b.Votes[i].Outcome == api.OK {
			voted++
		}
		if !m.IsExcluded() {
			expected++
		}
	}
	for _, result := range b.Results {
		if result.Unanimous {
			unanimous++
		}
	}
	const text = "%d of %d members voted on %s; unanimous on %d"
	return fmt.Sprintf(text, voted, expected, ml.CountRows(len(b.Results)), unanimous)
}

// predictBatch returns one model's predictions for many rows.
func (s *Server) predictBatch(c *gin.Context, v *team.View, rows input.Rows, here bool) (api.Predictions, error) {
	var all api.Predictions
	for i, part := range splitRows(v, rows) {
		one, err := s.askOne(c, v, part, here)
		if err != nil {
			return all, err
		}
		next := one.Predictions()
		if i == 0 {
			all = next
			continue
		}
		all.Probabilities = appendPadded(all.Probabilities, next.Probabilities, len(all.Labels), part.Len(), nil)
		all.Predictions = append(all.Predictions, next.Predictions...)
		all.Labels = append(all.Labels, next.Labels...)
		all.Notes = appendNotes(all.Notes, next.Notes)
	}
	return all, nil
}

// askOneInParts is askOne for the Open Inference Protocol, which has no notes. It returns only those of the first part.
func (s *Server) askOneInParts(
	c *gin.Context, v *team.View, rows input.Rows, here bool,
) (*consensus.SingleAnswer, error) {
	var all *consensus.SingleAnswer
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
