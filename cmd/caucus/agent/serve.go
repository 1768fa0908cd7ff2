package agent

import (
	"cmp"
	"context"
	"errors"
	"log/slog"

	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node"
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
	if err == nil {
		err = migrate.Root(config.StateRoot).CheckReadable()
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
		TaskOf:      resume.TaskReader(h.Loader()),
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
	c.Change = h.withoutLeftTeam(selected.Folder, c.Change)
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
