package resume

import (
	"encoding/csv"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/picture"
	"caucus/ml/table"
	"caucus/node"
	"caucus/node/addon/upstream"
	"caucus/node/api"
)

// TaskReader returns a function that says what a node with some settings would predict. It reads each table once.
// If a file cannot be read, the start says so. load opens a model file.
func TaskReader(term *terminal.Terminal, load func(configs.Model) (ml.Model, error)) func(configs.Settings, []string) configs.Task {
	known := map[[5]string]configs.Task{}
	return func(s configs.Settings, teamLabels []string) configs.Task {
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

func readTask(term *terminal.Terminal, s configs.Settings, teamLabels []string, load func(configs.Model) (ml.Model, error)) configs.Task {
	if picture.IsFolder(s["data"]) { // reading it takes long
		return configs.Task{Target: ml.PictureTarget, Columns: ml.Names(append(picture.LookColumns(), ml.PictureColumn()))}
	}
	if info, err := os.Stat(s["data"]); err == nil && picture.IsFile(info) { // a pipe can be read only once
		o := dataset.Options{Label: s["label"], As: s["as"], TeamLabels: teamLabels, Layout: table.Layout{Sheet: s["sheet"], Progress: term.Progress("reading")}}
		o.Drop, _ = csv.NewReader(strings.NewReader(s["drop"])).Read()
		if t, err := dataset.Open(s["data"], o); err == nil {
			return taskOfTable(t)
		}
	}
	if model, err := load(configs.Model{File: s["model-file"]}); err == nil {
		return configs.Task{Target: model.Card().Target, Columns: ml.Names(model.Card().Columns)}
	}
	return configs.Task{Target: s["label"]}
}

func taskOfTable(t *dataset.Dataset) configs.Task {
	return configs.Task{Target: t.Target, Columns: ml.Names(t.Columns)}
}

// AddNames adds the names that a model server got from its team: the next day, it may be here first.
func AddNames(s configs.Settings, config node.Config, card ml.Card) {
	names := strings.Join(ml.Names(card.Columns), ",")
	labels := strings.Join(card.Labels, ",")
	if card.Number != nil && s["data"] != "" { // perhaps only the team did so
		s["as"] = dataset.AsNumber
	} else if n := len(card.Labels); s["data"] != "" && n > 5 && n > card.Rows/2 && ml.AreNumbers(card.Labels) {
		s["as"] = dataset.AsLabels // alone, it would predict a number
	}
	_, nameless := config.Model.(upstream.Nameless)
	if card.Kind == "server" && card.IsIris() {
		return // it has not answered yet, so this is only a guess
	}
	if nameless && config.Table == nil && s["label-names"] == "" && labels != "" && strings.Count(names+labels, ",") == len(card.Columns)+len(card.Labels)-2 {
		s["label-names"] = labels
		if card.Columns[0].Name != "feature0" && !card.IsPictures() { // else it has none yet
			s["feature-names"] = names
		}
	}
}

// KeepMeaning lets a node of an earlier release answer as it did, until its owner says whose rows they ask about.
func KeepMeaning(config *node.Config, flags *pflag.FlagSet) {
	if config.Folder.IsOld() && !flags.Changed("for") {
		config.For = api.ForAnyone
	}
}
