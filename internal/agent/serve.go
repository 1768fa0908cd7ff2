package agent

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/spf13/pflag"

	"caucus/cluster"
	"caucus/cluster/session"
	"caucus/cluster/state"
	"caucus/internal/advice"
	"caucus/internal/agent/loader"
	"caucus/internal/agent/resume"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/ml"
	"caucus/node"
	"caucus/node/addon/uploads"
	"caucus/node/model/answers"
	"caucus/node/privacy"
	"caucus/node/question"
)

// A Command has the settings of "caucus serve".
type Command struct {
	model settings.Model
	node  settings.Node
	which string // the value of --node: which of the user's nodes to start
	child bool
	sends parentSends

	unnamed bool // the parent process generated --name; the user did not choose it
}

// SettingFlags declares the settings of a node and of its model.
func (s *Command) SettingFlags(flags *pflag.FlagSet) { settings.Flags(flags, &s.model, &s.node) }

// Flags declares all flags of "caucus serve".
func (s *Command) Flags(flags *pflag.FlagSet) {
	s.SettingFlags(flags)
	flags.StringVar(&s.which, "node", "", "Restart your saved node `NAME`; never create a new one")
	flags.BoolVar(&s.child, "child", false, "for programs: print where the node is as JSON, and stop when standard input ends")
	flags.BoolVar(&s.sends.rows, "child-rows", false, "with --child: the first line of standard input has the rows that the model was trained on")
	flags.BoolVar(&s.sends.answers, "child-answers", false, "with --child-rows: the next line has the target of each row")
	flags.BoolVar(&s.sends.ids, "child-ids", false, "with --child-rows and --id: the next line has the id of each row; lent rows end with theirs")
	flags.BoolVar(&s.sends.persons, "child-persons", false, "with --child-rows: the next line has a number for the person of each row")
	flags.BoolVar(&s.sends.file, "child-copy", false, "with --child-rows: the next line has a model file that predicts like the model, to lend it")
	flags.IntVar(&s.sends.lentRows, "child-lent-rows", 0, "with --child-rows: the next lines have this many rows, to lend their predictions; an empty list ends them")
	flags.BoolVar(&s.sends.heldOut, "child-held-out", false, "with --child-answers: a later line has the model's out-of-fold predictions")
	flags.BoolVar(&s.unnamed, "child-unnamed", false, "with --child: nobody chose --name, so a new node shows its owner, too")
	for _, flag := range []string{"child", "child-unnamed", "child-rows", "child-answers", "child-ids", "child-persons", "child-copy", "child-lent-rows", "child-held-out"} {
		_ = flags.MarkHidden(flag) // cannot fail: the flag is declared above
	}
}

// Serve runs the node that a command line asks for, until ctx ends. flags were declared by s.Flags, and are parsed.
func (h *Host) Serve(ctx context.Context, s *Command, flags *pflag.FlagSet) error {
	typed := settings.Typed(flags)
	request := settings.Request{Node: s.which, Bare: h.isBare(flags) || h.OpenPage != nil, OnlyPrivacy: settings.OnlyPrivacy(flags), TaskOf: resume.TaskReader(h.Terminal, loader.LoadModel)}
	request.Dropped = h.OpenPage != nil && flags.Changed("data")
	var usage error
	if request.Node != "" && flags.Changed("name") {
		usage = errors.New("--node starts an existing node under its own name, so it cannot be combined with --name")
	}
	usage = cmp.Or(usage, settings.Load(flags))
	if s.child { // the parent process reads this one's output
		s.node.Service.LogFormat, s.node.Service.LogLevel = "", ""
	}
	h, err := h.asService(s.node.Service)
	if err != nil {
		return err
	}
	h.metricsToken, err = s.node.Service.MetricsToken()
	if usage = cmp.Or(usage, err); usage != nil {
		return h.logEnd(terminal.WithCode(terminal.ExitUsage, usage))
	}
	ctx, h.stop = context.WithCancel(ctx)
	defer h.stop()
	return h.logEnd(h.serve(ctx, s, flags, request, typed))
}

// serve chooses the node to start, and runs it. typed has the settings of the command line alone.
func (h *Host) serve(ctx context.Context, s *Command, flags *pflag.FlagSet, request settings.Request, typed settings.Settings) error {
	config, err := h.configure(&s.node)
	if err != nil {
		return err
	}
	root, err := h.Machine.Folder("nodes")
	if err != nil {
		return err
	}
	config.StateRoot = cmp.Or(config.StateRoot, root)
	if s.child && (s.model.HandOut || s.model.Test != "") {
		return terminal.UsageError("a notebook cannot hand out a table. Start a node for that in a terminal: caucus serve FILE --hand-out")
	} else if s.child {
		leftBehind, err := h.openChildFolder(&config, s.unnamed)
		if err != nil {
			return err
		}
		resume.KeepOldDefault(&config, flags)
		return h.serveChild(ctx, config, s.model, s.sends, leftBehind)
	}
	request.Given, request.Links = settings.Given(flags), config.Join
	done := h.Loader().LowerGCTarget() // save memory, since resume.Find may read large tables
	p, err := resume.Find(h.Machine, h.Terminal, config.StateRoot, request, typed)
	done()
	if runs, ok := errors.AsType[resume.RunningError](err); ok && (h.OpenPage == nil || runs.Page != "") {
		h.logProcess(slog.LevelWarn, "this node is already running in another process")
		if h.OpenPage != nil {
			h.OpenPage(runs.Page)
		}
		return nil
	} else if err != nil {
		return err
	}
	defer p.Folder.Close()
	next, notes := p.Repeat(flags, typed, request)
	if err := h.checkLinks(ctx, s, p.Folder); err != nil { // must follow Repeat, which may restore a saved --nearby=false
		return err
	}
	r := &runner{Host: h, selected: p, files: uploads.Open(h.Machine, p.Folder), changes: make(chan change)}
	// After a start by double-click, name the node after the user only. The default name includes the kind of model, which
	// the user is about to change in the web UI.
	if h.OpenPage != nil && next.Name == "" && h.Machine.Owner != "" {
		next.Name, next.KeepsName = h.Machine.Owner, true
	}
	first, err := r.makePlan(ctx, s, flags, next, request.Given, notes)
	if err != nil {
		return err
	}
	return r.run(ctx, first)
}

// checkLinks rejects a join link with a wrong token before the node starts. Otherwise the node would reconnect to its
// current teammates, and show them settings that are meant for the new team.
func (h *Host) checkLinks(ctx context.Context, s *Command, folder *state.Folder) error {
	config, err := h.configure(&s.node)
	if err != nil || !cluster.HasMembers(folder) {
		return err
	}
	config.Folder = folder
	if err := node.CheckLinks(ctx, config); errors.Is(err, session.ErrToken) {
		return terminal.WithCode(terminal.ExitNotJoined, err)
	}
	return nil
}

// isBare reports whether the user typed a plain "caucus serve" in a terminal. It still counts as plain with --name, --nearby,
// or a flag that applies to one start only, such as --yes.
func (h *Host) isBare(flags *pflag.FlagSet) bool {
	bare := h.Terminal.Interactive
	flags.Visit(func(f *pflag.Flag) {
		bare = bare && (f.Name == "name" || f.Name == "nearby" || settings.IsForOneStart(f.Name))
	})
	return bare
}

// showWhatLeaves tells the user whether teammates get a copy of the model, and warns about rare labels that they will see.
func (h *Host) showWhatLeaves(config node.Config, notLent error) {
	couldLend := ml.IsBuiltIn(config.Model) && ml.PropertiesOf(config.Model).Lendable
	switch {
	case notLent != nil:
		h.Terminal.Say("Note: %v", notLent)
	case config.LentCopy != nil:
		what := "model"
		if answers.Is(config.LentCopy) {
			what = "predictions"
		}
		h.Terminal.Say("Note: your teammates get a copy of your %s. They may keep it, whatever you do later. %s", what, advice.StopLending)
		h.Terminal.Say("%s", config.InCopy())
	case couldLend && cluster.HasMembers(config.Folder) && firstTime(config.Folder, "lending-told"):
		h.Terminal.Say("Note: while your node is offline, it votes only if you lend its model. %s", advice.Lend)
	}
	var names []string
	for _, member := range config.Mailed {
		if !slices.Contains(names, member.Name) {
			names = append(names, member.Name)
		}
	}
	if names != nil {
		h.Terminal.Say("Members from files: %s.", question.ListNames(names))
	}
	if note := privacy.RareLabels(config.Table, config.MinRows); note != "" {
		h.Terminal.Say("Note: %s", note)
	}
}

// firstTime reports whether a one-time note is still due, and creates a marker file so that it is not shown again.
func firstTime(folder *state.Folder, file string) bool {
	shown := state.Exists(folder.Path(file))
	_ = folder.Write(file, nil) // ignore the error: at worst, the note is shown again
	return !shown
}

// configure returns the node's configuration, and gives any error its exit code.
func (h *Host) configure(wanted *settings.Node) (node.Config, error) {
	config, err := wanted.Config(h.Machine)
	if _, ok := errors.AsType[settings.LinkError](err); ok {
		return config, terminal.WithCode(terminal.ExitNotJoined, err)
	}
	if err != nil {
		return config, terminal.WithCode(terminal.ExitUsage, err)
	}
	return config, nil
}
