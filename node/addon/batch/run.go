package batch

import (
	"context"
	"errors"
	"fmt"

	"caucus/ml"
	"caucus/node/note"
	"caucus/node/output"
)

// A run is a job whose output is a file or standard output, with what comes before and after the loop.
type run struct {
	Screen
	job     *job
	out     *fileWriter
	resumes bool // an existing output is continued
}

// predictOnce predicts all rows into a new output.
func (r *run) predictOnce(ctx context.Context) error {
	for _, path := range []string{r.out.path, r.out.csvPath()} {
		if err := r.out.fileAt(path, output.Predictions).Check(); err != nil {
			return err
		}
	}
	if err := r.closeOutput(r.job.run(ctx)); err != nil {
		return err
	}
	return r.convert(ctx)
}

// predictResumably predicts the rows that the output lacks, and prints a summary.
func (r *run) predictResumably(ctx context.Context) error {
	if r.resumes && r.out.isFinishedParquet() {
		return r.confirmFinished()
	}
	defer r.out.closeJournal()
	exists, err := r.out.checkResumable()
	if err != nil {
		return err
	}
	if exists && !r.resumes {
		return fmt.Errorf("%s already exists: delete it, or add --resume to continue it", r.out.csvPath())
	}
	var saved savedRows
	if exists {
		resumer := resumer{in: r.job.in, out: r.out, summary: r.job.summary, show: r.Show}
		if saved, err = resumer.resume(); err != nil {
			return err
		}
	}
	if err := r.closeOutput(r.predictRest(ctx, saved)); err != nil {
		r.suggestResume(err)
		return err
	}
	if err := r.convert(ctx); err != nil {
		return err
	}
	return r.finish()
}

// confirmFinished is --resume for a Parquet output that exists, and is thus complete.
func (r *run) confirmFinished() error {
	rows, err := countFinished(r.job.in, r.out.target, r.out.layout)
	if err != nil {
		return err
	}
	r.Say("%s is complete: the last run predicted %s.", r.out.path, ml.CountRows(rows))
	if r.out.logsDoubts {
		const text = "--check writes nothing now. If you lack the rows to check, delete %s and start again."
		r.Show(note.Notice(text, r.out.path))
	}
	return nil
}

// predictRest predicts the input's remaining rows, unless the saved ones show that the team predicts differently now.
func (r *run) predictRest(ctx context.Context, saved savedRows) error {
	in, summary := r.job.in, r.job.summary
	if saved.inputs != nil && !in.card.External && in.chunks.hasRows() { // an external model may charge for each row
		if err := saved.recheck(ctx, r.job, r.out); err != nil {
			return err
		}
	}
	err := r.job.run(ctx)
	if _, isUnreadable := errors.AsType[inputError](err); isUnreadable {
		return fmt.Errorf("%s: %w", in.file.path, err)
	}
	if err != nil || summary.asked > 0 {
		return err
	}

	// There was no row to predict, as when the earlier run had finished.
	switch {
	case r.out.resumeAt.tail != "":
		return r.out.editedTailError()
	case summary.done() == 0:
		return fmt.Errorf("%s has no rows below its header", in.file.path)
	}
	return r.out.layout.beginWithoutReply()
}

// closeOutput closes the output after the loop has ended with err, and shows the notes, which may explain an error.
func (r *run) closeOutput(err error) error {
	err = errors.Join(err, r.out.close())
	r.Show(r.job.summary.notes...)
	return err
}

// suggestResume says how to continue after err, if that is possible.
func (r *run) suggestResume(err error) {
	if done := r.job.summary.done(); r.out.path != "" && done > 0 && !errors.Is(err, errOtherRun) {
		const text = "\n%s has the predictions for %s. To continue, run the same command with --resume."
		r.Say(text, r.out.csvPath(), ml.CountRows(done))
	}
}

// convert saves the finished CSV output in the format that its name asks for.
func (r *run) convert(ctx context.Context) error {
	if r.out.format == csvFormat {
		return nil
	}
	c := converter{
		csv:     csvOutput{path: r.out.csvPath(), layout: r.out.layout},
		in:      r.job.in,
		columns: r.job.columns,
		show:    r.Show,
	}
	return c.save(ctx, r.out.target)
}

// finish reports on a complete output, and removes the files that only --resume needs.
func (r *run) finish() error {
	in, summary := r.job.in, r.job.summary
	hasChosenFor := r.job.options.For != "" || in.card.For != ""
	summary.show(r.Screen, hasChosenFor)
	r.out.layout.check()
	if doubts := summary.leastCertain(); len(doubts) > 0 {
		path, err := r.out.saveDoubts(doubts, in.rows.Separator())
		if err != nil {
			return err
		}
		r.Say("To check: %s in %s, lowest confidence first.", ml.CountRows(len(doubts)), path)
	}
	r.out.removeResumeFiles()
	return summary.checkPredicted(in.file.path)
}
