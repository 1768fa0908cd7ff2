// Package batch predicts every row of a file through a node, and writes the predictions as CSV, Parquet or a workbook.
// It also reads the files uploaded in the web UI, so that the UI and the command line accept the same formats.
//
// One loop, a job, serves all of them:
//
//	source ──chunks──▶ predictor ──replies──▶ destination
//	                   a node, or a function  a fileWriter, or an upload
//
// A fileWriter appends CSV in a layout: plain, compact, or a submission. A resumer reads that back to continue an
// interrupted run, and a converter turns it into Parquet or a workbook.
package batch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/tablefile"
	"caucus/node/addon/batch/submission"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/output"
)

// A File describes a batch prediction: the input file, and how to write the output.
type File struct {
	Data          string // path of the input: a table, a folder of images, or Stdin
	Save          string // path of the output; empty means standard output
	Check         bool   // --check: also write the rows with uncertain predictions to a separate file
	Resume        bool   // continue an interrupted run
	Probabilities bool   // add a probability column for each label
	Sure          bool   // add a column with each prediction's confidence
	Like          string // path of a sample submission whose format the output should follow; excludes Check and Sure
	Layout        tablefile.Layout
	Protected     []output.Protected // files that no output may replace
	Screen
}

// A Screen holds the callbacks that show messages and progress to the user.
type Screen struct {
	Say      func(format string, args ...any)
	Show     note.Sink
	Progress func(what string) func(part float64)
	Escaped  func(*os.File) io.Writer // returns a writer that escapes control characters, unless the file is a regular one
}

// A Connector returns the client of a node, and its card.
type Connector func() (*api.Client, api.Card, error)

// Predict sends every row of f.Data to a node, and writes the predictions.
func (f File) Predict(ctx context.Context, connect Connector, o api.Options) error {
	return f.withFiles(ctx, func(from *openedFile, to target) error {
		for {
			r, err := f.nodeRun(ctx, from, to, connect, o)
			if err != nil {
				return err
			}
			if err := r.predictResumably(ctx); !errors.Is(err, errRestart) {
				return err
			}
		}
	})
}

// PredictWith is Predict without a node: predict replies to each chunk in turn, as POST /consensus/table would for a
// model with this card. It prints no summary, and cannot resume.
func (f File) PredictWith(ctx context.Context, card ml.Card, predict PredictFunc) error {
	return f.withFiles(ctx, func(from *openedFile, to target) error {
		in := f.source(from, api.Card{Card: card})
		c := f.columns(in.card)
		l, err := openForVotes(in, to.format, c)
		if err != nil {
			return fmt.Errorf("%s: %w", f.Data, err)
		}
		return f.newRun(in, predict, api.Options{}, f.newWriter(in, to, l, c)).predictOnce(ctx)
	})
}

// withFiles opens the input, and calls use with it and with the output's location.
func (f File) withFiles(ctx context.Context, use func(from *openedFile, to target) error) error {
	from, err := openPath(ctx, f.Data)
	if err != nil {
		return err
	}
	defer from.close()
	defer f.noteSpoiledFolder(partsOf(f.Data))
	return use(from, target{path: f.Save, format: chooseFormat(f.Save, f.Show), protected: f.Protected})
}

// nodeRun reads the sample submission, connects to the node, and opens the input for its model.
func (f File) nodeRun(ctx context.Context, from *openedFile, to target, connect Connector, o api.Options) (*run, error) {
	o.Patient = true
	var sample *submission.Sample
	var err error
	if f.Like != "" {
		if sample, err = submission.ReadSample(f.Like); err != nil {
			return nil, err
		}
		o.For = cmp.Or(o.For, api.ForAnyone) // by default, no extra weight for this node in a submission
	}
	client, card, err := connect()
	if err != nil {
		return nil, err
	}
	if card.IsImageModel() && !from.isImages() { // a list's images stay here even if a member joins during the run
		o.Here = o.Here || staysLocal(ctx, client)
	}
	in := f.source(from, card)
	in.images.areLinked = client.IsLocal
	in.images.stayHere = client.IsLocal && o.Here

	c := f.columns(card)
	var l layout
	if sample != nil {
		writer := submission.NewWriter(sample, f.Probabilities, f.Show)
		like := submissionLayout{in: in, columns: c, sample: sample, writer: writer}
		err = like.open(ctx, client, to.format)
		l = like
	} else {
		l, err = openForVotes(in, to.format, c)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Data, err)
	}
	node := &nodePredictor{client: client, say: f.Say, advice: waitingAdvice(o, card)}
	return f.newRun(in, node, o, f.newWriter(in, to, l, c)), nil
}

func (f File) source(from *openedFile, card api.Card) *source {
	layout := f.Layout
	layout.Streamed = true
	return newSource(from, layout, card, f.Progress)
}

// columns returns the columns that f asks for. A submission is filled from exact probabilities.
func (f File) columns(card api.Card) *columns {
	c := newColumns(card)
	c.hasConfidence = f.Sure
	c.hasProbabilities = f.Probabilities || f.Like != ""
	c.areExact = f.Like != ""
	return c
}

func (f File) newWriter(in *source, to target, l layout, c *columns) *fileWriter {
	return &fileWriter{
		target:     to,
		layout:     l,
		columns:    c,
		bom:        in.bom,
		escaped:    f.Escaped,
		logsDoubts: f.Check,
		recorder:   recorder{target: to, submitsProbabilities: f.Like != "" && f.Probabilities},
	}
}

func (f File) newRun(in *source, p predictor, o api.Options, out *fileWriter) *run {
	s := newSummary(out.columns, in.notes)
	s.keepsDoubts = f.Check
	j := &job{in: in, predictor: p, out: out, options: o, columns: out.columns, summary: s}
	return &run{Screen: f.Screen, job: j, out: out, resumes: f.Resume}
}

// noteSpoiledFolder warns if the output has changed the table in the input's folder.
func (f File) noteSpoiledFolder(partsBefore []string) {
	folder, _ := filepath.Abs(f.Data) // fails only without a working directory
	saved, _ := filepath.Abs(f.Save)
	isInside := f.Save != "" && strings.HasPrefix(saved, folder+string(filepath.Separator))
	if isInside && !slices.Equal(partsBefore, partsOf(f.Data)) {
		const text = "the output is inside %s, so that folder no longer reads as the same table. Move the output out of it."
		f.Show(note.Notice(text, f.Data))
	}
}
