package settings

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
)

// Last is what a node's state directory says about its last start.
type Last struct {
	Record
	Folder   string      // the name of the state directory
	Path     string      // the path of the state directory
	Files    state.Files // its content
	Privacy  Settings    // the restrictions of that start, without later edits of its --config file
	Defaults Settings    // those that the node has kept from the release that created it
	As       string      // the value of --as to try first, until the settings are saved again
	Notes    []string    // warnings about damaged files
	Running  bool        // the node is running; set by a caller that finds the folder locked
	Port     string
	Membership
}

// Membership is what a state directory says about the node's team.
type Membership struct {
	Token     identity.Token
	Password  string // the web UI's password; also used to find this node in the list of running nodes
	Labelled  bool   // the node has stored labelled rows
	Teammates []Teammate
	TeamTasks func() []Task // loads what each teammate predicts; lazy, because that is slow in a large team
}

// WasServed reports whether the node was started by "caucus serve" rather than by a notebook.
func (l *Last) WasServed() bool { return !l.served.IsZero() }

// A Teammate is a member that a node has met.
type Teammate struct {
	ID, Name string
	Typed    []string // those of its URLs that the user has typed
}

var unnamedFolder = regexp.MustCompile(`^node(-\d+)?$`)

// ReadLast reads a state directory, which may be empty or in use by a running node. While a join is pending, the settings
// are those that came with it. They include the restrictions of a start that was interrupted.
func ReadLast(folder state.Files) *Last {
	file := joiningFile
	var f found
	if readJSON(folder, joiningFile, &f) != nil || f.Pending == "" {
		file = foundFile
	}
	l := read(folder, file)
	l.Effective = l.Effective.Merge(l.restrictedBy(readUnfinished(folder)))
	return l
}

// ReadBeforeJoin is like ReadLast, but ignores a pending join and an interrupted start.
func ReadBeforeJoin(folder state.Files) *Last { return read(folder, foundFile) }

func read(folder state.Files, file string) *Last {
	l := &Last{Folder: filepath.Base(folder.Path("")), Path: folder.Path(""), Files: folder}
	l.readRecord(file)
	var defaults texts
	_ = readJSON(folder, defaultsFile, &defaults) // most nodes have none
	l.Defaults, _ = defaults.parse(Implied)
	port, _ := folder.ReadFile("port") // ignore the error: the port is only used to match join links
	l.Port = string(port)
	if unnamed(l) && !unnamedFolder.MatchString(l.Folder) { // the node's name came from the environment
		l.Effective = l.Effective.Merge(Settings{Name: l.Folder}.Stating(Implied, Name))
	}
	l.TeamTasks = func() []Task { return nil }
	l.readTeam(folder)
	return l
}

// WithoutJoin returns the node as it was before its pending join. That lifts no restriction and resumes no lending: flags
// beside a link may be the owner's as well as the inviter's.
func (l *Last) WithoutJoin() *Last {
	before := ReadBeforeJoin(l.Files)
	before.Effective = before.Effective.Merge(before.restrictedBy(l.Saved()))
	return before
}

// OthersWithTable returns the settings of the other nodes that have the table which l gets from given. It returns none if
// l has that table already.
func (l *Last) OthersWithTable(given Settings, others []*Last) (found []Settings) {
	now := given.Over(l.Effective)
	for _, other := range others {
		if other.Effective.HasTableOf(now) && !l.Effective.HasTableOf(now) {
			found = append(found, other.Effective)
		}
	}
	return found
}

// RestrictionsByName returns the restrictions of the other nodes in root that have a name, as their folder or as
// teammates see it. They also hold for an export under that name, and for a second node that takes it.
func (l *Last) RestrictionsByName(root Root, name string) Settings {
	hasOwnFolder := strings.EqualFold(name, l.Folder)
	hasRun := l.Port != ""
	if state.CheckName(name) != nil || hasOwnFolder && hasRun {
		return Settings{}
	}
	found := root.Node(name).Effective.Restrictions()
	for _, other := range root.All() {
		if other.Name == name && other.Folder != l.Folder {
			found = found.tightened(other.Effective)
		}
	}
	return found
}

// readTeam loads the token, the teammates and whether there are labelled rows. node.Start reports damaged files.
func (l *Last) readTeam(folder state.Files) {
	secrets, err := state.Peek(l.Path)
	if err != nil {
		return
	}
	info, err := os.Stat(folder.Path("labels.jsonl"))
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

// OrganiserLinks returns join links to the teammates who hand out a table (--hand-out), as saved in a state directory.
// It uses only URLs that the user has typed.
func OrganiserLinks(folder state.Files) (links []identity.Link) {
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

// TeamTargets returns the target columns of the node and its teammates at the last start, the most common first. This
// node's target wins a tie. It returns nil if the node has no teammates.
func (l *Last) TeamTargets() (labels []string) {
	uses := map[string]int{l.Task.Target: 1}
	for _, task := range l.TeamTasks() {
		uses[task.Target]++
		labels = append(labels, task.Target)
	}
	slices.Sort(labels)
	if labels != nil {
		labels = slices.Insert(slices.Compact(labels), 0, l.Task.Target)
	}
	slices.SortStableFunc(labels, func(a, b string) int { return uses[b] - uses[a] })
	return slices.DeleteFunc(labels, func(label string) bool { return label == "" })
}

// readTasks returns the prediction task of a node and of each teammate, from the model cards saved in its state directory.
func readTasks(folder state.Files) map[identity.ID]Task {
	var cards map[identity.ID]struct{ Card ml.Card }
	_ = readJSON(folder, "cards.json", &cards)
	tasks := map[identity.ID]Task{}
	for id, kept := range cards {
		tasks[id] = TaskOf(kept.Card)
	}
	return tasks
}

func readJSON(folder state.Files, file string, to any) error {
	text, err := folder.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, to)
}
