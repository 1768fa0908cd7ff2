package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/settings"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/tablefile"
	"caucus/node/input"
	"caucus/node/model/lentpredictions"
	"caucus/node/note"
)

// lentPredictions returns an answers file with the model's predictions for the notebook's rows, or for those of --answers.
// It sets d.NotLent if that file has changed while the node ran.
func (b builder) lentPredictions(ctx context.Context, d *draft, wanted spec) ([]byte, error) {
	if running := wanted.running; running != nil {
		if running.config.LentFile != nil && running.config.MinRows == d.MinRows {
			d.RowIDs = running.config.RowIDs
			return running.config.LentFile, nil
		}
		now := loader.DigestsOf(wanted.Only(settings.Lend, settings.Answers))
		if err := running.loaded.digests.CheckUnchanged(now); err != nil {
			d.NotLent = fmt.Errorf("your predictions are not lent: %w", err)
			return nil, nil
		}
	}
	if d.parent.lentCount > 0 {
		file, err := b.predictRows(ctx, d, d.parent.lentCount, parentID, d.parent.lentBatches(d.Model.Card()))
		if err != nil {
			return nil, fmt.Errorf("cannot lend your predictions: %w", err)
		}
		return file, nil
	}
	file, err := b.predictFile(ctx, d, wanted.Answers, wanted.ID)
	if err != nil {
		return nil, fmt.Errorf("cannot lend your predictions for %s: %w", filepath.Base(wanted.Answers), err)
	}
	return file, nil
}

// predictRows returns an answers file for the rows that next returns until io.EOF. rows is their total number. With
// d.RowIDs, they must have the column id.
func (b builder) predictRows(ctx context.Context, d *draft, rows int, id string, next func() (input.Rows, error)) ([]byte, error) {
	card := d.RedactedCard()
	if err := lentpredictions.Check(card, rows); err != nil {
		return nil, err
	}
	w := lentpredictions.NewWriter(d.Model, card, d.Policy.Dropped)
	if d.RowIDs != nil {
		if err := w.UseIDs(id, rows); err != nil {
			return nil, err
		}
	}
	progress := b.Progress("answering")
	for asked, err := next(); err != io.EOF; asked, err = next() {
		if err == nil {
			err = w.Add(ctx, asked)
		}
		if err != nil {
			return nil, err
		}
		progress(float64(w.Len()) / float64(rows))
	}
	if warning := w.Warning(); warning != "" {
		b.warn(d, note.Warning("%s", warning))
	}
	if d.RowIDs != nil {
		d.RowIDs.Lent = w.Association()
		if unusable := w.CountWithoutID(); unusable > 0 {
			const text = "%s is missing or repeated in %d of the lent rows. " +
				"They are matched only by their feature values"
			b.warn(d, note.Warning(text, d.RowIDs.Column, unusable))
		}
	}
	w.AddCentroids(ctx, d.groups(d.MinRows))
	return w.File()
}

// predictFile returns the model's predictions for the file of --answers. It parses the file as "caucus consensus FILE" does,
// so that a teammate who asks about the same file gets identical rows, and finds their predictions.
func (b builder) predictFile(ctx context.Context, d *draft, path, id string) ([]byte, error) {
	card := d.RedactedCard()
	if err := lentpredictions.Check(card, 1); err != nil {
		return nil, err
	}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("there is no such file. %w", advice.ReplaceAnswers)
	} else if err != nil {
		return nil, err
	}
	defer file.Close()
	reader, err := tablefile.Open(file, tablefile.Layout{Names: ml.Names(card.Columns)})
	if err != nil {
		return nil, err
	}
	text, rows, err := reader.Part(lentpredictions.MaxRows(card)+1, math.MaxInt)
	if err := cmp.Or(err, lentpredictions.Check(card, rows)); err != nil {
		return nil, err
	}
	asked, err := input.Open(card, text, nil)
	if err != nil {
		return nil, err
	}
	if err := asked.CheckKeyFeatures(); err != nil {
		return nil, err
	}
	b.warn(d, note.Warnings(slices.Concat(reader.Notes(), asked.Notes, asked.MissingNotes())...)...)
	return b.predictRows(ctx, d, rows, id, func() (input.Rows, error) {
		chunk, err := asked.Next()
		if err != nil {
			return input.Rows{}, err
		}
		return chunk.Rows, nil
	})
}
