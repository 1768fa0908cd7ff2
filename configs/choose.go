package configs

import (
	"cmp"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/train"
)

// A Task is what a model predicts, and from what. What is not known is empty.
type Task struct {
	Target  string   `json:"target,omitempty"`
	Columns []string `json:"columns,omitempty"`
}

// TaskOf returns the task of the model with this card.
func TaskOf(card ml.Card) Task {
	if card.Target == "" { // then its columns may have no real names either
		return Task{}
	}
	return Task{card.Target, ml.Names(card.Columns)}
}

// is reports whether both are known to be the same.
func (t Task) is(other Task) bool { return t.Target != "" && other.Target != "" && !t.differs(other) }

// differs reports whether both are known to differ. Many tables have a column "class", so the others count, too.
func (t Task) differs(other Task) bool {
	switch {
	case t.Target != "" && other.Target != "" && ml.ColumnKey(t.Target) != ml.ColumnKey(other.Target):
		return true
	case len(t.Columns) == 0 || len(other.Columns) == 0:
		return false
	case t.Columns[0] == "feature0" || other.Columns[0] == "feature0": // a file without names
		return len(t.Columns) != len(other.Columns)
	}
	return !slices.ContainsFunc(t.Columns, func(name string) bool {
		return slices.ContainsFunc(other.Columns, func(c string) bool { return ml.ColumnKey(c) == ml.ColumnKey(name) })
	})
}

// A Wish is what somebody asks of "caucus serve".
type Wish struct {
	Given  Settings                                   // on the command line, in the environment or with --config
	Links  []identity.Link                            // to join
	Bare   bool                                       // a person has typed "caucus serve" and no more
	TaskOf func(s Settings, teamLabels []string) Task // says what a node with these settings predicts

	InScript bool   // no person waits at the terminal
	Node     string // of --node: this one is meant, and no new one
	Closes   bool   // see the function
}

// Choose says which of the nodes is meant, or nil for a new one. The newest comes first in nodes. It returns a node
// that runs only for its name, or for a bare wish.
func Choose(nodes []*Last, w Wish) *Last {
	if w.Node != "" {
		return first(nodes, func(l *Last) bool { return l.Folder == w.Node }, func(l *Last) bool { return l.NameAmong(nodes) == w.Node })
	}
	if name := w.Given["name"]; name != "" {
		return first(nodes, func(l *Last) bool { return l.Folder == name }, func(l *Last) bool { return l.KeepsName && l.Name == name })
	}
	if w.Bare && !w.AsksForNew() && len(nodes) > 0 {
		return nodes[0]
	}
	nodes = w.withoutHeld(nodes)
	both := func(l *Last) bool { return w.invites(l) && w.started(l) }
	fitting := slices.DeleteFunc(slices.Clone(nodes), func(l *Last) bool { return l.Runs || !w.fits(l) })
	if l := first(fitting, both, w.invites, w.started, unnamed, anyNode); l != nil {
		return l
	}
	changeable := slices.DeleteFunc(slices.Clone(nodes), func(l *Last) bool { return !unnamed(l) })
	l := first(changeable, w.started, w.teamWaits, func(l *Last) bool { return !w.OtherTask(l) }, anyNode)
	if l == nil || l.Runs || (l.Labelled || len(l.Teammates) > 0) && w.LeavesTask(l) {
		return nil
	}
	return l
}

// first returns the first node that passes the first test, else the second test, and so on.
func first(nodes []*Last, tests ...func(*Last) bool) *Last {
	for _, test := range tests {
		if i := slices.IndexFunc(nodes, test); i >= 0 {
			return nodes[i]
		}
	}
	return nil
}

func unnamed(l *Last) bool { return l.Had["name"] == "" }
func anyNode(*Last) bool   { return true }

// invites reports whether a link leads to the team of a node.
func (w Wish) invites(l *Last) bool {
	return slices.ContainsFunc(w.Links, func(link identity.Link) bool { return link.Token != nil && *link.Token == l.Token })
}

// fits reports whether a node had the table and the model that are given.
func (w Wish) fits(l *Last) bool {
	for _, name := range tableAndModel {
		if w.Given[name] != "" && w.Given.value(name) != l.Had.value(name) {
			return false
		}
	}
	return !w.OtherTask(l)
}

// OtherTask reports whether the wish would make a node predict another column.
func (w Wish) OtherTask(l *Last) bool {
	certainly, _ := w.ChangesTask(l)
	return certainly
}

// LeavesTask is OtherTask, unless the other column is the one that the team of the node waits for.
func (w Wish) LeavesTask(l *Last) bool { return w.OtherTask(l) && !w.teamWaits(l) }

// ChangesTask is OtherTask with its doubt: a model file or a server may not say what it predicts.
func (w Wish) ChangesTask(l *Last) (certainly, perhaps bool) {
	after := w.Given.over(l.Had)
	if len(after.differences(l.Had, "data", "label", "sheet", "model-file", "upstream", "llm")) == 0 {
		return false, false
	}
	old, wanted := l.Task, w.TaskOf(after, l.TeamLabels())
	if old.Target == "" {
		old = w.TaskOf(l.Had, nil)
	}
	certainly = old.differs(wanted)
	return certainly, certainly || old.Target == "" && l.Had["data"] == "" || wanted.Target == "" && after["data"] == ""
}

// teamWaits reports whether a node has joined with the flowers or a wrong column, and now gets its team's task.
func (w Wish) teamWaits(l *Last) bool {
	team := l.TeamTasks()
	mistaken := l.Had.HasFlowers() || !slices.ContainsFunc(team, l.Task.is)
	after := w.Given.over(l.Had)
	mayFit := func(t Task) bool { return t.Target != "" && !t.differs(w.TaskOf(after, l.TeamLabels())) }
	return mistaken && !l.Labelled && !after.HasFlowers() && w.OtherTask(l) && slices.ContainsFunc(team, mayFit)
}

// NameAmong returns what --node takes for this node: its name, or its folder if another node has that name, too.
func (l *Last) NameAmong(all []*Last) string {
	shares := func(other *Last) bool {
		return other.Folder != l.Folder && (other.Name == l.Name || other.Folder == l.Name)
	}
	if l.Name == "" || slices.ContainsFunc(all, shares) {
		return l.Folder
	}
	return l.Name
}

// CalledBy returns the settings that start this node, and none of the others.
func (l *Last) CalledBy(all []*Last) Settings {
	if path := l.Had["config"]; path != "" && !l.typed.hasAny(ofModel) && l.typed["name"] == "" { // else the file would undo them
		return Settings{"config": path}
	}
	if !unnamed(l) {
		return Settings{"name": l.Had["name"]}
	}
	source, model := l.Had.Model()
	if l.Had["data"] == "" && source != "model" {
		return Settings{source: model}
	}
	s := Settings{"data": l.Had.value("data")}
	if source == "model-file" { // --data alone would end it
		s[source] = model
	}
	for _, other := range all {
		if other.Folder == l.Folder || other.Had.value("data") != s["data"] {
			continue
		}
		if other.Had[source] != model {
			s[source] = model
		} else if l.Task.differs(other.Task) {
			s["label"] = l.Task.Target
		}
	}
	return s
}

// tookTable reports whether a node has learnt from a table that was handed out.
func (l *Last) tookTable() bool {
	isOfIris := func(column string) bool {
		return strings.HasPrefix(column, "sepal_") || strings.HasPrefix(column, "petal_")
	}
	return l.Had.HasFlowers() && l.Task.Target != "" && !slices.ContainsFunc(l.Task.Columns, isOfIris)
}

// withKindUsed returns l with the kind of model that it had. With a handed-out table, that is not the one for flowers.
func (l *Last) withKindUsed() *Last {
	used := *l
	if l.tookTable() && l.kind != "" && l.Had["params"] == "" {
		used.Had = Settings{"model": train.Auto}.over(l.Had)
	}
	return &used
}

// Changes returns what is new about the table and the model of a node, and the settings that undo it.
func (l *Last) Changes(now *Last) (changed, back Settings) {
	l, now = l.withKindUsed(), now.withKindUsed()
	if !l.WasServed() || len(l.Had.differences(now.Had, tableAndModel...)) == 0 && (l.Task.Target == "" || l.Task.is(now.Task)) {
		return nil, nil
	}
	changed, back = Settings{}, Settings{}
	for _, name := range l.Had.differences(now.Had, slices.Concat(ofModel, []string{"lend", "tunnel", "hand-out", "test"})...) {
		if now.Had[name] != "" {
			changed[name] = now.Had[name]
		}
		if old := l.Had[name]; old != "" || name == "data" && l.Had.HasFlowers() && !l.tookTable() {
			back[name] = l.Had.value(name)
		}
	}
	if changed["label"] != "" {
		back["label"] = cmp.Or(back["label"], l.Task.Target)
		delete(changed, "as") // it goes with the column
	}
	for _, name := range l.Had.differences(back.over(now.Had), ofModel...) { // what going back would end, or leave
		back[name] = cmp.Or(l.Had[name], back[name])
	}
	if value, ok := back["as"]; ok && value == "" { // a number would have been written down
		back["as"] = "labels"
	}
	return changed, back
}
