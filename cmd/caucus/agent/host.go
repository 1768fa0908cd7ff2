// Package agent starts a node, and starts it again whenever its settings change. The terminal, the web UI and the
// simulated teams of package simulation all start nodes through it.
//
//	a command, a notebook ──┐
//	                        ├─> settings.Change ─> resume.Decide ─> makePlan ──> node.Start ──> the screen
//	PATCH /settings ────────┘                                       trains the model
//
// serve.go selects the node, runner.go starts it, and change.go and reuse.go replace it. A builder makes its draft:
// package loader opens the model, hiddentest.go opens the test, and policy.go decides which copy of the model may leave.
// assemble.go puts them together. screen.go prints what happens meanwhile, and page.go converts settings for the web
// UI. child.go runs a notebook's node, and demo.go runs "caucus up". service.go replaces the console with a log.
package agent

import (
	"log/slog"

	"caucus/cluster/machine"
	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node/event"
)

// A Host starts nodes on one machine, and prints their status for the user.
type Host struct {
	Machine  *machine.Machine
	Terminal *terminal.Terminal
	Log      *slog.Logger // logger for the nodes; nil: the default logger
	Version  string       // the program's version

	PageTunnel  string            // SSH tunnel service to use when the user makes the node public from the web UI
	OpenPage    func(link string) // if set, Serve calls it to open the node's page in a browser
	OwnsProcess bool              // nothing else runs in this process, so the host may tune the garbage collector

	// Serve sets these on its own copy of the Host; see service.go.
	service      settings.Settings
	metricsToken string
	serviceLog   *slog.Logger // nil without --log-format and --log-level
	events       *event.Stream
	stop         func() // ends Serve as Ctrl-C does
	isChild      bool   // a parent process, such as a notebook, has started the node
}

// Loader returns a loader of models and tables that reports to the terminal.
func (h *Host) Loader() loader.Loader {
	return loader.Loader{
		Machine:     h.Machine,
		Show:        h.Terminal.Show,
		Progress:    h.Terminal.Progress,
		OwnsProcess: h.OwnsProcess,
		IsChild:     h.isChild,
		IsClicked:   h.OpenPage != nil,
	}
}
