package resume

import (
	"encoding/csv"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/picture"
	"caucus/ml/tablefile"
	"caucus/node"
	"caucus/node/api"
)

// TaskReader returns a function that finds the target and feature columns that a node's settings lead to. It reads each
// table only once, and ignores unreadable files, which are reported when the node starts. load opens a model file.
func TaskReader(term *terminal.Terminal, load func(settings.Model) (ml.Model, error)) func(settings.Settings, []string) settings.Task {
	known := map[[5]string]settings.Task{}
	return func(s settings.Settings, teamLabels []string) settings.Task {
		if s.HasFlowers() {
			return taskOfTable(dataset.Iris())
		}
		key := [5]string{s["data"], s["label"], s["sheet"], s["model-file"], strings.Join(teamLabels, "\n")}
		if _, ok := known[key]; !ok {
			known[key] = readTask(term, s, teamLabels, load)
		}
		task := known[key]
		if source, _ := s.Model(); source != "model" && s["feature-names"] != "" {
			task.Columns = strings.Split(s["feature-names"], ",")
		}
		return task
	}
}

func readTask(term *terminal.Terminal, s settings.Settings, teamLabels []string, load func(settings.Model) (ml.Model, error)) settings.Task {
	if picture.IsFolder(s["data"]) { // don't read the pictures: that is slow, and the task is always the same
		return settings.Task{Target: ml.PictureTarget, Columns: ml.Names(append(picture.EmbeddingColumns(), ml.PictureColumn()))}
	}
	if info, err := os.Stat(s["data"]); err == nil && picture.IsFile(info) { // skip pipes: reading one would leave nothing for the node
		o := dataset.Options{Label: s["label"], As: s["as"], TeamLabels: teamLabels, Layout: tablefile.Layout{Sheet: s["sheet"], Progress: term.Progress("reading")}}
		o.Drop, _ = csv.NewReader(strings.NewReader(s["drop"])).Read()
		if t, err := dataset.Open(s["data"], o); err == nil {
			return taskOfTable(t)
		}
	}
	if model, err := load(settings.Model{File: s["model-file"]}); err == nil {
		return settings.Task{Target: model.Card().Target, Columns: ml.Names(model.Card().Columns)}
	}
	return settings.Task{Target: s["label"]}
}

func taskOfTable(t *dataset.Dataset) settings.Task {
	return settings.Task{Target: t.Target, Columns: ml.Names(t.Columns)}
}

// AddNames records in s what the node may have adopted from teammates, so that it can later start without them: feature
// names, label names, and the choice of classification or regression (--as).
func AddNames(s settings.Settings, config node.Config, card ml.Card) {
	names := strings.Join(ml.Names(card.Columns), ",")
	labels := strings.Join(card.Labels, ",")
	if card.Number != nil && s["data"] != "" { // record regression, since the node alone might choose classification
		s["as"] = dataset.AsNumber
	} else if n := len(card.Labels); s["data"] != "" && n > 5 && n > card.Rows/2 && ml.AreNumbers(card.Labels) {
		s["as"] = dataset.AsLabels // without the team, the node would choose regression
	}
	_, nameless := config.Model.(ml.Nameless)
	if card.Kind == "server" && card.IsIris() {
		return // Iris is just the default guess for a model server that has not answered yet, so don't save its names
	}
	if nameless && config.Table == nil && s["label-names"] == "" && labels != "" && strings.Count(names+labels, ",") == len(card.Columns)+len(card.Labels)-2 {
		s["label-names"] = labels
		if card.Columns[0].Name != "feature0" && !card.IsPictures() { // feature0 is a placeholder name
			s["feature-names"] = names
		}
	}
}

// KeepOldDefault sets --for to "anyone" if a release before 0.3.0 created the node and --for is not given. The node's own
// vote then gets no extra weight, as in those releases.
func KeepOldDefault(config *node.Config, flags *pflag.FlagSet) {
	if config.Folder.IsOld() && !flags.Changed("for") {
		config.For = api.ForAnyone
	}
}
