package agent

import (
	"context"
	"log/slog"
	"os"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"caucus/cluster"
	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/ml"
	"caucus/node"
	"caucus/node/addon/uploads"
	"caucus/node/api"
	"caucus/node/event"
	"caucus/node/note"
	"caucus/node/port"
	"caucus/node/scoring/sample"
	"caucus/node/server"
)

// A runner runs one node, and starts it again whenever its settings change. The port and the state directory stay open
// meanwhile. Only one goroutine starts nodes and prints.
type runner struct {
	*Host
	owner   owner
	command settings.Change // what started the process
	parent  fromParent      // empty unless the owner is a notebook
	folder  *state.Folder
	port    *port.Port
	files   *uploads.Store

	plan    *plan // the plan of the running node
	node    *node.Node
	notices *event.Reader  // from the start of the node, for its screen
	asked   string         // the hidden-test change that the web UI last asked the user to confirm (a split.ConfirmationError.Code)
	offered *sample.Budget // the budget that the user was last asked to renew

	changing sync.Mutex
	changes  chan change
	shown    atomic.Pointer[api.Setup]
	progress atomic.Pointer[api.Progress]
}

// An owner is the front end that has started a node: a console or a notebook. The methods are in the order of their calls.
type owner interface {
	admit(settings.Change) error            // checks a change of the running node
	complete(*plan, note.Sink)              // names the node, and says what will leave it
	record(*plan, ml.Card) settings.Record  // returns what to save
	save(*plan)                             // saves the first plan, and only reports a failure
	announce(context.Context) error         // tells of a node that has started
	await(context.Context) (*change, error) // returns nil when the context ends
}

func (h *Host) newRunner(folder *state.Folder, command settings.Change) *runner {
	return &runner{Host: h, command: command, folder: folder, files: uploads.Open(h.Machine, folder), changes: make(chan change)}
}

// run runs a node until ctx ends.
func (h *runner) run(ctx context.Context, d resume.Decision) error {
	defer h.close()
	undoRestrictions := d.Record.SaveRestrictions(h.folder)
	undoJoin := h.saveJoin(d.Record)
	err := h.startFirst(ctx, d)
	if ctx.Err() != nil { // after an interruption, the restrictions stay, and a join stays pending
		return err
	} else if err != nil {
		undoRestrictions()
		undoJoin()
		return err
	}
	if err := h.reviewConsents(ctx); err != nil {
		return err
	}
	if err := h.owner.announce(ctx); err != nil {
		return err
	}
	if h.OwnsProcess && !h.isChild {
		if err := notifyReady(); err != nil {
			h.Terminal.Show(note.Notice("telling systemd that the node runs failed: %v", err).Logged())
		}
	}
	return h.watch(ctx)
}

// startFirst starts the node, waits for its first attempt to join, and saves its settings.
func (h *runner) startFirst(ctx context.Context, d resume.Decision) error {
	config, err := h.configOf(d)
	if mayAwaitTeam := len(config.Join) > 0 || len(d.Last.Teammates) > 0; err == nil && mayAwaitTeam {
		h.port, err = node.OpenPort(config) // /healthz answers meanwhile
	}
	if err != nil {
		return err
	}
	first, err := h.makePlan(ctx, d, loader.DigestsOf(d.Settings))
	if err == nil && h.port == nil {
		h.port, err = node.OpenPort(config)
	}
	if err != nil {
		return err
	}
	defer first.config.HiddenTest.Gate.Decide(false)
	h.progress.Store(nil)
	h.files.Use(first.files()...)
	h.setPlan(first)
	if err := h.start(ctx, first); err != nil {
		return err
	}
	refusal := awaitJoin(ctx, h.node, silenceTimeout-first.loaded.draft.unanswered)
	isGiven := d.Change.Given().Has(settings.Join) // a saved link must not keep the node, and its web UI, from starting
	if ctx.Err() != nil || refusal != nil && isGiven {
		return refusal
	}
	first.Record = h.owner.record(first, h.node.Card())
	if !h.node.IsJoining() {
		first.Record.Joining = nil
	}
	return h.commit(first, func() error {
		h.owner.save(first)
		return nil
	})
}

// commit saves the competition's state and the node's settings atomically. Until that succeeds, members get no training
// table, test rows or model copy from this node.
func (h *runner) commit(p *plan, saveSettings func() error) (err error) {
	test := p.config.HiddenTest
	// A notebook's model concerns an earlier competition only if a copy of it could reveal hidden rows.
	isAside := h.isChild && p.config.LentFile == nil
	if test.State.IsEmpty() || isAside || p.isReused {
		err = saveSettings()
	} else {
		err = test.State.Commit(h.folder, settings.Written(h.folder), saveSettings)
	}
	test.Gate.Decide(err == nil)
	return err
}

// start starts a node at the port. After an error, h.node is nil.
func (h *runner) start(ctx context.Context, p *plan) (err error) {
	config := p.config
	config.Port = h.port
	config.Uploads = h.files
	if scopes := p.Record.Scopes(); len(scopes) > 0 {
		config.Audience = audienceOf(scopes)
		config.OnTeamChange = h.askForReview
	}
	config.Setup = h.setup(ctx, config.Setup.Fixed)
	if os.Getpid() == 1 || config.Token != nil {
		config.Setup = server.Setup{Fixed: "This node runs in a container or uses a token file. Change its settings where it is started, such as in compose.yaml."}
	}
	file := p.Stored.File()
	config.Setup.OnLeave = func() string { return h.onLeave(file) }
	if h.service.LogFormat != "" {
		config.RestartCommand = serviceAdvice
	}
	if h.parent.heldOut != nil {
		config.HeldOut = h.parent.heldOut()
	}
	suggestsHere := config.Here || h.isChild || p.Change.Given().Has(settings.Here)
	if err := migrate.Labels(h.folder, migrate.Start{FormerNames: config.FormerNames(), SuggestsHere: suggestsHere}); err != nil {
		h.node = nil
		return err
	}
	h.notices = h.events.Notices()
	if h.node, err = node.Start(ctx, config); err != nil {
		return err
	}
	if h.OwnsProcess {
		debug.FreeOSMemory() // the node may now idle for hours, so release the memory used for training
	}
	for _, link := range config.Join {
		if !cluster.IsOutdated(h.folder, link) {
			h.Terminal.Say("Joining %s ...", link.URL)
		}
	}
	return nil
}

func (h *runner) close() {
	if h.port != nil {
		h.logProcess(slog.LevelInfo, "draining requests", "timeout", h.service.DrainTimeout.String())
		h.port.Close()
	}
	if h.node != nil {
		h.node.Close()
	}
}
