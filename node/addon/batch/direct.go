package batch

import (
	"context"
	"errors"
	"fmt"

	"caucus/internal/output"
	"caucus/ml"
	"caucus/node/api"
)

// PredictWith is Predict without a node: predict replies to each chunk in turn, as POST /consensus/table would for a
// model with this card. It prints no summary, and cannot resume.
func (f File) PredictWith(ctx context.Context, card ml.Card, predict func(api.Table) (api.ScoredTable, error)) error {
	in, err := openPath(ctx, f.Data)
	if err != nil {
		return err
	}
	defer in.close()
	defer f.noteSpoiledFolder(f.parts())
	f.Layout.Streamed = true
	j := &job{File: f, input: in, format: f.chooseFormat(), card: api.Card{Card: card}}
	j.summary = newSummary(&j.File, j.card)
	if err := j.openInput(ctx); err != nil {
		return fmt.Errorf("%s: %w", j.Data, err)
	}
	for _, path := range []string{j.Save, j.csvPath()} {
		if err := j.outputAt(path, output.Predictions).Check(); err != nil {
			return err
		}
	}
	err = j.predictInTurn(ctx, predict, j.writeReply)
	if j.Save != "" && j.out != nil {
		err = errors.Join(err, output.Close(j.out))
	}
	j.Show(j.summary.notes...)
	if err != nil || j.format == csvFormat {
		return err
	}
	return j.convert(ctx)
}

// predictInTurn passes each chunk to predict, and its reply to write.
func (j *job) predictInTurn(ctx context.Context, predict func(api.Table) (api.ScoredTable, error), write func(reply) error) error {
	chunks := newChunker(j.in, j.card, j.forms)
	for ctx.Err() == nil {
		chunk, err := chunks.next()
		if err != nil || chunk.rows == 0 {
			return err
		}
		request := j.newRequest()
		chunks.fill(&request, chunk)
		if j.images != nil {
			request.Pictures = j.nextImages(ctx, j.summary.rows, chunk.rows)
		}
		result, err := predict(request)
		if err := write(reply{ScoredTable: result, raw: chunk.raw, err: err}); err != nil {
			return err
		}
	}
	return ctx.Err()
}
