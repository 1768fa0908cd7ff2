package batch

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"slices"
	"strings"

	"caucus/node/api"
)

// An upload is a job whose output goes to the web UI.
type upload struct {
	job
	// predict replies to a chunk, and send passes on its output.
	predict func(api.Table) (api.ScoredTable, error)
	send    func(api.PredictedRows)

	done   float64 // the part of the file that is read
	result api.PredictedFile
}

// newUpload returns the job for a temporary file. Its caller sets predict and send.
func newUpload(path, sheet string, in *openedFile, card api.Card) *upload {
	u := &upload{job: job{File: File{Data: path}, input: in, card: card, client: &api.Client{}}}
	u.Layout.Sheet = sheet
	u.Layout.Streamed = true
	u.Progress = func(string) func(float64) {
		u.done = 0 // each pass over the file begins anew
		return func(part float64) { u.done = part }
	}
	u.options.Patient = true
	u.spelling = card.OwnNames
	u.summary = newSummary(&u.File, card)
	return u
}

// run predicts the rows that openInput has found.
func (u *upload) run(ctx context.Context) error {
	if err := u.predictInTurn(ctx, u.predict, u.sendReply); err != nil {
		return err
	}
	if u.summary.rows == 0 {
		return errors.New("the file has no rows below its header")
	}
	return nil
}

// sendReply is writeReply for the web UI.
func (u *upload) sendReply(r reply) error {
	if err := cmp.Or(r.err, failedVotes(r.Votes)); err != nil {
		return err
	}
	header, rows, err := u.readReply(r)
	if err != nil {
		return err
	}
	text, confidence := r.Rows, r.Confidence[1:]
	if u.summary.members == nil {
		if err := u.setColumns(r.ScoredTable, header); err != nil {
			return err
		}
		text, confidence = u.bom+r.Header+r.Rows, r.Confidence
		u.result.Revision = r.Revision
	}
	if r.Revision != u.result.Revision {
		u.result.Revision = api.MixedRevision
	}
	u.rememberModels(r.Ensemble)
	u.addToPreview(r.Preview)
	u.summary.addReply(r.ScoredTable, rows)
	u.send(api.PredictedRows{Lines: splitRecords(text), Confidence: u.suffixes(confidence), Rows: u.summary.rows, Done: u.done})
	return nil
}

// addToPreview keeps the first rows of the file, and the least confident ones.
func (u *upload) addToPreview(chunk *api.TablePreview) {
	p := &u.result.TablePreview
	for _, rows := range [][]api.PreviewRow{chunk.First, chunk.LeastConfident} {
		for i := range rows {
			rows[i].Row += p.Rows
		}
	}
	doubts := append(p.LeastConfident, chunk.LeastConfident...)
	slices.SortStableFunc(doubts, func(a, b api.PreviewRow) int { return cmp.Compare(a.Sure, b.Sure) })
	first := append(p.First, chunk.First...)
	p.LeastConfident = doubts[:min(len(doubts), api.PreviewRows)]
	p.First = first[:min(len(first), api.PreviewRows)]
	p.Columns = chunk.Columns
	p.Rows += chunk.Rows
}

// finish returns the last event. err is what has ended the job early, or nil.
func (u *upload) finish(err *api.Problem) api.PredictedFile {
	s, result := &u.summary, u.result
	result.Problem = err
	result.Noted = api.NewNoted(s.notes)
	if s.rows > 0 {
		result.Number = s.number
		result.Summary = s.counts()
		result.ToCheck = s.rows - s.clear
		result.Differ = s.differ
		result.Silent = s.silences()
	}
	return result
}

// suffixes returns each row as the end of a line of the output.
func (u *upload) suffixes(rows [][]string) []string {
	var text strings.Builder
	w := csv.NewWriter(&text)
	w.Comma = u.in.Separator()
	for _, cells := range rows {
		_ = w.Write(append([]string{""}, cells...)) // cannot fail in memory
	}
	w.Flush()
	return splitRecords(text.String())
}

// splitRecords splits the output of a csv.Writer at the line breaks that are not in quotes.
func splitRecords(text string) (records []string) {
	start, isQuoted := 0, false
	for i := range len(text) {
		switch {
		case text[i] == '"':
			isQuoted = !isQuoted
		case text[i] == '\n' && !isQuoted:
			records = append(records, text[start:i])
			start = i + 1
		}
	}
	return records
}
