package agent

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/pflag"

	"caucus/internal/advice"
	"caucus/internal/agent/resume"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/internal/terminal/describe"
	"caucus/ml"
	"caucus/node"
	"caucus/node/addon/hiddentest"
	"caucus/node/addon/uploads"
	"caucus/node/api"
	"caucus/node/api/plain"
	"caucus/node/event"
	"caucus/node/model/upstream/curl"
	"caucus/node/server"
)

// A runner runs the node of "caucus serve", and starts it again whenever the web UI changes its settings. The port and
// the state directory stay open meanwhile. Only one goroutine starts nodes and prints.
type runner struct {
	*Host
	selected *resume.Selection
	port     *node.Port
	files    *uploads.Store

	plan    *plan // the plan of the running node
	node    *node.Node
	screen  *screen
	notices *event.Reader // from the start of the node, for its screen
	asked   string        // the hidden-test change that the web UI last asked the user to confirm (a hiddentest.Question.Code)

	changing sync.Mutex
	changes  chan change
	shown    atomic.Pointer[api.Setup]
	progress atomic.Pointer[api.Progress]
}

// A plan is a node that is ready to start: its model is trained.
type plan struct {
	config node.Config
	model  settings.Model
	flags  *pflag.FlagSet
	next   settings.Next     // the settings to save for the next start
	typed  settings.Settings // the settings that the user changed in the web UI
	label  string            // the column to predict, as its file spells it; may be empty
	notes  []string          // the messages printed while the plan was made
	advice []advice.Advice   // the advice in notes

	notLent error // see draft.notLent
}

func (p *plan) hasFlowers() bool {
	return p.next.Effective.HasFlowers() && p.config.HiddenTest.Taken == nil
}

// files returns the paths of --data and --test, and then those of --with.
func (p *plan) files() []string {
	mailed, _ := p.mailed()
	return append([]string{p.next.Effective["data"], p.next.Effective["test"]}, mailed...)
}

// makePlan loads or trains the model, and prepares the node's configuration. The given argument has only the settings that
// the user passed this time, without those saved from the last run.
func (h *runner) makePlan(ctx context.Context, s *Command, flags *pflag.FlagSet, next settings.Next, given settings.Settings, notes []string) (*plan, error) {
	p := &plan{flags: flags, next: next, notes: []string{}}
	recording := *h.Host // a copy of the Host that also records its messages for the web UI
	recording.Terminal = h.Terminal.With(terminal.Listener{
		Progress: h.setProgress,
		Printed:  func(text string) { p.notes = append(p.notes, h.files.StripDir(strings.TrimPrefix(text, "Note: "))) },
		Advised:  func(contained []advice.Advice) { p.advice = append(p.advice, contained...) },
	})
	recording.Terminal.Notes(notes)
	config, err := h.configure(&s.node)
	if err != nil {
		return nil, err
	}
	config.Folder, s.model.TeamAs = h.selected.Folder, h.selected.Last.As
	if next.KeepsName {
		config.DisplayName = next.Name
	}
	s.model.HandOutTyped, s.model.DefaultKind = given["hand-out"] != "", next.Effective["model"] == ""
	s.model.HereUnsaved = given["here"] == "false"
	resume.KeepOldDefault(&config, flags)
	own, err := recording.openDraft(ctx, config, s.model, fromParent{})
	if err != nil {
		return nil, err
	}
	p.config, p.model = h.assemble(own, s.model), s.model
	p.config.HiddenTest.Gate = hiddentest.NewGate()
	if own.Table != nil {
		p.label = own.Table.AnswerName
	}
	p.notLent = own.notLent
	p.next.Name = p.config.ShownName()
	p.config.DisplayName = p.next.Name // pin the name, so that rolling back to this plan also undoes a rename
	p.config.RestartCommand = h.selected.Again(p.next.Name)
	recording.showWhatLeaves(p.config, own.notLent)
	return p, nil
}

// run runs a node until ctx ends.
func (h *runner) run(ctx context.Context, first *plan) (err error) {
	if h.port, err = node.OpenPort(first.config); err != nil {
		return err
	}
	defer func() {
		first.config.HiddenTest.Gate.Decide(false)
		h.logProcess(slog.LevelInfo, "draining requests", "timeout", h.service.DrainTimeout.String())
		if h.port.Close(); h.node != nil {
			h.node.Close()
		}
	}()
	h.progress.Store(nil)
	h.files.Use(first.files()...)
	h.setPlan(first)
	if err := h.start(ctx, first); err != nil {
		return err
	}
	if _, err := awaitJoin(ctx, h.node); err != nil || ctx.Err() != nil {
		return err
	}
	resume.AddNames(first.next.Settings, first.config, h.node.Card())
	saveSettings := func() error {
		h.selected.Save(first.next, h.node.Card(), len(first.config.Join) > 0)
		return nil
	}
	if err := commitContest(first.config, saveSettings); err != nil {
		return err
	}
	h.announce()
	if h.OpenPage != nil {
		h.OpenPage(h.node.PageLink())
	}
	return h.watch(ctx)
}

// start starts a node at the port. After an error, h.node is nil.
func (h *runner) start(ctx context.Context, p *plan) (err error) {
	config := p.config
	config.Port, config.Uploads, config.Setup = h.port, h.files, h.setup(ctx)
	if os.Getpid() == 1 || config.Token != nil {
		config.Setup = server.Setup{Fixed: "This node runs in a container or uses a token file. Change its settings where it is started, such as in compose.yaml."}
	}
	h.notices = h.events.Notices()
	if h.node, err = node.Start(ctx, config); err != nil {
		return err
	}
	if h.OwnsProcess {
		debug.FreeOSMemory() // the node may now idle for hours, so release the memory used for training
	}
	for _, link := range config.Join {
		h.Terminal.Say("Joining %s ...", link.URL)
	}
	return nil
}

// announce prints the running node's name and model, and sets up h.screen for it.
func (h *runner) announce() {
	n, card, config := h.node, h.node.Card(), h.plan.config
	if app := h.plan.model.Upstream; app != "" && h.plan.model.File+h.plan.model.LLM == "" {
		card.Kind += " at " + curl.Identity(app)
	}
	h.Terminal.Printf("%s runs until you press Ctrl-C.\n", terminal.Clean(n.Name()))
	h.Terminal.Println(strings.Join(describe.About(card, config.Model, h.plan.leftOut()), "\n"))
	if server, ok := config.Model.(ml.Detector); ok && server.Reads() != "" {
		h.Terminal.Printf("It reads %s.\n", plain.Line(server.Reads()))
	}
	if config.HiddenTest.Test != nil && !config.Here && h.shown.Load().Unnamed {
		h.Terminal.Say("Note: the leaderboard lists you as %s. You can set your name in the web UI", n.Name())
	}
	if rows := n.WithheldLabels(); rows > 0 {
		note := describe.Withheld(rows, terminal.Program(), n.URL())
		h.Terminal.Say("Note: %s", note)
		h.events.Publish(api.Event{Kind: api.EventNote, Detail: note})
	}
	h.publishPlan()
	s := &screen{Host: h.Host, Node: n, restartCommand: config.RestartCommand, links: config.Join, before: h.selected.Last, noData: h.plan.hasFlowers()}
	s.events = h.notices
	s.hasOwnTable = !config.HiddenTest.Takes && *h.shown.Load().Settings.Model != ""
	if !s.noData && config.Groups != nil && config.HiddenTest.Offered == nil && config.HiddenTest.Taken == nil && firstTime(config.Folder, "groups-told") {
		s.privacyNote = fmt.Sprintf("teammates get centroids of your table, each the mean of %d or more rows (--groups 0 sends none)", slices.Min(config.Groups.Rows))
	}
	h.screen = s.begin()
}

// publishPlan publishes the warnings that the console has printed while the running plan was made.
func (h *runner) publishPlan() {
	if h.plan.notLent != nil {
		h.events.Publish(api.Event{Kind: api.EventNotLent, Detail: h.plan.notLent.Error()})
	}
	if table := h.plan.config.Table; table != nil && len(table.Notes) > 0 && h.service.LogFormat != "" {
		const text = "the table has notes; start without --log-format to read them" // they can quote its cells
		h.events.Publish(api.Event{Kind: api.EventNote, Detail: text, Count: len(table.Notes)})
	}
}

// isDefaultName reports whether name is one that Caucus makes up from the user's login, such as ana or ana-knn.
func (h *Host) isDefaultName(name string) bool {
	return strings.HasPrefix(name+"-", cmp.Or(h.Machine.Owner, "node")+"-")
}
