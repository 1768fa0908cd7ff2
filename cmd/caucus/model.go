package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cluster/identity"
	"caucus/configs"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/fit"
	"caucus/ml/onnx"
	"caucus/ml/table"
	"caucus/node/lend"
	"caucus/node/pack"
)

// openModel fits, loads or connects to the model of a node, and opens the table that it has learnt from, if
// that is known. If the node joins others, a model without names gets theirs.
func openModel(ctx context.Context, m configs.Model, joins bool) (model ml.Model, t *dataset.Table, err error) {
	other := m.File != "" || m.Upstream != "" || m.LLM != ""
	if !other || m.Data.File != "" {
		if t, err = openTable(m.Data); err != nil {
			return nil, nil, err
		}
	}
	switch {
	case m.File != "":
		model, err = loadModel(m)
		if file, ok := model.(*onnx.Model); ok && t != nil {
			model, err = file.Measured(ctx, t)
		}
	case other:
		o := serverOptions(m, t)
		if t != nil && !takesLabels(t, m.LabelNames) {
			say("Note: %s has other labels than --label-names, so only its columns are used", m.Data.File)
			t = nil
		}
		model, err = openServer(ctx, m, o, t, joins)
	default:
		o := fit.Options{}
		if m.Lend {
			o.Most = lend.MostNumbers
		}
		model, err = fitModel(ctx, t, m.Fit, o)
		if errors.Is(err, fit.ErrTooLarge) { // it says so soon, and the model can vote
			say("Note: this model will be too large to lend. To lend one, press Ctrl-C and add --model boost")
			model, err = fitModel(ctx, t, m.Fit, fit.Options{})
		}
	}
	return model, t, err
}

func loadModel(m configs.Model) (ml.Model, error) {
	b, err := readModelFile(m.File)
	if err != nil {
		return nil, err
	}
	var model ml.Model
	kind, err := onnx.Kind(b)
	switch {
	case pack.Is(b):
		model, err = pack.Read(b)
	case err != nil:
	case kind == "caucus":
		model, err = fit.Load(bytes.NewReader(b))
	default:
		model, err = onnx.Load(b, onnx.Options{FeatureNames: m.FeatureNames, LabelNames: m.LabelNames})
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", m.File, err)
	}
	return model, nil
}

// readModelFile reads a file whole, unless it is too large for a model of its kind.
func readModelFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	r := bufio.NewReader(file)
	start, _ := r.Peek(100)
	most := int64(1000 << 20)
	switch kind, err := onnx.Kind(start); {
	case err != nil && len(start) > 0:
		return nil, fmt.Errorf("%s: %w", path, err)
	case kind == "caucus":
		most = fit.MaxFile // packed teams are smaller
	}
	tooLarge := fmt.Errorf("%s is too large: such a model file can have %d MB at most. Take a smaller model", path, most>>20)
	if info, err := file.Stat(); err == nil && info.Size() > most {
		return nil, tooLarge
	}
	b, err := io.ReadAll(io.LimitReader(r, most+1)) // a pipe tells no size
	if int64(len(b)) > most {
		return nil, tooLarge
	}
	return b, err
}

// openTable reads a table, and shows those of its notes that were not said before.
func openTable(d configs.Data, said ...string) (*dataset.Table, error) {
	if d.File == "" || d.File == configs.Flowers {
		if len(d.Drop) > 0 || d.Sheet != "" || d.Label != "" && ml.ColumnKey(d.Label) != ml.ColumnKey(dataset.Iris().Target) {
			say("Note: the model learns from the Iris flowers, so --drop, --label and --sheet do nothing. Name your table with --data FILE")
		}
		return dataset.Iris(), nil
	}
	defer sparing()()
	o := dataset.Options{Label: d.Label, As: cmp.Or(d.As, d.Team), Drop: d.Drop, Layout: table.Layout{Sheet: d.Sheet, Progress: progressBar("reading")}}
	o.InTeam, o.IsForeign, o.TeamLabels = d.InTeam, d.IsForeign, d.TeamLabels
	t, err := dataset.Open(d.File, o)
	if err != nil && o.As != d.As { // the column is not like that of the team
		o.As = ""
		t, err = dataset.Open(d.File, o)
	}
	if (d.File == "YOUR.csv" || d.File == "YOUR-PICTURES/") && err != nil {
		return nil, errors.New("write the name of your own file in place of " + d.File)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("there is no file %s. Say where it is with --data, or take the flowers: --data iris", d.File)
	}
	if err == nil && !d.IsQuiet {
		showNotes(slices.DeleteFunc(slices.Clone(t.Notes), func(note string) bool { return slices.Contains(said, note) }))
	}
	return t, err
}

// sparing makes room for large tables until the function that it returns is called: garbage goes sooner, which hardly
// takes more time.
func sparing() func() {
	usual := debug.SetGCPercent(25)
	return func() { debug.SetGCPercent(usual) }
}

// fitModel fits a model. o has its limits.
func fitModel(ctx context.Context, t *dataset.Table, f configs.Fit, o fit.Options) (*fit.Model, error) {
	defer sparing()()
	params := map[string]float64{}
	for name, text := range f.Params {
		if text == "None" { // the default, in scikit-learn
			continue
		}
		x, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return nil, usageError("--params %s=%s: the value must be a number", name, text)
		}
		params[name] = x
	}
	o.Kind, o.Params, o.Progress = f.Kind, params, progressBar("learning")
	o.Progress(0)
	return fit.New(ctx, t, o)
}

func trainCommand() *cobra.Command {
	var f configs.Fit
	var save string
	cmd := &cobra.Command{
		Use:   "train [FILE]",
		Short: "Train a model, measure it, and save it",
		Example: `  caucus train titanic.csv --label Survived --save titanic.model
  caucus serve titanic.model`,
		Args: takeWords,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := configs.Load(cmd.Flags()); err != nil {
				return &exitError{exitUsage, err}
			}
			if !cmd.Flags().Changed("model") {
				f.Kind = configs.Given(cmd.Flags()).DefaultKind()
			}
			t, err := openTable(f.Data)
			if err != nil {
				return err
			}
			dropped := t.Dropped // so that the memory of a large table is free while the model learns
			m, err := fitModel(cmd.Context(), t, f, fit.Options{Save: save != ""})
			if err != nil {
				return err
			}
			fmt.Println(strings.Join(about(m.Card(), m, dropped), "\n"))
			if save == "" {
				return nil
			}
			return identity.Save(save, m.Save)
		},
	}
	f.Flags(cmd.Flags())
	cmd.Flags().StringVar(&save, "save", "", "`FILE` to write the model to")
	return cmd
}

// accuracies shows how often a model is right, and between which values that is if few rows have measured it. If it
// is much worse on rare labels, it also shows scikit-learn's balanced accuracy, for which each label counts the same.
func accuracies(all, balanced float64, between []float64) string {
	text := percent(all)
	if len(between) == 2 {
		text += fmt.Sprintf(", likely %.0f to %s", 100*between[0], percent(between[1]))
	}
	if balanced > 0 && all-balanced >= 0.05 {
		text += "; " + percent(balanced) + " if each label counts the same"
	}
	return text
}

// laterFigure says how good a model is for later dates.
func laterFigure(l *ml.Later) string {
	if l.Error > 0 {
		return offBy(l.Error)
	}
	return percent(l.Accuracy) + " right"
}

// describe says what a model predicts, and how well.
func describe(c ml.Card) string {
	what := cmp.Or(c.Target, strings.Join(c.Labels, ", "), "the same as its team")
	if c.IsPictures() {
		what = "the label of a picture"
	}
	text := fmt.Sprintf("It predicts %s with %s", what, c.Kind)
	if c.Kind == fit.Auto {
		text += ", an automatic choice of models"
	}
	if c.Number != nil && c.Number.Error > 0 {
		text += ": it is " + offBy(c.Number.Error)
		if c.Tested > 0 && c.Tested < 20 { // chance is then over a third of the error
			text += fmt.Sprintf(" (a rough figure, from %d cases)", c.Tested)
		}
	}
	if c.Accuracy > 0 {
		text += " (accuracy " + accuracies(c.Accuracy, c.Balanced, c.AccuracyRange()) + ")"
	}
	if c.Later != nil {
		text += fmt.Sprintf(". It is worse for later dates (%s): %s", c.Later.Column, laterFigure(c.Later))
	}
	return clean(text + "." + fixedAnswer(c))
}
