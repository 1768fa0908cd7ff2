package settings

import (
	"encoding/json"

	"caucus/cluster/state"
)

// unfinishedFile has what a start tightens, from its first moment until it has saved all settings. So Ctrl-C or a crash
// loses no restriction, and keeps nothing else. Since 0.11.0.
const unfinishedFile = "starting.json"

// SaveRestrictions saves what a start with this record tightens, until Write replaces that. A pending join is saved
// whole by WriteJoin instead. undo is for a start that fails.
func (r Record) SaveRestrictions(folder *state.Folder) (undo func()) {
	earlier := readUnfinished(folder.Path(""))
	ofFile := r.Effective.Where(func(k Key) bool { return r.Effective.Source(k) == FromFile })
	stricter := ReadLast(folder.Path("")).restrictedBy(ofFile.Merge(r.Saved()))
	if !stricter.IsEmpty() && len(r.Joining) == 0 {
		writeUnfinished(folder, earlier.Merge(stricter))
	}
	return func() { writeUnfinished(folder, earlier) }
}

func readUnfinished(folder string) Settings {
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

// restrictedBy returns the settings that change if the node takes over only the restrictions of other, and its end of
// lending and of handing out.
func (l *Last) restrictedBy(other Settings) Settings {
	other.Drop = withoutTarget(other.Drop, l.Task.Target)
	stricter := l.Effective.tighteningBy(other)
	if l.Effective.Lend && !other.Lend {
		stricter = stricter.Merge(other.Only(Lend))
	}
	if l.Effective.HandOut && !other.HandOut {
		stricter = stricter.Merge(other.Only(HandOut))
	}
	return stricter
}
