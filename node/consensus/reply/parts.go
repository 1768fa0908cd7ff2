package reply

import (
	"slices"

	"caucus/node/api"
	"caucus/node/consensus/wording"
)

// A large batch is predicted in parts. This file joins their replies.

// statusesByHarm lists the statuses of a batch, the worst last.
var statusesByHarm = []string{api.StatusOK, api.StatusSingle, api.StatusPartial, api.StatusMinority, api.StatusUnsure}

// AppendBatch adds the next part to b. Both must come from the same view, so that their votes are in one order. expected
// is Round.Expected.
func AppendBatch(b *api.Batch, next api.Batch, expected int) {
	for i := range b.Votes {
		appendVote(&b.Votes[i], next.Votes[i], len(b.Results), len(next.Results))
	}
	b.Results = append(b.Results, next.Results...)
	if slices.Index(statusesByHarm, next.Status) > slices.Index(statusesByHarm, b.Status) {
		b.Status = next.Status
	}
	b.Missing = slices.Compact(slices.Sorted(slices.Values(append(b.Missing, next.Missing...))))
	appendNotes(&b.Noted, next.Noted)
	b.Summary = wording.BatchSummary(b, expected)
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

// AppendPredictions adds the next part to one model's predictions.
func AppendPredictions(p *api.Predictions, next api.Predictions) {
	p.Probabilities = appendPadded(p.Probabilities, next.Probabilities, len(p.Labels), len(next.Labels), nil)
	p.Predictions = append(p.Predictions, next.Predictions...)
	p.Labels = append(p.Labels, next.Labels...)
	appendNotes(&p.Noted, next.Noted)
}

// appendNotes stops after a few, since later parts often repeat the first one's notes with other counts.
func appendNotes(notes *api.Noted, next api.Noted) {
	if len(notes.Notes) < wording.MaxNotes {
		notes.AddNotes(next.NoteList()...)
	}
}
