package agent

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"

	"caucus/cluster"
	"caucus/cluster/state"
	"caucus/internal/advice"
	"caucus/internal/agent/loader"
	"caucus/internal/agent/resume"
	"caucus/internal/phrase"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/ml"
	"caucus/node"
	"caucus/node/model/lentpredictions"
	"caucus/node/note"
	"caucus/node/privacy"
)

// A Command is a call of "caucus serve".
type Command struct {
	Change  settings.Change
	Node    string  // the value of --node: which of the user's nodes to start
	Parent  *Parent // nil unless another program, such as a notebook, starts the node
	Invalid error   // a mistake in the environment or the --config file, which Serve reports in the node's log format
}

// Serve runs the node that a command asks for, until ctx ends.
func (h *Host) Serve(ctx context.Context, c Command) error {
	given := settings.Defaults().Merge(c.Change.Given())
	switch {
	case c.Parent != nil:
		c.Change.FrontEnd = settings.Notebook
		given.LogFormat = "" // the parent process reads this one's output
		given.LogLevel = ""
	case !h.Terminal.Interactive:
		c.Change.FrontEnd = settings.Shell
	}
	if c.Node != "" && c.Change.Typed.Has(settings.Name) {
		c.Invalid = errors.New("--node starts an existing node under its own name, so it cannot be combined with --name")
	}
	h, err := h.asService(given)
	if err != nil {
		return err
	}
	h.metricsToken, err = given.MetricsToken()
	if err := cmp.Or(c.Invalid, err); err != nil {
		return h.logEnd(terminal.WithCode(terminal.ExitUsage, err))
	}
	config, err := h.configure(given)
	if err == nil && config.StateRoot == "" {
		config.StateRoot, err = h.Machine.Folder("nodes")
	}
	if err != nil {
		return h.logEnd(err)
	}
	ctx, h.stop = context.WithCancel(ctx)
	defer h.stop()
	if c.Parent != nil {
		return h.serveChild(ctx, c, config)
	}
	return h.logEnd(h.serve(ctx, c, config))
}

// serve chooses the node to start, and runs it. given has only the settings of the command.
func (h *Host) serve(ctx context.Context, c Command, given node.Config) error {
	isClicked := h.OpenPage != nil
	request := settings.Request{
		Given:       c.Change.Given().Absolute(),
		Links:       given.Join,
		Node:        c.Node,
		Bare:        c.Change.IsBare() || isClicked,
		Dropped:     isClicked && c.Change.Typed.Has(settings.Data),
		OnlyAdjusts: c.Change.OnlyAdjusts(),
		TaskOf:      resume.TaskReader(h.Terminal, loader.LoadModel),
	}
	done := h.Loader().LowerGCTarget() // save memory, since resume.Find may read large tables
	selected, err := resume.Find(h.Machine, h.Terminal, given.StateRoot, request, c.Change.Typed.Absolute())
	done()
	if runs, ok := errors.AsType[resume.RunningError](err); ok && (!isClicked || runs.Page != "") {
		h.logProcess(slog.LevelWarn, "this node is already running in another process")
		if isClicked {
			h.OpenPage(runs.Page)
		}
		return nil
	} else if err != nil {
		return err
	}
	defer selected.Folder.Close()
	d := selected.Decide(c.Change, request)
	// After a start by double-click, name the node after the user only. The default name includes the kind of model, which
	// the user is about to change in the web UI.
	if isClicked && d.Record.Name == "" && h.Machine.Owner != "" {
		d.Record.Name = h.Machine.Owner
		d.Record.KeepsName = true
	}
	r := h.newRunner(selected.Folder, c.Change)
	r.owner = &console{runner: r, selected: selected}
	return r.run(ctx, d)
}

// showConsents tells the user whether teammates get rows or a copy of the model.
func (h *Host) showConsents(config node.Config) {
	h.showContest(config.HiddenTest, config.Here)
	couldLend := ml.IsBuiltIn(config.Model) && ml.PropertiesOf(config.Model).Lendable
	switch {
	case config.NotLent != nil:
		h.Terminal.Say("Note: %v", config.NotLent)
	case config.LentFile != nil:
		what := "model"
		if lentpredictions.Is(config.LentFile) {
			what = "predictions"
		}
		h.Terminal.Say("Note: your teammates get a copy of your %s. They may keep it, whatever you do later. %s", what, advice.StopLending)
		h.Terminal.Say("%s", config.LentFileDisclosure())
		firstTime(config.Folder, "lending-told") // whoever stops lending needs no hint to begin
	case couldLend && cluster.HasMembers(config.Folder) && firstTime(config.Folder, "lending-told"):
		h.Terminal.Show(note.Hint("while your node is offline, it votes only if you lend its model").WithFix(advice.Lend))
	}
	if config.SendsRows {
		h.Terminal.Say("Note: %s %s", config.SampleDisclosure(), advice.StopSending)
	}
}

// showMailedAndRare names the members from files, and the rare labels that teammates will see.
func (h *Host) showMailedAndRare(config node.Config) {
	var names []string
	for _, member := range config.Mailed {
		if !slices.Contains(names, member.Name) {
			names = append(names, member.Name)
		}
	}
	if names != nil {
		h.Terminal.Say("Members from files: %s.", phrase.Names(names))
	}
	if text := privacy.RareLabels(config.Table, config.MinRows); text != "" {
		h.Terminal.Notes([]string{text})
	}
}

// firstTime reports whether a one-time note is still due, and creates a marker file so that it is not shown again.
func firstTime(folder *state.Folder, file string) bool {
	shown := state.Exists(folder.Path(file))
	_ = folder.Write(file, nil) // ignore the error: at worst, the note is shown again
	return !shown
}
