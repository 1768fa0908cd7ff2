package settings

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

// Last is what a node's state directory says about its last start.
type Last struct {
	Folder    string   // the name of the state directory
	Path      string   // the path of the state directory
	Name      string   // the name that teammates saw; empty before 0.5.0
	KeepsName bool     // Name stays the same when the model changes
	Effective Settings // all settings in effect, including the --config file and the default kind of model
	Privacy   Settings // the privacy settings of that start, without later edits of its --config file
	Task      Task
	Labelled  bool // the node has stored labelled rows
	Token     identity.Token
	Password  string // the web UI's password; also used to find this node in the list of running nodes
	Teammates []Teammate
	TeamTasks func() []Task // loads what each teammate predicts; lazy, because that is slow in a large team
	Running   bool          // the node is running; set by a caller that finds the folder locked
	Port      string
	Script    Script
	As        string // the implied --as: "labels" if the folder is from release 0.1.0, which had no regression

	typed   Settings
	file    Settings // the current content of the node's --config file
	ended   Settings // entries of the --config file that were overridden; see found.Ended
	kind    string   // the default kind of model, if the user chose none
	started time.Time
	notes   []string // warnings about files that could not be read
}

// WasServed reports whether the node was started by "caucus serve" rather than by a notebook.
func (l *Last) WasServed() bool { return !l.started.IsZero() }

// A Teammate is a member that a node has met.
type Teammate struct {
	ID, Name string
	Typed    []string // those of its URLs that the user has typed
}

// Files in a node's state directory.
const (
	lastFile  = "serve.yaml"
	oldFile   = "serve.json" // release 0.1.0 saved its settings here: ["--model=svm","--name=ana"]
	foundFile = "found.json"
)

// found is the content of foundFile: facts that the node derived at its start, as opposed to settings that the user typed.
type found struct {
	Task
	Script
	Kind string `json:"kind,omitempty"` // the default kind of model, if the user chose none

	// Since 0.5.0.
	Name   string   `json:"name,omitempty"`
	Backup Settings `json:"spare"` // backup of the privacy settings; see Last.restore

	// Since 0.6.0.
	KeepsName bool     `json:"keeps_name,omitempty"`
	Ended     Settings `json:"ended"` // overridden entries of the --config file; an entry applies again once it is edited

	// Since 0.7.0.
	Pending string `json:"pending,omitempty"` // new content of lastFile that is not written yet; takes precedence over that file
}

// ReadAll returns the nodes in root that "caucus serve" has started, the newest first.
func ReadAll(root string) (nodes []*Last) {
	folders, _ := os.ReadDir(root) // root does not exist before the first start
	for _, f := range folders {
		if l := ReadLast(filepath.Join(root, f.Name())); l.WasServed() {
			nodes = append(nodes, l)
		}
	}
	// Release 0.3.0 did not save Script.Lines. For such a node, assume that a script started it if an unnamed node of the
	// same team is saved on this machine too.
	for _, l := range nodes {
		isTeammate := func(other *Last) bool { return other != l && other.Token == l.Token && unnamed(other) }
		if l.Script.Lines == nil && slices.ContainsFunc(nodes, isTeammate) {
			l.Script.Lines = []string{lineOf(l.typed, false)}
		}
	}
	slices.SortStableFunc(nodes, func(a, b *Last) int { return b.started.Compare(a.started) })
	return nodes
}

var unnamedFolder = regexp.MustCompile(`^node(-\d+)?$`)

// ReadLast reads a state directory, which may be empty or in use by a running node.
func ReadLast(folder string) *Last {
	l := &Last{Folder: filepath.Base(folder), Path: filepath.Clean(folder), typed: Settings{}, TeamTasks: func() []Task { return nil }}
	var f found
	old := readJSON(folder, foundFile, &f) != nil
	unread := l.readTyped(folder, f.Pending)
	l.notes = ignoredNote("the saved settings", unread)
	damaged := unread != nil || !old && len(l.typed) == 0
	if old && l.WasServed() {
		f.Lines = []string{lineOf(l.typed, false)}
	}
	if old && l.typed["data"] != "" && l.typed["model-file"] == "" {
		delete(l.typed, "feature-names") // releases before 0.3.0 saved these two flags, but ignored them when training on a table
		delete(l.typed, "label-names")
	}
	if l.typed["model"] == f.Kind {
		delete(l.typed, "model")
	}
	var lost error
	if path := l.typed["config"]; path != "" {
		l.file, lost = readSettings(path)
		l.notes = append(l.notes, ignoredNote("the config file", lost)...)
	}
	l.restore(f.Backup, damaged, lost != nil)
	port, _ := os.ReadFile(filepath.Join(folder, "port")) // ignore the error: the port is only used to match join links
	l.Effective, l.Task, l.Script, l.Name, l.Port = f.merge(l.typed, l.file), f.Task, f.Script, f.Name, string(port)
	l.ended = f.Ended
	l.Privacy = f.Backup
	l.KeepsName = f.KeepsName && state.CheckName(f.Name) == nil
	if !l.Effective.hasAny(sources) {
		l.kind = cmp.Or(f.Kind, defaultModel)
		l.Effective["model"] = l.kind
	}
	if unnamed(l) && !unnamedFolder.MatchString(l.Folder) { // the node's name came from the environment
		l.Effective["name"] = l.Folder
	}
	l.readTeam(folder)
	return l
}

// merge returns the settings in effect: the valid entries of the --config file, overridden by the typed settings.
func (f found) merge(typed, file Settings) Settings {
	if f.Ended == nil { // releases before 0.6.0 did not record which entries of the file were overridden
		all := typed.over(file)
		if _, has := all["drop"]; !has && file["drop"] != "" && f.Backup["drop"] != "" {
			all["drop"] = f.Backup["drop"]
		}
		return all
	}
	all := Settings{}
	maps.Copy(all, file)
	maps.DeleteFunc(all, func(name, value string) bool { return f.Ended[name] == value && value != "" })
	if all["drop"] != "" && typed["label"] != "" {
		all["drop"] = withoutColumn(all["drop"], typed["label"])
	}
	drop, minRows := all["drop"], all["groups"]
	maps.Copy(all, typed)
	if drop != "" { // stricter privacy settings in the file win over settings typed earlier
		all["drop"] = withColumns(drop, all["drop"])
	}
	if isStricter(minRows, all["groups"]) {
		all["groups"] = minRows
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
		return nil // the node has never run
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

// readTeam loads the token, the teammates and whether there are labelled rows. node.Start reports damaged files.
func (l *Last) readTeam(folder string) {
	secrets, err := state.Peek(folder)
	if err != nil {
		return
	}
	info, err := os.Stat(filepath.Join(folder, "labels.jsonl"))
	l.Token, l.Password, l.Labelled = secrets.Token, secrets.Password, err == nil && info.Size() > 0
	_ = readJSON(folder, "members.json", &l.Teammates)
	l.TeamTasks = func() []Task {
		tasks := readTasks(folder)
		delete(tasks, secrets.Key.ID())
		return slices.Collect(maps.Values(tasks))
	}
	if l.Task.Target == "" {
		l.Task = readTasks(folder)[secrets.Key.ID()]
	}
}

// TeacherLinks returns join links to the teammates who hand out a table (--hand-out), as saved in a state directory. It uses
// only URLs that the user has typed.
func TeacherLinks(folder string) (links []identity.Link) {
	var cards map[string]struct {
		Card struct {
			HandsOut string `json:"hands_out"`
		}
	}
	_ = readJSON(folder, "cards.json", &cards) // a new node has no such file
	l := ReadLast(folder)
	for _, m := range l.Teammates {
		for _, url := range m.Typed {
			if cards[m.ID].Card.HandsOut != "" {
				links = append(links, identity.Link{URL: url, Token: &l.Token})
			}
		}
	}
	return links
}

// TeamLabels returns the target columns of the node and its teammates at the last start, the most common first. This node's
// target wins a tie. It returns nil if the node has no teammates.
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

// readTasks returns the prediction task of a node and of each teammate, from the model cards saved in its state directory.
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

// ignoredNote returns a note saying that a saved file or setting is ignored because of err. It returns nil if err is nil.
func ignoredNote(what string, err error) []string {
	if err == nil {
		return nil
	}
	return []string{fmt.Sprintf("ignoring %s of the last start: %v", what, err)}
}
