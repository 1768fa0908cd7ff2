package batch

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"slices"
	"strings"

	"caucus/ml/tablefile"
	"caucus/node/api"
)

// An upload is the destination of a job whose output goes to the web UI.
type upload struct {
	in   *source
	send func(api.PredictedRows)

	done        float64 // the part of the file that is read
	needsHeader bool
	result      api.PredictedFile
}

// newUpload returns the upload for a temporary file. send passes on the output for each chunk.
func newUpload(file *openedFile, sheet string, card api.Card, send func(api.PredictedRows)) *upload {
	u := &upload{send: send}
	progress := func(string) func(float64) {
		u.done = 0 // each pass over the file begins anew
		return func(part float64) { u.done = part }
	}
	u.in = newSource(file, tablefile.Layout{Sheet: sheet, Streamed: true}, card, progress)
	return u
}

// run predicts the rows of u.in, which must be open. Even after an error, the result describes the rows that were sent.
func (u *upload) run(ctx context.Context, predict PredictFunc) (api.PredictedFile, error) {
	c := newColumns(u.in.card)
	s := newSummary(c, u.in.notes)
	j := job{in: u.in, predictor: predict, out: u, options: api.Options{Patient: true}, columns: c, summary: s}
	err := j.run(ctx)
	result := u.result
	result.Noted = api.NewNoted(s.notes)
	if s.rows == 0 {
		return result, cmp.Or(err, errors.New("the file has no rows below its header"))
	}
	result.Number = c.isRegression
	result.Summary = s.counts()
	result.ToCheck = s.rows - s.clear
	result.Differ = s.differ
	result.Silent = s.silences()
	return result, err
}

func (u *upload) begin(first reply) error {
	u.needsHeader = true
	u.result.Revision = first.Revision
	return nil
}

func (u *upload) write(r reply) error {
	text := r.Rows
	confidence := r.Confidence[1:]
	if u.needsHeader {
		text = u.in.bom + r.Header + r.Rows
		confidence = r.Confidence
		u.needsHeader = false
	}
	if r.Revision != u.result.Revision {
		u.result.Revision = api.MixedRevision
	}
	u.addToPreview(r.Preview)
	u.send(api.PredictedRows{
		Lines:      splitRecords(text),
		Confidence: u.suffixes(confidence),
		Rows:       r.first + len(r.rows),
		Done:       u.done,
	})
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

// suffixes returns each row as the end of a line of the output.
func (u *upload) suffixes(rows [][]string) []string {
	var text strings.Builder
	w := csv.NewWriter(&text)
	w.Comma = u.in.rows.Separator()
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
