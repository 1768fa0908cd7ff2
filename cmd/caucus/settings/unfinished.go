package settings

import (
	"encoding/json"

	"caucus/cluster/state"
)

// unfinishedFile has what a start tightens, from its first moment until it has saved all settings. So Ctrl-C or a crash
// loses no restriction, and keeps nothing else.
const unfinishedFile = "starting.json"

// SaveRestrictions saves what a start with this record tightens, until Write replaces that. A pending join is saved
// whole by WriteJoin instead. undo is for a start that fails.
func (r Record) SaveRestrictions(folder *state.Folder) (undo func()) {
	earlier := readUnfinished(folder)
	lasts := func(k Key) bool { return r.Effective.Source(k) != FromEnvironment && r.Effective.Source(k) != Implied }
	lasting := r.Effective.Where(lasts).Merge(r.Saved()) // Saved alone omits the file's entries, and empty values
	stricter := ReadLast(folder).restrictedBy(lasting)
	if !stricter.IsEmpty() && len(r.Joining) == 0 {
		writeUnfinished(folder, earlier.Merge(stricter))
	}
	return func() { writeUnfinished(folder, earlier) }
}

func readUnfinished(folder state.Files) Settings {
	var all texts
	_ = readJSON(folder, unfinishedFile, &all) // the file rarely exists, and is written atomically
	stricter, _ := all.parse(FromLastStart)
	return stricter
}

// writeUnfinished ignores errors: saving the settings reports a full disk, and a leftover file only tightens.
func writeUnfinished(folder *state.Folder, stricter Settings) {
	if stricter.IsEmpty() {
		_ = folder.Remove(unfinishedFile)
		return
	}
	text, _ := json.Marshal(stricter.texts())
	_ = folder.Write(unfinishedFile, text)
}

// restrictedBy returns the settings that change if the node takes over only the restrictions of other, and what that has
// stopped sharing.
func (l *Last) restrictedBy(other Settings) Settings {
	other.Drop = withoutTarget(other.Drop, l.Task.Target)
	isEnded := func(k Key) bool { return onlyShares(k) && l.Effective.IsOn(k) && !other.IsOn(k) }
	stricter := l.Effective.tighteningBy(other).Merge(other.Where(isEnded))
	if l.Effective.Lend && !l.Effective.IsOn(Answers) && other.IsOn(Answers) {
		// The model must no longer leave. The new file may belong to another table, so nothing takes its place.
		stricter = stricter.Merge(Settings{}.Stating(other.Source(Answers), Lend))
	}
	return stricter
}

// onlyShares reports whether switching a setting off can never let more leave.
func onlyShares(k Key) bool {
	switch k {
	case Test, ID: // a test withholds its rows, and models trained on them. An id column is no feature
		return false
	case AllowGuessing, AllowOrigin:
		return true
	}
	return k.Is(sharing)
}
