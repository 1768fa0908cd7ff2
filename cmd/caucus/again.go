package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/identity"
	"caucus/configs"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/upstream"
)

// errRuns means that nothing starts, because the node that is meant runs.
var errRuns = errors.New("the node runs already")

// A place is the node that "caucus serve" starts, among all of this person.
type place struct {
	root   string // of all state folders
	folder *identity.Folder
	last   *configs.Last
	others []*configs.Last
	isNew  bool
}

// findPlace opens the state folder of the node that is meant. Only a lock tells whether a node runs. It tries no
// other locks than it must: a script may start those nodes just now.
func findPlace(root string, wish configs.Wish) (*place, error) {
	p := &place{root: root, others: configs.ReadAll(root)}
	for p.folder == nil {
		var err error
		switch l := configs.Choose(p.others, wish); {
		case l != nil && !l.Runs:
			p.folder, err = identity.OpenFree(root, l.Folder)
			l.Runs = p.folder == nil
		case l != nil && wish.Bare:
			p.showRunning(l)
			err = errRuns
		case wish.Given["name"] != "":
			p.folder, err = identity.OpenFolder(root, wish.Given["name"])
		default:
			p.folder, err = p.openNew()
		}
		if err != nil {
			return nil, err
		}
	}
	p.last, p.isNew = configs.ReadLast(p.folder.Path("")), !slices.ContainsFunc(p.others, inFolder(p.folder.Name()))
	p.others = slices.DeleteFunc(p.others, inFolder(p.folder.Name()))
	return p, nil
}

func inFolder(name string) func(*configs.Last) bool {
	return func(l *configs.Last) bool { return l.Folder == name }
}

// openNew opens a folder that no node has.
func (p *place) openNew() (*identity.Folder, error) {
	for n, name := 2, "node"; ; n, name = n+1, fmt.Sprint("node-", n) {
		if slices.ContainsFunc(p.others, inFolder(name)) {
			continue
		}
		if folder, err := identity.OpenFree(p.root, name); folder != nil || err != nil {
			return folder, err
		}
	}
}

// showRunning shows the page of a node that runs, and how to start another one.
func (p *place) showRunning(l *configs.Last) {
	where := "It is still starting."
	running, _ := api.FindRunning() // without the list, the page is not known
	for _, r := range running {
		if key, _, err := identity.Peek(filepath.Join(p.root, l.Folder)); err == nil && key.Password() == r.Password {
			where = "Page: " + r.URL + "/#password=" + r.Password
		}
	}
	fmt.Println("Your node runs already.", where)
	if others := slices.DeleteFunc(slices.Clone(p.others), inFolder(l.Folder)); len(others) > 0 {
		say("To start another one: %s", commands(others, p.others))
	}
	say("To begin a new one: %s", serveAgain(configs.Settings{"name": "NAME"}))
}

// commands start the first of these nodes, one each.
func commands(nodes, all []*configs.Last) string {
	var list []string
	for _, l := range nodes[:min(3, len(nodes))] {
		list = append(list, serveAgain(l.CalledBy(all)))
	}
	return strings.Join(slices.Compact(list), ", or ")
}

// repeat takes the settings of last time that have no value yet. It returns those for the next time.
func (p *place) repeat(flags *pflag.FlagSet, typed configs.Settings, wish configs.Wish) configs.Next {
	otherTask := false
	if !p.isNew {
		_, otherTask = wish.ChangesTask(p.last)
	}
	next, notes := p.last.Repeat(flags, typed, otherTask)
	again := maps.Clone(next.Settings)
	maps.DeleteFunc(again, func(name, value string) bool { return value == "" || typed[name] != "" || value != p.last.Had[name] })
	if len(again) > 0 {
		say("As last time:%s", asTyped(again))
	}
	showNotes(notes)
	return next
}

// keep writes down how the node has started, and tells what is different now. It returns the settings that advice
// needs to mean this node.
func (p *place) keep(next configs.Next, card ml.Card) configs.Settings {
	if err := next.Write(p.folder, configs.TaskOf(card)); err != nil {
		say("Note: type these settings again the next time: %v", err)
		return nil
	}
	now := configs.ReadLast(p.folder.Path(""))
	if changed, back := p.last.Changes(now); len(changed) > 0 {
		if len(p.others) > 0 && back["name"] == "" && p.last.Had["data"] != "" { // else it may mean another node
			back["data"] = p.last.Had["data"]
		}
		say("Your node has changed:%s. To go back: %s", asTyped(changed), serveAgain(back))
	}
	all := append(slices.Clone(p.others), now)
	called := now.CalledBy(all)
	switch {
	case len(p.others) == 0:
	case p.isNew:
		say("A new node begins. To start it again: %s", serveAgain(called))
		say("What you had stays as it is, with its team and its labels: %s", commands(p.others, all))
	default:
		say("Starting your node:%s. To start another one: %s", asTyped(called), commands(p.others, all))
	}
	if name := now.Had["name"]; name != "" {
		return configs.Settings{"name": name}
	}
	if len(p.others) == 0 {
		return nil
	}
	return called
}

// taskReader returns a function that says what a node with some settings would predict. It reads each table once.
// If a file cannot be read, the start says so.
func taskReader() func(configs.Settings) configs.Task {
	known := map[[4]string]configs.Task{}
	return func(s configs.Settings) configs.Task {
		if s.HasFlowers() {
			return taskOfTable(dataset.Iris())
		}
		key := [4]string{s["data"], s["label"], s["sheet"], s["model-file"]}
		if _, ok := known[key]; !ok {
			known[key] = readTask(s)
		}
		task := known[key]
		if source, _ := s.Model(); source != "model" && s["feature-names"] != "" {
			task.Columns = strings.Split(s["feature-names"], ",")
		}
		return task
	}
}

func readTask(s configs.Settings) configs.Task {
	defer sparing()()
	if info, err := os.Stat(s["data"]); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
		o := dataset.Options{Label: s["label"], As: s["as"], Layout: table.Layout{Sheet: s["sheet"], Progress: progressBar("reading")}}
		o.Drop, _ = csv.NewReader(strings.NewReader(s["drop"])).Read()
		if t, err := dataset.Open(s["data"], o); err == nil {
			return taskOfTable(t)
		}
	}
	if model, err := loadModel(configs.Model{File: s["model-file"]}); err == nil {
		return configs.Task{Target: model.Card().Target, Columns: ml.Names(model.Card().Columns)}
	}
	return configs.Task{Target: s["label"]}
}

func taskOfTable(t *dataset.Table) configs.Task {
	return configs.Task{Target: t.Target, Columns: ml.Names(t.Columns)}
}

// addNames adds the names that a model server got from its team: the next day, it may be here first.
func addNames(s configs.Settings, config node.Config, card ml.Card) {
	names := strings.Join(ml.Names(card.Columns), ",")
	labels := strings.Join(card.Labels, ",")
	if card.Number != nil && s["data"] != "" { // perhaps only the team did so
		s["as"] = dataset.AsNumber
	}
	_, nameless := config.Model.(upstream.Nameless)
	if card.Kind == "server" && card.IsIris() {
		return // it has not answered yet, so this is only a guess
	}
	if nameless && config.Table == nil && s["label-names"] == "" && labels != "" && strings.Count(names+labels, ",") == len(card.Columns)+len(card.Labels)-2 {
		s["label-names"] = labels
		if card.Columns[0].Name != "feature0" { // else it has none yet
			s["feature-names"] = names
		}
	}
}

// serveAgain is the command that starts a node with these settings, and the others as last time.
func serveAgain(s configs.Settings) string { return programName() + " serve" + asTyped(s) }

func asTyped(s configs.Settings) (text string) {
	for _, name := range slices.Sorted(maps.Keys(s)) {
		between := " "
		if s[name] == "true" || s[name] == "false" || s[name] == "" { // a flag that is on, off or empty takes no word of its own
			between = "="
		}
		text += " --" + name + between + quote(s[name])
	}
	return text
}

// keepMeaning lets a node of an earlier release answer as it did, until its owner says whose rows they ask about.
func keepMeaning(config *node.Config, flags *pflag.FlagSet) {
	if config.Folder.IsOld() && !flags.Changed("for") {
		config.For = api.ForAnyone
	}
}
