package cli

import (
	"context"
	"io"
	"os"
	"strings"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/aggregate"
	"caucus/cmd/caucus/terminal"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/tablefile"
	"caucus/node/addon/batch"
	"caucus/node/api"
	"caucus/node/model/upstream"
	"caucus/node/note"
	"caucus/node/scoring/report"
)

// A fileVote is what "caucus aggregate FILE --json" prints.
type fileVote struct {
	Classes []string           `json:"classes"`
	Results []aggregate.Result `json:"results"`
	Scores  *api.Evaluation    `json:"scores,omitempty"`
}

// voteOnFile predicts each row of a table. It prints the scores if the table has the target, and else the predictions.
func (a *aggregation) voteOnFile(ctx context.Context, p *aggregate.Poll) error {
	s := a.given.Typed
	if task := loader.DefaultTask(loader.Spec{Settings: s}); task.Columns == nil && p.Task.Labels == nil {
		p.Task.Labels = task.Labels // those of --reply-values
	}
	layout := tablefile.Layout{}
	if s.Data == "" {
		layout.Sheet = s.Sheet
	}
	file, err := p.OpenFile(a.file, dataset.Options{Label: s.Label, As: s.As, Drop: s.Drop, Ignore: s.Ignore, Layout: layout})
	if err != nil {
		return err
	}
	showOutline(file.Outline, s.Data != "" || s.FeatureNames != nil)

	var out fileVote
	file.Progress = thisHost.Terminal.Progress("asking")
	file.OnResult = func(r aggregate.Result) {
		if a.json {
			out.Results = append(out.Results, r)
		}
	}
	ctx = upstream.WaitOutRateLimits(ctx, say)
	predict := func(chunk api.Table) (api.ScoredTable, error) { return file.Predict(ctx, chunk) }
	err = a.output(layout, file.Outline.Target != "").PredictWith(ctx, file.Outline.Card, predict)
	if ctx.Err() != nil {
		say("\nInterrupted: any output is incomplete, and the next run starts at the first row.")
		return ctx.Err()
	}
	showCaveats(file)
	if err != nil {
		return err
	}
	if a.save != "" {
		say("Saved %s.", a.save)
	}
	out.Classes = p.Classes()
	out.Scores = file.Evaluation()
	if a.json {
		return printJSON(out)
	}
	if out.Scores != nil {
		report.AddCells(out.Scores)
		showEvaluation(*out.Scores, report.Columns{})
	}
	return nil
}

// output says where the predictions go: to --save, or to standard output unless JSON or scores go there.
func (a *aggregation) output(layout tablefile.Layout, hasScores bool) batch.File {
	f := batch.File{Data: a.file, Save: a.save, Layout: layout}
	f.Screen = batch.Screen{Say: say, Show: show, Escaped: terminal.Data, Progress: func(string) func(float64) { return func(float64) {} }}
	if a.save != "" {
		f.Protected = protectedFiles([]string{a.file, a.given.Typed.Data})
	} else if a.json || hasScores {
		f.Escaped = func(*os.File) io.Writer { return io.Discard }
	}
	return f
}

// showOutline prints what was taken from the file. areNamed says that the user has named the features.
func showOutline(o dataset.Outline, areNamed bool) {
	say("%s. Features, in order: %.1000s", ml.CountRows(o.Rows), strings.Join(ml.Names(o.Columns), ", "))
	if o.Target != "" {
		say("Target: %s", o.Target)
	} else if areNamed {
		say("No target. If the file has one, name it with --label.")
	} else {
		const text = "no target was found, so all these columns are sent. If one is the target, " +
			"name it with --label: an app that reads by position may take it for a feature."
		show(note.Notice(text))
	}
	showNotes(o.Notes)
}

func showCaveats(file *aggregate.File) {
	for _, app := range file.Apps {
		if app.Failed > 0 {
			say("%s did not vote on %s: %v", app.Name, ml.CountRows(app.Failed), app.Err)
		}
	}
	printWarnings(file.Poll)
	if file.Err() == nil {
		showNotes(file.Notes())
	}
}
