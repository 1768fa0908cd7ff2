package settings

import (
	"cmp"
	"fmt"
	"slices"
)

// Saved returns the settings that go into the state directory. The file and the environment are read again at each
// start. Only the variables that identify the node and its model are saved, and those that tighten a restriction.
func (s Stored) Saved() Settings {
	all := s.Effective
	saved := all.Where(func(k Key) bool {
		switch all.Source(k) {
		case FromFile, Implied:
			return false
		case FromEnvironment:
			return k == Name || k.Is(definesModel, selectsNode) || s.covered.isTightenedBy(all, k)
		}
		// An empty value need not be saved, unless Last.Defaults or the file would bring the setting back.
		return all.Text(k) != "" || k == For || k == Tunnel || all.Config != ""
	})
	return s.covered.Merge(saved)
}

// File returns the entries of the --config file, also those that no longer apply.
func (s Stored) File() Settings { return s.file }

// with returns s with new settings in effect.
func (s Stored) with(now Settings) Stored {
	if now.Source(Drop) == FromFile && !now.agrees(s.file, Drop) { // it has saved columns too, or one has become the target
		now = now.Stating(FromLastStart, Drop)
	}
	entries := s.ended.Merge(s.file)
	s.ended = entries.Where(func(k Key) bool {
		isOverridden := (k == Drop || k == Groups) && !now.agrees(entries, k) // see withFile
		return !now.Has(k) || isOverridden
	})
	s.covered = s.Saved().Restrictions().Where(func(k Key) bool { return now.Source(k) == FromEnvironment })
	s.Effective = now.Without(KeysWith(OneStart)...)
	s.isTableEdited = false
	return s
}

// withNewFile returns s without the entries of its old --config file. Those that name the table stay if given repeats
// them, so that the saved settings for that table do not end.
func (s Stored) withNewFile(file, given Settings) Stored {
	kept := s.Saved()
	if !s.isTableEdited {
		repeated := s.Effective.Only(tableKeys...).Where(func(k Key) bool { return given.Has(k) && !given.changes(s.Effective, k) })
		kept = repeated.Merge(kept)
	}
	return Stored{Effective: kept, file: file, isTableEdited: s.isTableEdited}
}

// withFile returns the saved settings over the current entries of their --config file. An edit of the file that adds to
// Drop, or makes Groups larger or 0, wins over them.
func withFile(saved, file, ended Settings) Settings {
	file = file.Where(func(k Key) bool { return file.Text(k) == "" || file.Text(k) != ended.Text(k) })
	file.Drop = withoutTarget(file.Drop, saved.Label)
	if len(saved.Drop) == 0 && len(file.Drop) > 0 { // the list is the file's alone, and follows its edits
		saved = saved.Without(Drop)
	}
	all := file.Merge(saved)
	all.Drop = slices.Concat(withoutColumns(file.Drop, all.Drop...), all.Drop)
	if file.Has(Groups) && (file.Groups == 0 || isStricter(file.Groups, all.Groups)) {
		all.Groups = file.Groups
	}
	return all
}

// CheckLasting returns an error if a variable or the --config file would undo a change at the next start. start is the
// change that started the node.
func (s Stored) CheckLasting(typed Settings, start Change) error {
	const text = "%s sets %s, and would undo this change at the next start. Change it there, and restart the node"
	untyped := s.file.Merge(start.File).Merge(start.Environment)
	for _, k := range typed.Only(untyped.Keys()...).Keys() {
		switch {
		case typed.agrees(untyped, k), k == Drop && typed.addsToDrop():
		case start.Environment.Has(k):
			return fmt.Errorf(text, EnvName(string(k)), k)
		default:
			return fmt.Errorf(text, cmp.Or(start.Given().Config, s.Effective.Config), k)
		}
	}
	return nil
}
