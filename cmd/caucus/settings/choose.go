package settings

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/dataset"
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
func (t Task) is(other Task) bool { return t.Target != "" && other.Target != "" && !t.Differs(other) }

// Differs reports whether the tasks are known to differ. It also compares features, since many targets are called "class".
func (t Task) Differs(other Task) bool {
	switch {
	case t.Target != "" && other.Target != "" && ml.ColumnKey(t.Target) != ml.ColumnKey(other.Target):
		return true
	case len(t.Columns) == 0 || len(other.Columns) == 0:
		return false
	case t.Columns[0] == "feature0" || other.Columns[0] == "feature0": // unnamed columns: compare their number
		return len(t.Columns) != len(other.Columns)
	}
	keys := map[string]bool{}
	for _, name := range other.Columns {
		keys[ml.ColumnKey(name)] = true
	}
	return !slices.ContainsFunc(t.Columns, func(name string) bool { return keys[ml.ColumnKey(name)] })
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
	OnlyAdjusts bool   // see Change.OnlyAdjusts
}

// Choose returns the saved node that "caucus serve" should start, or nil if a new one is needed. nodes must be sorted
// newest first. A node that is already running is returned in three cases only: the request names it, a person names
// no other (see meansNewest), or the user dragged that node's table onto the program's icon.
func Choose(nodes []*Last, r Request) *Last {
	if r.Node != "" {
		return first(nodes, func(l *Last) bool { return l.Folder == r.Node }, func(l *Last) bool { return l.NameAmong(nodes) == r.Node })
	}
	if name := r.Given.Name; name != "" {
		return first(nodes, func(l *Last) bool { return l.Folder == name }, func(l *Last) bool { return l.KeepsName && l.Name == name })
	}
	if len(nodes) > 0 && r.meansNewest(nodes[0]) {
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
	if l == nil || l.Running || r.abandons(l) {
		return nil
	}
	return l
}

// meansNewest reports whether a person's command is for the node that was started last, whatever its other flags: it
// names no table, model or team.
func (r Request) meansNewest(newest *Last) bool {
	if r.AsksForNew() {
		return false
	}
	return r.Bare || !r.InScript && !r.Given.IsOn(TokenFile) && !r.abandons(newest)
}

// FindsOtherPersons reports whether the file for which l has "--person none" was overwritten: it has another task now, or
// a new feature that is named like a person column or an id.
func (r Request) FindsOtherPersons(l *Last) bool {
	if !l.Effective.hasNoPersons() || r.Given.Has(Person) || l.Task.Target == "" {
		return false
	}
	task := r.TaskOf(r.Given.Over(l.Effective), l.TeamTargets())
	known := slices.Concat(l.Task.Columns, l.Effective.Ignore, l.Effective.Drop)
	isNewID := func(name string) bool {
		column := ml.Column{Name: name, Text: true}
		isNamed := column.HasPersonName() || dataset.IsIDName(name)
		return isNamed && ml.FindName(known, name) < 0
	}
	return l.Task.Differs(task) || slices.ContainsFunc(task.Columns, isNewID)
}

// abandons reports whether the request would cost the saved node l its teammates or its labelled rows.
func (r Request) abandons(l *Last) bool {
	return (l.Labelled || len(l.Teammates) > 0) && r.LeavesTask(l)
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

func unnamed(l *Last) bool { return l.Effective.Name == "" }
func anyNode(*Last) bool   { return true }

// invites reports whether one of the join links has the token of l's team.
func (r Request) invites(l *Last) bool {
	return slices.ContainsFunc(r.Links, func(link identity.Link) bool { return link.Token != nil && *link.Token == l.Token })
}

// fits reports whether the saved node l last ran with the requested table and model.
func (r Request) fits(l *Last) bool {
	for _, k := range KeysWith(selectsNode) {
		if r.Given.IsOn(k) && !r.Given.agrees(l.Effective, k) {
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
	after := r.Given.Over(l.Effective)
	if len(after.Differences(l.Effective, KeysWith(definesTask)...)) == 0 {
		return false, false
	}
	old, wanted := l.Task, r.TaskOf(after, l.TeamTargets())
	if old.Target == "" {
		old = r.TaskOf(l.Effective, nil)
	}
	certainly = old.Differs(wanted)
	return certainly, certainly || old.Target == "" && l.Effective.Data == "" || wanted.Target == "" && after.Data == ""
}

// adoptsTeamTask reports whether the request corrects the saved node l: the node joined with the default Iris data or a
// wrong target, and would now predict the same as its team.
func (r Request) adoptsTeamTask(l *Last) bool {
	team := l.TeamTasks()
	mistaken := l.Effective.HasFlowers() || !slices.ContainsFunc(team, l.Task.is)
	after := r.Given.Over(l.Effective)
	mayFit := func(t Task) bool { return t.Target != "" && !t.Differs(r.TaskOf(after, l.TeamTargets())) }
	return mistaken && !l.Labelled && !after.HasFlowers() && r.OtherTask(l) && slices.ContainsFunc(team, mayFit)
}
