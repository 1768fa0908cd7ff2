// Package batch predicts every row of a file through a node, and writes the predictions as CSV or as an Excel workbook. It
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
	"slices"
	"strings"
	"time"

	"caucus/internal/output"
	"caucus/ml"
	"caucus/ml/picture"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
)

// A File describes a batch prediction: the input file, and how to write the output.
type File struct {
	Data          string // path of the input: a table, or a folder of images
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
	Progress func(what string) func(part float64)
	Escaped  func(*os.File) io.Writer // returns a writer that escapes control characters, unless the file is a regular one
}

// A job is one run of batch prediction. It sends the rows to the node in chunks, so the input may be larger than memory.
type job struct {
	File
	card    api.Card
	client  *api.Client
	options api.Options
	in      *tablefile.Reader
	forms   []table.Form // each input column's number or date format; nil if the input is a pipe
	bom     string       // UTF-8 byte order mark to start the output with, or ""
	out     *os.File     // the output; nil until there is something to write
	header  []string     // column names of the node's replies
	labels  []string     // labels that have a probability column
	sample  *sample      // the sample submission given by --like, or nil
	journal *journal     // nil without --check, or when resuming a run that did not use --check
	summary summary

	resumeAt  resumePoint
	waitShown time.Time // when showWaiting last printed

	pictures []picture.File // one image per input row, if the team predicts from images
	progress func(part float64)
}

// Predict sends every row of f.Data to the node that connect returns, and writes the predictions.
func (f File) Predict(ctx context.Context, connect func() (*api.Client, error), o api.Options) (err error) {
	j := job{File: f, options: o}
	j.options.Patient = true
	if f.Like != "" {
		if j.sample, err = readSample(f.Like); err != nil {
			return err
		}
		j.sample.Screen, j.sample.probabilities = f.Screen, f.Probabilities
		j.Probabilities, j.options.For = true, cmp.Or(o.For, api.ForAnyone) // by default, no extra weight for this node in a submission
	}
	noWorkbooks := []string{".xls", ".ods", ".json", ".parquet", ".gz", ".zip"}
	if slices.Contains(noWorkbooks, strings.ToLower(filepath.Ext(f.Save))) {
		j.Say("Note: %s will be a CSV file, despite its name. For an Excel workbook, end the name with .xlsx", f.Save)
	}
	if j.client, err = connect(); err != nil {
		return err
	}
	if j.card, err = j.client.Card(ctx); err != nil {
		return err
	}
	if j.sample != nil {
		j.sample.card = j.card.Card
	}
	j.summary = summary{File: &j.File, number: j.card.Number != nil, reasons: map[string]string{}, silent: map[string]int{}}
	err = j.run(ctx)
	if errors.Is(err, errRestart) {
		return f.Predict(ctx, connect, o)
	}
	return err
}

func (j *job) run(ctx context.Context) error {
	file, err := os.Open(j.Data)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := j.openInput(ctx, file); err != nil {
		return fmt.Errorf("%s: %w", j.Data, err)
	}
	defer j.closeJournal()
	if err := j.prepareOutput(); err != nil {
		return err
	}
	err = j.predictChunks(ctx)
	if j.Save != "" && j.out != nil {
		err = errors.Join(err, output.Close(j.out))
	}
	for _, note := range j.summary.notes { // print notes even on failure: they may explain the error
		j.Say("Note: %s", note)
	}
	if done := j.summary.resumed + j.summary.rows; err != nil && j.Save != "" && done > 0 {
		j.Say("\n%s has the predictions for %s. To continue, run the same command with --resume.", j.csvPath(), ml.CountRows(done))
	}
	if err == nil && isWorkbook(j.Save) {
		err = j.saveWorkbook(ctx)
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
	return j.summary.checkPredicted()
}

// openInput sets j.in. Unless the input is a pipe, it first scans the whole file to detect each column's format, so that
// all chunks are parsed alike.
func (j *job) openInput(ctx context.Context, file *os.File) error {
	if j.card.IsPictures() {
		return j.openPictures(ctx, file)
	}
	if picture.IsFolder(j.Data) && tablefile.Parts(j.Data) == nil || picture.HasExtension(j.Data) {
		return ErrNoPictures
	}
	info, err := file.Stat()
	if err != nil {
		return err
	}
	j.Layout.Size, j.Layout.Names = info.Size(), ml.Names(j.card.Columns)
	j.Layout.KeepEmptyRows = j.sample == nil // the output lines up with the input, but a submission needs an id in each row
	var rows io.Reader = file
	if picture.IsFile(info) || info.IsDir() {
		if j.sample != nil {
			j.sample.input, _ = openExcerpt(j.Data, j.Layout) // the full scan below reports any error
		}
		j.Layout.Progress = j.Progress("scanning the file")
		whole, err := tablefile.Open(file, j.Layout)
		if err != nil {
			return err
		}
		if j.forms, err = tablefile.ScanForms(whole); err != nil {
			return err
		}
		if j.summary.notes = whole.Notes(); whole.NeedsBOM() {
			j.bom = utf8BOM
		}
		if _, err := file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		j.Layout.Progress = j.Progress("asking")
	} else if j.sample != nil {
		j.sample.input, rows = peekExcerpt(file, j.Layout)
	}
	j.in, err = tablefile.Open(rows, j.Layout)
	return err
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
	var last chan reply
	chunks, done := newChunker(j.in, j.card, j.forms), j.summary.resumed+j.summary.rows
	for {
		text, rows, err := chunks.next()
		if err != nil {
			return fmt.Errorf("%s: %w", j.Data, err)
		}
		next, question := make(chan reply, 1), api.Table{
			CSV: text, Forms: j.forms, Members: j.summary.members, Labels: j.labels, Options: j.options,
			Probabilities: j.Probabilities, Sure: j.Sure, Exact: j.sample != nil,
		}
		if j.pictures != nil {
			question.Pictures = j.nextPictures(ctx, done, rows)
			done += rows
		}
		if rows > 0 {
			go func() {
				result, err := j.client.PredictTable(ctx, question)
				next <- reply{result, err}
			}()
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

type reply struct {
	api.ScoredTable
	err error
}

// writeReply appends the predictions for one chunk to the output, and updates the journal and the summary.
func (j *job) writeReply(result reply) (err error) {
	if result.err != nil {
		return result.err
	}
	answered, err := tablefile.Open(strings.NewReader(result.Header+result.Rows), tablefile.Layout{Clean: true})
	if err != nil {
		return err
	}
	if j.summary.members == nil {
		if err := j.setColumns(result.ScoredTable, answered.Header()); err != nil {
			return err
		}
	}
	var rows [][]string
	for cells, err := answered.Next(); err != io.EOF; cells, err = answered.Next() {
		if err != nil {
			return err
		}
		rows = append(rows, slices.Clone(cells))
	}
	text, err := j.formatReply(result.ScoredTable, rows)
	if err == nil && j.out == nil {
		err = j.openOutput(text)
	}
	if err != nil {
		return err
	}
	if result.Doubts == nil { // an older node does not report uncertain rows, so there are none to log
		j.removeJournal()
	}
	if j.journal != nil { // log the uncertain rows before writing the output, so that --resume misses none after a crash
		if err := j.journal.add(j.summary.rows, result.Doubts); err != nil {
			return err
		}
	}
	_, err = io.WriteString(j.Escaped(j.out), text)
	if err == nil { // count only rows that were written
		j.summary.addReply(result.ScoredTable, rows)
	}
	return err
}

// formatReply returns the output for a reply with these rows. It starts with the header if the output is new.
func (j *job) formatReply(result api.ScoredTable, rows [][]string) (string, error) {
	needsHeader := j.out == nil && j.resumeAt.end == 0
	switch {
	case j.sample != nil:
		var text strings.Builder
		err := j.sample.write(&text, rows, needsHeader)
		return text.String(), err
	case needsHeader:
		return result.Header + result.Rows, nil
	}
	return result.Rows, nil
}

// setColumns takes the output's columns from the first reply, and checks that the node supports the requested options.
func (j *job) setColumns(result api.ScoredTable, header []string) error {
	j.summary.members, j.labels, j.header = result.Members, result.Labels, header
	switch {
	case result.Number && j.Probabilities && j.sample == nil:
		return errors.New("regression has no class probabilities: leave out --probabilities")
	case j.Probabilities && j.labels == nil && !result.Number:
		return errors.New("this node is too old for --probabilities and --like: update Caucus there")
	case j.Sure && result.Sure == "":
		return errors.New("this node is too old for --sure: update Caucus there")
	case j.sample != nil:
		return j.sample.makePlan(header[:len(j.in.Header())], j.labels)
	}
	return nil
}
