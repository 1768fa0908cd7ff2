package resume

import (
	"os"
	"slices"

	"caucus/cmd/caucus/settings"
	"caucus/ml"
	"caucus/ml/tablefile"
	"caucus/node/api/shell"
	"caucus/node/note"
)

// WarnOfUndropped names the columns that the node would keep now, although it dropped them last time. A new node has no last
// time, so it goes by the user's other nodes. Call it after RestartCommand, and before the node starts.
func (s *Selection) WarnOfUndropped(show note.Sink, d Decision, card ml.Card) {
	now := d.Settings
	earlier := []*settings.Last{d.Last}
	what := "%s is no longer dropped"
	if s.isNew && !d.Last.Effective.IsOn(settings.Drop) && d.Change.FrontEnd != settings.API {
		earlier = s.others
		what = "another node of yours drops %s. This one does not"
	}
	var before settings.Settings
	for _, l := range earlier {
		before.Drop = append(before.Drop, l.Effective.Drop...)
	}
	columns := Undropped(before, now, card)
	if len(columns) == 0 {
		return
	}
	names := shell.Columns(columns)
	warning := what + ", so others can see data about it"
	if d.Change.FrontEnd == settings.API {
		show(note.Notice(warning, names))
		return
	}
	again := Restart(s.Name, settings.Drop.Flag(names))
	show(note.Notice(warning+". To drop it, press Ctrl-C and run:\n  %s", names, again).Logged())
}

// Undropped returns the columns of a node's table or model that the settings before dropped, and those now do not.
func Undropped(before, now settings.Settings, card ml.Card) []string {
	if len(slices.DeleteFunc(slices.Clone(before.Drop), now.Drops)) == 0 {
		return nil
	}
	// Columns that the model does not use can leave too: in a handed-out table, or in labelled rows.
	var columns []string
	for _, name := range append(columnsOf(now.Data, now.Sheet), ml.Names(card.Columns)...) {
		if before.Drops(name) && !now.Drops(name) && name != card.Target && ml.FindName(columns, name) < 0 {
			columns = append(columns, name)
		}
	}
	return columns
}

// columnsOf returns the names of a table's columns. It returns nil for a pipe, which can be read only once, and for an
// unreadable file, which is reported when the node starts.
func columnsOf(path, sheet string) []string {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	reader, err := tablefile.Open(file, tablefile.Layout{Sheet: sheet})
	if err != nil {
		return nil
	}
	return reader.Names()
}
