// Package loader opens the model and the training table that the settings name. It is the one place that knows every kind of
// model: model.go trains one or reads its file, upstream.go connects to one, and mail.go reads the files of teammates.
package loader

import (
	"runtime/debug"

	"caucus/cluster/machine"
	"caucus/cmd/caucus/settings"
	"caucus/node/note"
)

// A Loader opens models and tables, and reports its progress and notes.
type Loader struct {
	Machine  *machine.Machine
	Show     note.Sink
	Progress func(what string) func(part float64) // begins a step; several goroutines may call the result

	OwnsProcess bool // nothing else runs in this process, so the loader may tune the garbage collector
	IsChild     bool // a parent process, such as a notebook, has started the node
	IsClicked   bool // the user has started the program with a double click, and has no command line
}

// LowerGCTarget collects garbage sooner until restore is called. With large tables this saves memory at little cost.
func (l Loader) LowerGCTarget() (restore func()) {
	if !l.OwnsProcess {
		return func() {}
	}
	usual := debug.SetGCPercent(25)
	return func() { debug.SetGCPercent(usual) }
}

// A Spec says which model and table to open: the owner's settings, and what the team adds to them.
type Spec struct {
	settings.Settings
	TeamAs  string // the team's value of As; used if As is empty and the column allows it
	IsQuiet bool   // don't show the notes about the table: the user has seen them already

	// These are passed on to dataset.Options.
	Optional   []string
	ForApp     bool // implied if the settings name an external model
	InTeam     bool
	IsForeign  bool
	TeamLabels []string
}
