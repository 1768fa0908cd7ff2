// Package batch predicts every row of a file through a node, and writes the predictions as CSV, Parquet or a workbook. It
// also reads the files uploaded in the web UI, so that the UI and the command line accept the same formats.
package batch

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"caucus/internal/output"
	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/note"
)

// A File describes a batch prediction: the input file, and how to write the output.
type File struct {
	Data          string // path of the input: a table, a folder of images, or Stdin
	Save          string // path of the output; empty means standard output
	Check         bool   // --check: also write the rows with uncertain predictions to a separate file
	Resume        bool   // continue an interrupted run
	Probabilities bool   // add a probability column for each label
	Sure          bool   // add a column with each prediction's confidence
	Like          string // path of a sample submission whose format the output should follow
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

// A job is one run of batch prediction. It sends the rows to the node in chunks, so the input may be larger than memory.
type job struct {
	File
	card    api.Card
	client  *api.Client
	options api.Options
	input   *openedFile
	format  format
	in      *tablefile.Reader
	forms   []table.Form // each input column's number or date format
	bom     string       // UTF-8 byte order mark to start the output with, or ""
	out     *os.File     // the output; nil until there is something to write
	header  []string     // column names of the node's replies
	labels  []string     // labels that have a probability column
	sample  *sample      // the sample submission given by --like, or nil
	journal *journal     // nil without --check, or when resuming a run that did not use --check
	summary summary

	models map[string]string // each member's first hash in api.Ensemble.Models; never changed in place

	spelling    ml.Spelling // of the classes in the output
	hasOwnClass bool        // the resumed output has a class in that spelling

	resumeAt  resumePoint
	earlier   *record // of the resumed run; nil if it has left none
	saved     savedRows
	skipped   ml.Row    // the input row that nextCopied has read last
	waitShown time.Time // when showWaiting last printed

	images   []images.File // one image per input row, if the team predicts from images
	progress func(part float64)

	shortenNames func(text string) string // removes a temporary folder from the images' paths; may be nil
}

// Predict sends every row of f.Data to a node, and writes the predictions. connect returns its client and its card.
func (f File) Predict(ctx context.Context, connect func() (*api.Client, api.Card, error), o api.Options) error {
	in, err := openPath(ctx, f.Data)
	if err != nil {
		return err
	}
	defer in.close()
	defer f.noteSpoiledFolder(f.parts())
	f.Layout.Streamed = true
	fresh := job{File: f, input: in, format: f.chooseFormat(), options: o}
	for {
		j := fresh
		if err := j.prepare(connect); err != nil {
			return err
		}
		if err := j.run(ctx); !errors.Is(err, errRestart) {
			return err
		}
	}
}

// prepare reads the sample submission and the node's card.
func (j *job) prepare(connect func() (*api.Client, api.Card, error)) (err error) {
	j.options.Patient = true
	if j.Like != "" {
		if j.sample, err = readSample(j.Like); err != nil {
			return err
		}
		j.sample.Screen, j.sample.probabilities = j.Screen, j.Probabilities
		j.Probabilities, j.options.For = true, cmp.Or(j.options.For, api.ForAnyone) // by default, no extra weight for this node in a submission
	}
	if j.client, j.card, err = connect(); err != nil {
		return err
	}
	j.spelling = j.card.OwnNames
	if j.sample != nil {
		j.sample.card = j.card.Card
		j.followSample()
	}
	j.summary = newSummary(&j.File, j.card)
	j.summary.hasChosenFor = j.options.For != "" || j.card.For != ""
	return nil
}

func (j *job) run(ctx context.Context) error {
	if err := j.openInput(ctx); err != nil {
		return fmt.Errorf("%s: %w", j.Data, err)
	}
	if j.format == parquetFormat && j.Resume && j.outputAt(j.Save, output.Predictions).Check() != nil {
		return j.resumeFinished()
	}
	defer j.closeJournal()
	if err := j.prepareOutput(); err != nil {
		return err
	}
	err := j.predictChunks(ctx)
	if j.Save != "" && j.out != nil {
		err = errors.Join(err, output.Close(j.out))
	}
	j.Show(j.summary.notes...) // even on failure: they may explain the error
	done := j.summary.resumed + j.summary.rows
	if err != nil && j.Save != "" && done > 0 && !errors.Is(err, errOtherRun) {
		j.Say("\n%s has the predictions for %s. To continue, run the same command with --resume.", j.csvPath(), ml.CountRows(done))
	}
	if err == nil && j.format != csvFormat {
		err = j.convert(ctx)
	}
	if err != nil {
		return err
	}
	j.summary.show()
	if j.sample != nil {
		j.sample.check()
	}
	if len(j.summary.doubts) > 0 { // uncertain rows are collected only with --check
		if err := j.saveDoubts(); err != nil {
			return err
		}
	}
	j.removeJournal()
	j.removeRecord()
	if j.Save != "" && j.hasOrderMarker() {
		os.Remove(j.orderMarker().Path)
	}
	return j.summary.checkPredicted()
}

// openOutput sets j.out, to which the caller will write these rows first.
func (j *job) openOutput(rows string) (err error) {
	if j.resumeAt.end == 0 {
		return j.createOutput()
	}
	if !j.resumeAt.mayReplaceTail(rows, j.labels) {
		return j.editedTailError()
	}
	j.out, err = j.outputAt(j.csvPath(), output.Resumed).Append(j.resumeAt.end)
	return err
}

// createOutput creates the output file. With --check it also creates the journal, which logs uncertain rows for --resume.
func (j *job) createOutput() (err error) {
	if j.Save == "" {
		j.out = os.Stdout
		return nil
	}
	if j.removeJournal(); j.Check {
		if j.journal, err = openJournal(j.journalPath(), os.O_CREATE|os.O_EXCL); err != nil {
			return fmt.Errorf("--check needs a file for its notes: %w. Choose another name for --save", err)
		}
	}
	if j.hidesOrder() {
		_ = j.orderMarker().SaveBytes(nil) // without it, --resume starts again
	}
	if j.out, err = j.outputAt(j.csvPath(), output.Predictions).Append(0); err == nil {
		_, err = j.out.WriteString(j.bom)
	}
	return err
}

// saveDoubts writes the uncertain rows to a separate CSV file, least certain first.
func (j *job) saveDoubts() error {
	path := strings.TrimSuffix(j.Save, filepath.Ext(j.Save)) + "-to-check.csv"
	doubts := j.summary.leastCertain()
	rows := [][]string{j.header}
	for _, d := range doubts {
		rows = append(rows, d.cells)
	}
	err := j.outputAt(path, output.Predictions).Save(func(file io.Writer) error {
		if _, err := io.WriteString(file, j.bom); err != nil {
			return err
		}
		w := csv.NewWriter(file)
		w.Comma = j.in.Separator()
		return w.WriteAll(rows)
	})
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("the predictions are saved, but %s already exists: move it before the next --check", path)
	}
	if err != nil {
		return fmt.Errorf("the predictions are saved, but not the rows to check: %w. Try again with --resume", err)
	}
	j.Say("To check: %s in %s, lowest confidence first.", ml.CountRows(len(doubts)), path)
	return nil
}

// predictChunks predicts the input chunk by chunk. It keeps two requests in flight, which doubles the speed.
func (j *job) predictChunks(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var last, next <-chan reply
	chunks, done := newChunker(j.in, j.card, j.forms), j.summary.resumed+j.summary.rows
	for {
		chunk, err := chunks.next()
		if err != nil {
			return fmt.Errorf("%s: %w", j.Data, err)
		}
		rows := chunk.rows
		if rows > 0 {
			if err := j.recheckSaved(ctx); err != nil {
				return err
			}
		}
		question := j.newRequest()
		chunks.fill(&question, chunk)
		if j.images != nil {
			question.Pictures = j.nextImages(ctx, done, rows)
			done += rows
		}
		if rows > 0 {
			next = j.send(ctx, question, chunk.raw)
		}
		if last != nil {
			if err := j.writeReply(j.await(ctx, last)); err != nil {
				return err
			}
		}
		if rows == 0 && j.summary.asked == 0 {
			return j.finishWithoutReply()
		}
		if rows == 0 {
			return nil
		}
		if last = next; question.Members == nil { // wait for the first reply, which decides which members get a vote column
			if err := j.writeReply(j.await(ctx, last)); err != nil {
				return err
			}
			last = nil
		}
	}
}

// newRequest returns a request without rows.
func (j *job) newRequest() api.Table {
	return api.Table{
		Forms: j.forms, Members: j.summary.members, Models: j.models, Labels: j.labels, Options: j.options,
		Probabilities: j.Probabilities, Sure: j.Sure, Exact: j.sample != nil,
		OwnSpelling: len(j.spelling.Classes) > 0,
	}
}

// send starts a request, and returns the channel for its reply. raw becomes reply.raw.
func (j *job) send(ctx context.Context, request api.Table, raw []ml.Row) <-chan reply {
	pending := make(chan reply, 1)
	go func() {
		result, err := j.client.PredictTable(ctx, request)
		pending <- reply{ScoredTable: result, raw: raw, isBrief: request.Raw != nil, err: err}
	}()
	return pending
}
