package settings

import (
	"cmp"
	"slices"
	"strings"

	"caucus/ml/train"
	"caucus/node/api/shell"
)

// This file finds the flags of the commands that Caucus advises.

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

// CalledBy returns the flags that make "caucus serve" start l, and not another of the saved nodes.
func (l *Last) CalledBy(all []*Last) string {
	s := l.Effective
	model := s.modelKey()
	overridesFile := slices.ContainsFunc(append(KeysWith(definesModel), Name), l.Saved().IsOn)
	switch {
	case s.Config != "" && !overridesFile:
		return s.Only(Config).Flags()
	case !unnamed(l) && strings.HasPrefix(l.Folder, s.Name+"-"): // it has started beside its namesake
		return " --node " + shell.Quote(l.Folder)
	case !unnamed(l):
		return s.Only(Name).Flags()
	case s.HasSecrets(model):
		return " --node " + shell.Quote(l.NameAmong(all))
	case s.Data == "" && model != Model:
		return s.Only(model).Flags()
	}
	s.Data = s.meaning(Data)
	s.Label = l.Task.Target
	keys := []Key{Data}
	if model == ModelFile { // --data alone would clear --model-file
		keys = append(keys, model)
	}
	for _, other := range all {
		switch {
		case other.Folder == l.Folder || !s.agrees(other.Effective, Data):
		case other.Effective.Text(model) != s.Text(model):
			keys = append(keys, model)
		case l.Task.Differs(other.Task):
			keys = append(keys, Label)
		}
	}
	return s.Only(keys...).Stating(FromFlag, keys...).Flags()
}

// tookTable reports whether the node trained on a table received from a teammate (--hand-out). Such a node has no --data,
// which normally means the Iris data, so it is recognised by having no Iris columns.
func (l *Last) tookTable() bool {
	isOfIris := func(column string) bool {
		return strings.HasPrefix(column, "sepal_") || strings.HasPrefix(column, "petal_")
	}
	return l.Effective.HasFlowers() && l.Task.Target != "" && !slices.ContainsFunc(l.Task.Columns, isOfIris)
}

// used returns the settings with the model type that was really used. For a table received from a teammate, the
// default is auto, not knn.
func (l *Last) used() Settings {
	s := l.Effective
	if l.tookTable() && s.Source(Model) == Implied && len(s.Params) == 0 {
		s.Model = train.Auto
	}
	return s
}

// Changes compares the table and model of a node's previous start, l, with those of its current start. It returns the
// changed settings, and the settings that would undo the change.
func (l *Last) Changes(current *Last) (changed, back Settings) {
	old, now := l.used(), current.used()
	hasSameTask := l.Task.Target == "" || l.Task.is(current.Task)
	isSame := hasSameTask && len(old.Differences(now, KeysWith(selectsNode)...)) == 0
	if !l.WasServed() || isSame {
		return changed, back
	}
	if old.HasFlowers() && !l.tookTable() {
		old = old.Merge(Settings{Data: Flowers}.Stating(FromFlag, Data))
	}
	keys := old.Differences(now, KeysWith(definesModel, sharing)...)
	changed = now.Only(keys...).Where(func(k Key) bool { return now.Text(k) != "" })
	back = old.Only(keys...).Where(func(k Key) bool { return old.Text(k) != "" })
	if changed.Has(Label) {
		old.Label = cmp.Or(old.Label, l.Task.Target)
		back = back.Merge(old.Only(Label).Stating(FromFlag, Label))
		changed = changed.Without(As) // not worth listing: it changes along with --label
	}
	remaining := old.Differences(back.Over(now), KeysWith(definesModel)...)
	back = back.Merge(old.Only(remaining...).Stating(FromFlag, remaining...))
	back = back.Merge(old.lostBy(back, now, !hasSameTask))
	back.emptiesDrop = back.Has(Drop) && len(withoutColumns(now.Drop, back.Drop...)) > 0
	if back.Has(As) && back.As == "" { // regression always saves --as, so empty means classification
		back.As = "labels"
	}
	return changed, back
}

// lostBy returns the settings of s that a node would lack if it went back to s from now, by stating only back. Another table
// or task also ends those that s and now have in common.
func (s Settings) lostBy(back, now Settings, otherTask bool) Settings {
	after := back.Over(now)
	if otherTask {
		after = after.Without(after.sharedForTask(Settings{}).Keys()...)
	}
	keys := append(KeysWith(PerTable, sharing), Answers) // without --answers, --lend would lend the model itself
	return s.Only(s.Differences(after, keys...)...).Where(s.IsOn)
}
