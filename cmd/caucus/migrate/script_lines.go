package migrate

import (
	"path/filepath"
	"slices"

	"caucus/cluster/state"
	"caucus/cmd/caucus/settings"
)

// inferScriptLines lets each line of a script keep its node. Release 0.3.0 did not save which line had started one, so
// assume a script if an unnamed node of the same team is saved on this machine too.
func inferScriptLines(f *folder) {
	var found object
	if !f.readJSON(foundFile, &found) || found.has("lines") || found.has("spare") { // the backup came with 0.5.0
		return
	}
	last := settings.ReadLast(f)
	isUnnamedTeammate := func(other *settings.Last) bool {
		return other.Folder != last.Folder && other.Token == last.Token && other.Effective.Name == ""
	}
	siblings := settings.Root{Path: filepath.Dir(last.Path), Peek: peekName}
	if slices.ContainsFunc(siblings.Served(), isUnnamedTeammate) {
		found.set("lines", []string{settings.LineOf(last.Saved(), false)})
		f.writeJSON(foundFile, found)
	}
}

// peekName is as much of Peek as it takes to read a node's name. Peek itself would come back to inferScriptLines.
func peekName(path string) state.Files {
	f := newFolder(path)
	convertServeJSON(f)
	return f
}
