package loader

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
	"slices"
	"strconv"

	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/modelfile"
	"caucus/ml/onnx"
	"caucus/ml/tablefile"
	"caucus/ml/train"
	"caucus/node/addon/pack"
	"caucus/node/api/shell"
	"caucus/node/model/lent"
	"caucus/node/note"
)

// OpenModel fits, loads or connects to a node's model, and opens its training table if that is known. If joins is true, a
// model server may lack column and label names: it gets them from the team.
func (l Loader) OpenModel(ctx context.Context, m Spec, joins bool) (model ml.Model, t *dataset.Dataset, err error) {
	if m.Upstream == "" && m.StatesContract() {
		l.Show(note.Notice("the --reply settings have no effect without --upstream").Logged())
	}
	if !m.IsPretrained() || m.Data != "" {
		if t, err = l.OpenTable(m); err != nil {
			return nil, nil, err
		}
	}
	switch {
	case m.ModelFile != "":
		model, err = loadModel(ctx, m.Settings, t)
	case m.IsExternal():
		o := l.ServerOptions(m, t)
		t = o.Table
		model, err = l.openServer(ctx, m, o, t, joins)
	default:
		o := train.Options{}
		if m.Lend && m.Answers == "" {
			o.MaxNumbers = lent.MaxParameters
		}
		model, err = l.FitModel(ctx, t, m.Settings, o)
		// The fit stopped early, since the model is too large to lend. It can still vote, so fit it without the size limit.
		if errors.Is(err, train.ErrTooLarge) {
			l.Show(note.Notice("this model will be too large to lend. %s", advice.ChooseSmaller))
			model, err = l.FitModel(ctx, t, m.Settings, train.Options{})
		}
	}
	return model, t, err
}

// LoadModel reads a model file: the output of "caucus train", a whole team packed into one file, ONNX, or XGBoost JSON.
func LoadModel(path string) (ml.Model, error) {
	return loadModel(context.Background(), settings.Settings{ModelFile: path}, nil)
}

// loadModel is like LoadModel. The training table t, which may be nil, completes the card of an ONNX or XGBoost file.
func loadModel(ctx context.Context, m settings.Settings, t *dataset.Dataset) (ml.Model, error) {
	b, err := ReadModelFile(m.ModelFile)
	if err != nil {
		return nil, err
	}
	var model ml.Model
	kind, err := onnx.Kind(b)
	switch {
	case modelfile.IsPack(b):
		model, err = pack.Read(b)
	case modelfile.IsExport(b):
		err = errors.New("this is a teammate's exported model, which votes alongside your own. Run: caucus serve YOUR.csv" + shell.Flag("with", m.ModelFile))
	case err != nil:
	case kind == "caucus":
		model, err = train.Load(bytes.NewReader(b))
	default:
		var imported *onnx.Model
		imported, err = onnx.Load(b, onnx.Options{FeatureNames: m.FeatureNames, LabelNames: m.LabelNames, MatchLabels: true})
		if err == nil && t != nil {
			return imported.Measured(ctx, t)
		}
		model = imported
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", m.ModelFile, err)
	}
	return model, nil
}

// ReadModelFile reads a file whole, unless it is too large for a model of its kind.
func ReadModelFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	r := bufio.NewReader(file)
	start, _ := r.Peek(100)
	maxBytes := int64(1000 << 20)
	switch kind, err := onnx.Kind(start); {
	case err != nil && len(start) > 0:
		return nil, fmt.Errorf("%s: %w", path, err)
	case kind == "caucus":
		maxBytes = train.MaxFile // also enough for a file that holds a whole team
	}
	tooLarge := fmt.Errorf("%s is too large: the limit for this type of model file is %d MB", path, maxBytes>>20)
	if info, err := file.Stat(); err == nil && info.Size() > maxBytes {
		return nil, tooLarge
	}
	b, err := io.ReadAll(io.LimitReader(r, maxBytes+1)) // Stat gives no size for a pipe
	if int64(len(b)) > maxBytes {
		return nil, tooLarge
	}
	return b, err
}

// OpenTable reads a table and shows the reader's notes about it.
func (l Loader) OpenTable(d Spec) (*dataset.Dataset, error) {
	if !d.HasTable() {
		drops := slices.ContainsFunc(d.Drop, func(name string) bool { return !slices.Contains(d.Optional, name) })
		hasOtherTarget := d.Label != "" && ml.ColumnKey(d.Label) != ml.ColumnKey(dataset.Iris().Target)
		if drops || hasOtherTarget || d.Sheet != "" {
			const text = "the model is trained on Iris, " +
				"so the settings of a table (--drop, --label, --sheet) have no effect. %s"
			l.Show(note.Notice(text, advice.ChooseData))
		}
		if len(d.Ignore) > 0 {
			l.Show(note.Notice("the model is trained on all features of Iris. %s", advice.ChooseData))
		}
		return dataset.Iris(), nil
	}
	defer l.LowerGCTarget()()
	o := dataset.Options{
		Label:      d.Label,
		As:         cmp.Or(d.As, d.TeamAs),
		Drop:       d.Drop,
		Ignore:     d.Ignore,
		ID:         d.ID,
		Person:     d.Person,
		Layout:     tablefile.Layout{Sheet: d.Sheet, Progress: l.Progress("reading")},
		InTeam:     d.InTeam,
		ForApp:     d.ForApp || d.IsExternal(),
		Optional:   d.Optional,
		IsForeign:  d.IsForeign,
		TeamLabels: d.TeamLabels,
	}
	t, err := dataset.Open(d.Data, o)
	if err != nil && o.As != d.As { // the team's choice of classification or regression may not suit this target: retry without it
		o.As = ""
		t, err = dataset.Open(d.Data, o)
	}
	if (d.Data == "YOUR.csv" || d.Data == "YOUR-PICTURES/") && err != nil {
		return nil, errors.New("replace " + d.Data + " with the path of your own data")
	}
	if errors.Is(err, fs.ErrNotExist) && l.IsClicked {
		return nil, fmt.Errorf("there is no file %s on this computer. Drop your table on the Caucus icon", d.Data)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("there is no file %s (--data iris trains on Iris instead). %w", d.Data, advice.ChooseData)
	}
	if err == nil {
		if err := migrate.CheckDrops(t.NotDropped, slices.Concat(t.FeatureNames(), d.Ignore)); err != nil {
			return nil, err
		}
	}
	if err == nil && !d.IsQuiet {
		l.Show(tableNotes(t)...)
	}
	return t, err
}

// tableNotes returns the reader's warnings about a table, and then its hints.
func tableNotes(t *dataset.Dataset) note.List {
	warnings := note.Warnings(t.Notes...)
	if len(warnings) > 0 {
		warnings[0].Advice = t.Advice // t does not record which of them has which advice
	}
	return append(warnings, note.Hints(t.Hints...)...)
}

// FitModel fits the model that f describes, with a progress bar. o supplies the other options, such as size limits.
func (l Loader) FitModel(ctx context.Context, t *dataset.Dataset, f settings.Settings, o train.Options) (*train.Model, error) {
	defer l.LowerGCTarget()()
	params := map[string]float64{}
	for name, text := range f.Params {
		if text == "None" { // None means the default, as in scikit-learn
			continue
		}
		x, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return nil, terminal.UsageError("the hyperparameter %s (--params) must be a number, not %q", name, text)
		}
		params[name] = x
	}
	o.Kind = f.Model
	o.Params = params
	o.Progress = l.Progress("learning")
	o.MinRows = f.StatedMinRows()
	o.Progress(0)
	return train.New(ctx, t, o)
}
