package settings

import (
	"cmp"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/train"
)

// A Task is a model's target column and feature columns. Unknown fields are empty.
type Task struct {
	Target  string   `json:"target,omitempty"`
	Columns []string `json:"columns,omitempty"`
}

// TaskOf returns the task of the model with this card.
func TaskOf(card ml.Card) Task {
	if card.Target == "" { // a model without a target name may have no real column names either
		return Task{}
	}
	return Task{card.Target, ml.Names(card.Columns)}
}

// is reports whether both tasks are known to be the same.
func (t Task) is(other Task) bool { return t.Target != "" && other.Target != "" && !t.differs(other) }

// differs reports whether the tasks are known to differ. It also compares features, since many targets are called "class".
func (t Task) differs(other Task) bool {
	switch {
	case t.Target != "" && other.Target != "" && ml.ColumnKey(t.Target) != ml.ColumnKey(other.Target):
		return true
	case len(t.Columns) == 0 || len(other.Columns) == 0:
		return false
	case t.Columns[0] == "feature0" || other.Columns[0] == "feature0": // unnamed columns: compare their number
		return len(t.Columns) != len(other.Columns)
	}
	return !slices.ContainsFunc(t.Columns, func(name string) bool {
		return slices.ContainsFunc(other.Columns, func(c string) bool { return ml.ColumnKey(c) == ml.ColumnKey(name) })
	})
}

// A Request is what the user asks of "caucus serve". Choose uses it to pick a node.
type Request struct {
	Given  Settings                                   // settings from flags, the environment and --config
	Links  []identity.Link                            // the links of --join
	Bare   bool                                       // the user typed just "caucus serve" in a terminal
	TaskOf func(s Settings, teamLabels []string) Task // says what a node with these settings predicts

	Dropped     bool   // the user dragged a table file onto the program's icon
	InScript    bool   // the command runs non-interactively
	Node        string // the value of --node: start this existing node, never a new one
	OnlyPrivacy bool   // the command line only changes privacy settings
}

// Choose returns the saved node that "caucus serve" should start, or nil if a new one is needed. nodes must be sorted
// newest first. A node that is already running is returned in three cases only: the request names it, the user typed just
// "caucus serve", or the user dragged that node's table onto the program's icon.
func Choose(nodes []*Last, r Request) *Last {
	if r.Node != "" {
		return first(nodes, func(l *Last) bool { return l.Folder == r.Node }, func(l *Last) bool { return l.NameAmong(nodes) == r.Node })
	}
	if name := r.Given["name"]; name != "" {
		return first(nodes, func(l *Last) bool { return l.Folder == name }, func(l *Last) bool { return l.KeepsName && l.Name == name })
	}
	if r.Bare && !r.AsksForNew() && len(nodes) > 0 {
		return nodes[0]
	}
	if r.Dropped {
		if l := first(nodes, func(l *Last) bool { return l.Running && r.fits(l) }); l != nil {
			return l
		}
	}
	nodes = r.withoutReserved(nodes)
	both := func(l *Last) bool { return r.invites(l) && r.started(l) }
	fitting := slices.DeleteFunc(slices.Clone(nodes), func(l *Last) bool { return l.Running || !r.fits(l) })
	if l := first(fitting, both, r.invites, r.started, unnamed, anyNode); l != nil {
		return l
	}
	changeable := slices.DeleteFunc(slices.Clone(nodes), func(l *Last) bool { return !unnamed(l) })
	l := first(changeable, r.started, r.adoptsTeamTask, func(l *Last) bool { return !r.OtherTask(l) }, anyNode)
	if l == nil || l.Running || (l.Labelled || len(l.Teammates) > 0) && r.LeavesTask(l) {
		return nil
	}
	return l
}

// first tries the tests in order, and returns the first node that passes one, or nil.
func first(nodes []*Last, tests ...func(*Last) bool) *Last {
	for _, test := range tests {
		if i := slices.IndexFunc(nodes, test); i >= 0 {
			return nodes[i]
		}
	}
	return nil
}

func unnamed(l *Last) bool { return l.Effective["name"] == "" }
func anyNode(*Last) bool   { return true }

// invites reports whether one of the join links has the token of l's team.
func (r Request) invites(l *Last) bool {
	return slices.ContainsFunc(r.Links, func(link identity.Link) bool { return link.Token != nil && *link.Token == l.Token })
}

// fits reports whether the saved node l last ran with the requested table and model.
func (r Request) fits(l *Last) bool {
	for _, name := range namesWith(selectsNode) {
		if r.Given[name] != "" && !r.Given.agrees(l.Effective, name) {
			return false
		}
	}
	return !r.OtherTask(l)
}

// OtherTask reports whether the request would certainly change what the saved node l predicts.
func (r Request) OtherTask(l *Last) bool {
	certainly, _ := r.ChangesTask(l)
	return certainly
}

// LeavesTask reports whether the request changes what the saved node l predicts. Correcting the node, so that it predicts
// the same as its team, does not count.
func (r Request) LeavesTask(l *Last) bool { return r.OtherTask(l) && !r.adoptsTeamTask(l) }

// ChangesTask reports whether the request changes what the saved node l predicts. If the old or the new model is a file or
// server whose target column is unknown, perhaps can be true while certainly is false. certainly implies perhaps.
func (r Request) ChangesTask(l *Last) (certainly, perhaps bool) {
	after := r.Given.over(l.Effective)
	if len(after.differences(l.Effective, definesTask)) == 0 {
		return false, false
	}
	old, wanted := l.Task, r.TaskOf(after, l.TeamLabels())
	if old.Target == "" {
		old = r.TaskOf(l.Effective, nil)
	}
	certainly = old.differs(wanted)
	return certainly, certainly || old.Target == "" && l.Effective["data"] == "" || wanted.Target == "" && after["data"] == ""
}

// adoptsTeamTask reports whether the request corrects the saved node l: the node joined with the default Iris data or a
// wrong target, and would now predict the same as its team.
func (r Request) adoptsTeamTask(l *Last) bool {
	team := l.TeamTasks()
	mistaken := l.Effective.HasFlowers() || !slices.ContainsFunc(team, l.Task.is)
	after := r.Given.over(l.Effective)
	mayFit := func(t Task) bool { return t.Target != "" && !t.differs(r.TaskOf(after, l.TeamLabels())) }
	return mistaken && !l.Labelled && !after.HasFlowers() && r.OtherTask(l) && slices.ContainsFunc(team, mayFit)
}

// NameAmong returns the value of --node that selects l among all: its name, or its folder's name if the name is ambiguous.
func (l *Last) NameAmong(all []*Last) string {
	shares := func(other *Last) bool {
		return other.Folder != l.Folder && (other.Name == l.Name || other.Folder == l.Name)
	}
	if l.Name == "" || slices.ContainsFunc(all, shares) {
		return l.Folder
	}
	return l.Name
}

// CalledBy returns the settings that make "caucus serve" start l, and not another of the saved nodes.
func (l *Last) CalledBy(all []*Last) Settings {
	// Suggest --config only if the user typed no model or name for this node: the file would override them.
	if path := l.Effective["config"]; path != "" && !l.typed.hasAny(namesWith(definesModel)) && l.typed["name"] == "" {
		return Settings{"config": path}
	}
	if !unnamed(l) {
		return Settings{"name": l.Effective["name"]}
	}
	source, model := l.Effective.Model()
	if l.Effective.HasSecrets(source) {
		return Settings{"node": l.NameAmong(all)}
	}
	if l.Effective["data"] == "" && source != "model" {
		return Settings{source: model}
	}
	s := Settings{"data": l.Effective.value("data")}
	if source == "model-file" { // --data alone would clear --model-file
		s[source] = model
	}
	for _, other := range all {
		if other.Folder == l.Folder || other.Effective.value("data") != s["data"] {
			continue
		}
		if other.Effective[source] != model {
			s[source] = model
		} else if l.Task.differs(other.Task) {
			s["label"] = l.Task.Target
		}
	}
	return s
}

// tookTable reports whether the node trained on a table received from a teammate (--hand-out). Such a node has no --data,
// which normally means the Iris data, so it is recognised by having no Iris columns.
func (l *Last) tookTable() bool {
	isOfIris := func(column string) bool {
		return strings.HasPrefix(column, "sepal_") || strings.HasPrefix(column, "petal_")
	}
	return l.Effective.HasFlowers() && l.Task.Target != "" && !slices.ContainsFunc(l.Task.Columns, isOfIris)
}

// withKindUsed returns a copy of l whose settings name the algorithm that was really used. For a table received from a
// teammate, the default is auto, not knn.
func (l *Last) withKindUsed() *Last {
	used := *l
	if l.tookTable() && l.kind != "" && l.Effective["params"] == "" {
		used.Effective = Settings{"model": train.Auto}.over(l.Effective)
	}
	return &used
}

// Changes compares the table and model of a node's previous start, l, with those of its current start. It returns the
// changed settings, and the settings that would undo the change.
func (l *Last) Changes(now *Last) (changed, back Settings) {
	l, now = l.withKindUsed(), now.withKindUsed()
	if !l.WasServed() || len(l.Effective.differences(now.Effective, selectsNode)) == 0 && (l.Task.Target == "" || l.Task.is(now.Task)) {
		return nil, nil
	}
	changed, back = Settings{}, Settings{}
	for _, name := range l.Effective.differences(now.Effective, definesModel|sharing) {
		if now.Effective[name] != "" {
			changed[name] = now.Effective[name]
		}
		if old := l.Effective[name]; old != "" || name == "data" && l.Effective.HasFlowers() && !l.tookTable() {
			back[name] = cmp.Or(old, l.Effective.value(name))
		}
	}
	if changed["label"] != "" {
		back["label"] = cmp.Or(back["label"], l.Task.Target)
		delete(changed, "as") // not worth listing: it changes along with --label
	}
	// Add to back the settings that would still differ after applying it.
	for _, name := range l.Effective.differences(back.over(now.Effective), definesModel) {
		back[name] = cmp.Or(l.Effective[name], back[name])
	}
	if value, ok := back["as"]; ok && value == "" { // regression always saves --as, so empty means classification
		back["as"] = "labels"
	}
	return changed, back
}
