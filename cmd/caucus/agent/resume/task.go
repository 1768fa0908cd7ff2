package resume

import (
	"os"
	"strings"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/settings"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/images"
	"caucus/ml/tablefile"
	"caucus/node"
)

// TaskReader returns a function that finds the target and feature columns that a node's settings lead to. It reads each
// table only once, and ignores unreadable files, which are reported when the node starts.
func TaskReader(l loader.Loader) func(settings.Settings, []string) settings.Task {
	known := map[[6]string]settings.Task{}
	return func(s settings.Settings, teamLabels []string) settings.Task {
		if s.HasFlowers() {
			return taskOfTable(dataset.Iris())
		}
		key := [6]string{s.Data, s.Label, s.Sheet, s.ModelFile, s.Person, strings.Join(teamLabels, "\n")}
		if _, ok := known[key]; !ok {
			known[key] = readTask(l, s, teamLabels)
		}
		task := known[key]
		if s.IsPretrained() && len(s.FeatureNames) > 0 {
			task.Columns = s.FeatureNames
		}
		return task
	}
}

func readTask(l loader.Loader, s settings.Settings, teamLabels []string) settings.Task {
	if images.IsFolder(s.Data) { // don't read the pictures: that is slow, and the task is always the same
		return settings.Task{Target: ml.ImageTarget, Columns: ml.Names(append(images.EmbeddingColumns(), ml.ImageColumn()))}
	}
	if info, err := os.Stat(s.Data); err == nil && images.IsFile(info) { // skip pipes: reading one would leave nothing for the node
		o := dataset.Options{
			Label:      s.Label,
			As:         s.As,
			Drop:       s.Drop,
			Layout:     tablefile.Layout{Sheet: s.Sheet, Progress: l.Progress("reading")},
			ForApp:     s.IsExternal(),
			Optional:   s.Drop,
			TeamLabels: teamLabels,
		}
		if dataset.IsNoPersons(s.Person) { // a person column is a feature then
			o.Person = s.Person
		}
		if t, err := dataset.Open(s.Data, o); err == nil {
			return taskOfTable(t)
		}
	}
	if model, err := loader.LoadModel(s.ModelFile); err == nil {
		return settings.Task{Target: model.Card().Target, Columns: ml.Names(model.Card().Columns)}
	}
	return settings.Task{Target: s.Label}
}

func taskOfTable(t *dataset.Dataset) settings.Task {
	return settings.Task{Target: t.Target, Columns: ml.Names(t.Columns)}
}

// WithModel returns r with the task of its model, and with what that may have adopted from teammates, so that the node can
// later start without them: feature names, label names, and the choice of classification or regression (--as).
func WithModel(r settings.Record, config node.Config, card ml.Card) settings.Record {
	saved := r.Saved()
	var adopted settings.Settings
	classes := len(card.Labels)
	switch {
	case saved.Data == "":
	case card.Number != nil: // the node alone might choose classification
		adopted.As = dataset.Regression
	case classes > 5 && classes > card.Rows/2 && ml.AreNumbers(card.Labels): // or regression
		adopted.As = dataset.Classification
	}
	_, isNameless := config.Model.(ml.Nameless)
	isGuess := card.Kind == "server" && card.IsIris() // the default for a model server that has not answered yet
	lacksNames := isNameless && config.Table == nil && len(saved.LabelNames) == 0
	if lacksNames && !isGuess && classes > 0 && len(card.Columns) > 0 {
		adopted.LabelNames = card.Labels
		if card.Columns[0].Name != "feature0" && !card.IsImageModel() { // feature0 is a placeholder name
			adopted.FeatureNames = ml.Names(card.Columns)
		}
	}
	adopted = adopted.Stating(settings.FromLastStart, settings.As, settings.LabelNames, settings.FeatureNames)
	r.Effective = r.Effective.Merge(adopted.Where(adopted.IsOn))
	r.Task = settings.TaskOf(card)
	return r
}
