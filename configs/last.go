package configs

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
)

// Last is a node as it was last time.
type Last struct {
	Folder    string   // the name of its state folder
	Name      string   // that the others saw; empty before 0.5.0
	KeepsName bool     // as in Next
	Had       Settings // all that counted: also from its settings file, and the kind of model that nobody named
	Task      Task
	Labelled  bool // it has labelled rows
	Token     identity.Token
	Password  string // of its page: this tells which of the running nodes it is
	Teammates []Teammate
	TeamTasks func() []Task // reads the cards of its teammates, which takes long in a large team
	Runs      bool          // only who tries to open the folder knows it
	Port      string
	Script    Script
	As        string // "labels" if it was of 0.1.0, which predicted no numbers

	typed   Settings
	file    Settings // what its settings file has now
	ended   Settings // as in found
	kind    string   // of its model, if nobody named one
	started time.Time
	notes   []string // on what cannot be read
}

// WasServed reports whether "caucus serve" has started the node, and no notebook.
func (l *Last) WasServed() bool { return !l.started.IsZero() }

// A Teammate is a member that a node has met.
type Teammate struct{ ID, Name string }

// In the state folder:
const (
	lastFile  = "serve.yaml"
	oldFile   = "serve.json" // the same of release 0.1.0: ["--model=svm","--name=ana"]
	foundFile = "found.json"
)

// found is what a node has found out by itself when it started.
type found struct {
	Task
	Script
	Kind string `json:"kind,omitempty"` // of its model, if nobody named one

	// Since 0.5.0.
	Name  string   `json:"name,omitempty"`
	Spare Settings `json:"spare"` // see mend

	// Since 0.6.0.
	KeepsName bool     `json:"keeps_name,omitempty"`
	Ended     Settings `json:"ended"` // those of its settings file that did not count: see endedBy. An edited one counts again

	// Since 0.7.0.
	Pending string `json:"pending,omitempty"` // the text that lastFile is about to get. It counts in place of that file
}

// ReadAll returns the nodes in root that "caucus serve" has started, the newest first.
func ReadAll(root string) (nodes []*Last) {
	folders, _ := os.ReadDir(root) // the first time there is none
	for _, f := range folders {
		if l := ReadLast(filepath.Join(root, f.Name())); l.WasServed() {
			nodes = append(nodes, l)
		}
	}
	for _, l := range nodes { // 0.3.0 kept no lines, but teammates on one machine have run side by side
		isTeammate := func(other *Last) bool { return other != l && other.Token == l.Token && unnamed(other) }
		if l.Script.Lines == nil && slices.ContainsFunc(nodes, isTeammate) {
			l.Script.Lines = []string{lineOf(l.typed, false)}
		}
	}
	slices.SortStableFunc(nodes, func(a, b *Last) int { return b.started.Compare(a.started) })
	return nodes
}

var unnamedFolder = regexp.MustCompile(`^node(-\d+)?$`)

// ReadLast reads a state folder, also that of a running node. The first time, nothing is in it.
func ReadLast(folder string) *Last {
	l := &Last{Folder: filepath.Base(folder), typed: Settings{}, TeamTasks: func() []Task { return nil }}
	var f found
	old := readJSON(folder, foundFile, &f) != nil
	unread := l.readTyped(folder, f.Pending)
	l.notes = leftOut("the file with the settings", unread)
	damaged := unread != nil || !old && len(l.typed) == 0
	if old && l.WasServed() {
		f.Lines = []string{lineOf(l.typed, false)}
	}
	if old && l.typed["data"] != "" && l.typed["model-file"] == "" {
		delete(l.typed, "feature-names") // releases before 0.3.0 kept them beside a table, but did not use them
		delete(l.typed, "label-names")
	}
	if l.typed["model"] == f.Kind {
		delete(l.typed, "model")
	}
	var lost error
	if path := l.typed["config"]; path != "" {
		l.file, lost = readSettings(path)
		l.notes = append(l.notes, leftOut("the settings file", lost)...)
	}
	l.mend(f.Spare, damaged, lost != nil)
	port, _ := os.ReadFile(filepath.Join(folder, "port")) // else no link leads to it
	l.Had, l.Task, l.Script, l.Name, l.Port = f.merge(l.typed, l.file), f.Task, f.Script, f.Name, string(port)
	l.ended = f.Ended
	l.KeepsName = f.KeepsName && state.CheckName(f.Name) == nil
	if !l.Had.hasAny(sources) {
		l.kind = cmp.Or(f.Kind, defaultModel)
		l.Had["model"] = l.kind
	}
	if unnamed(l) && !unnamedFolder.MatchString(l.Folder) { // its name came from the environment
		l.Had["name"] = l.Folder
	}
	l.readTeam(folder)
	return l
}

// merge returns what counts of a settings file, with the typed settings over it.
func (f found) merge(typed, file Settings) Settings {
	if f.Ended == nil { // releases before 0.6.0 did not write down whether the table came with the file, or later
		all := typed.over(file)
		if _, has := all["drop"]; !has && file["drop"] != "" && f.Spare["drop"] != "" {
			all["drop"] = f.Spare["drop"]
		}
		return all
	}
	all := Settings{}
	maps.Copy(all, file)
	maps.DeleteFunc(all, func(name, value string) bool { return f.Ended[name] == value && value != "" })
	if all["drop"] != "" && typed["label"] != "" {
		all["drop"] = withoutColumn(all["drop"], typed["label"])
	}
	drop, least := all["drop"], all["groups"]
	maps.Copy(all, typed)
	if drop != "" { // an edit that lets less out also counts over what was typed before it
		all["drop"] = withColumns(drop, all["drop"])
	}
	if tellsLess(least, all["groups"]) {
		all["groups"] = least
	}
	return all
}

func (l *Last) readTyped(folder, pending string) error {
	if info, err := os.Stat(filepath.Join(folder, foundFile)); err == nil && pending != "" {
		l.started = info.ModTime()
		return yaml.Unmarshal([]byte(pending), &l.typed)
	}
	if info, err := os.Stat(filepath.Join(folder, lastFile)); err == nil {
		l.started = info.ModTime()
		l.typed, err = readSettings(filepath.Join(folder, lastFile))
		return err
	}
	info, err := os.Stat(filepath.Join(folder, oldFile))
	if err != nil {
		return nil // it has never run
	}
	l.started, l.As = info.ModTime(), "labels"
	var args []string
	err = readJSON(folder, oldFile, &args)
	for _, arg := range args {
		name, value, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
		l.typed[name] = value
	}
	return err
}

// readTeam looks at what the node would lose with another task. The node itself reports files that are damaged.
func (l *Last) readTeam(folder string) {
	key, token, err := state.Peek(folder)
	if err != nil {
		return
	}
	info, err := os.Stat(filepath.Join(folder, "labels.jsonl"))
	l.Token, l.Password, l.Labelled = token, key.Password(), err == nil && info.Size() > 0
	_ = readJSON(folder, "members.json", &l.Teammates)
	l.TeamTasks = func() []Task {
		tasks := readTasks(folder)
		delete(tasks, key.ID())
		return slices.Collect(maps.Values(tasks))
	}
	if l.Task.Target == "" {
		l.Task = readTasks(folder)[key.ID()]
	}
}

// TeamLabels returns the columns that a node and its teammates predicted last time, the most common one first. Of
// two, its own comes first. Without teammates there are none.
func (l *Last) TeamLabels() (labels []string) {
	uses := map[string]int{l.Task.Target: 1}
	for _, task := range l.TeamTasks() {
		uses[task.Target]++
		labels = append(labels, task.Target)
	}
	if slices.Sort(labels); labels != nil {
		labels = slices.Insert(slices.Compact(labels), 0, l.Task.Target)
	}
	slices.SortStableFunc(labels, func(a, b string) int { return uses[b] - uses[a] })
	return slices.DeleteFunc(labels, func(label string) bool { return label == "" })
}

// readTasks returns what a node and its teammates predicted last time.
func readTasks(folder string) map[identity.ID]Task {
	var cards map[identity.ID]struct{ Card ml.Card }
	_ = readJSON(folder, "cards.json", &cards)
	tasks := map[identity.ID]Task{}
	for id, kept := range cards {
		tasks[id] = TaskOf(kept.Card)
	}
	return tasks
}

func readJSON(folder, file string, to any) error {
	text, err := os.ReadFile(filepath.Join(folder, file))
	if err != nil {
		return err
	}
	return json.Unmarshal(text, to)
}

func readSettings(path string) (Settings, error) {
	file, err := readFile(path)
	s := Settings{}
	for name, e := range file {
		s[name] = absolute(name, strings.Join(e.values, ","))
	}
	return s, err
}

// leftOut returns a note if there is an error.
func leftOut(what string, err error) []string {
	if err == nil {
		return nil
	}
	return []string{fmt.Sprintf("%s of last time is left out: %v", what, err)}
}
