package agent

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"

	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/internal/plain"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/model/upstream/curl"
	"caucus/node/note"
)

// A console is the owner of a node that a command or a double click has started.
type console struct {
	*runner
	selected *resume.Selection
	screen   *screen
	name     string   // of the running node, as printed
	about    []string // the lines that describe its model
}

func (h *console) admit(settings.Change) error { return nil }

func (h *console) complete(p *plan, show note.Sink) {
	if p.Record.KeepsName {
		p.config.DisplayName = p.Record.Name
	}
	p.Record.Name = p.config.ShownName()
	p.config.DisplayName = p.Record.Name // pin the name, so that rolling back to this plan also undoes a rename
	p.config.RestartCommand = h.selected.RestartCommand(p.Record.Name)
	h.selected.WarnOfUndropped(show, p.Decision, p.config.Model.Card())
	p.awaitsTeam = p.mayLapse()
	if !p.awaitsTeam {
		showConsents(show, p.config)
	}
	showMailedAndRare(show, p.config)
}

func (h *console) record(p *plan, card ml.Card) settings.Record {
	return resume.WithModel(p.Record, p.config, card)
}

func (h *console) save(p *plan) { h.selected.Save(p.Record, len(p.config.Join) > 0) }

func (h *console) await(ctx context.Context) (*change, error) {
	h.screen.Node = h.node
	return h.screen.watch(ctx, h.changes)
}

// announce prints the running node's name and model, and sets up h.screen for it. After a change, it prints each
// only if it is new.
func (h *console) announce(context.Context) error {
	n, config := h.node, h.plan.config
	if h.plan.awaitsTeam {
		h.plan.awaitsTeam = false
		showConsents(h.Terminal.Show, config)
	}
	if h.name != n.Name() {
		h.name = n.Name()
		h.Terminal.Println(terminal.Clean(h.name) + " runs until you press Ctrl-C.")
	}
	if about := h.describeModel(); !slices.Equal(about, h.about) {
		h.about = about
		h.Terminal.Println(strings.Join(about, "\n"))
	}
	if config.HiddenTest.Test != nil && !config.Here && h.shown.Load().Unnamed {
		h.Terminal.Hint("the leaderboard lists you as "+n.Name(), "You can set your name in the web UI")
	}
	if rows := n.WithheldLabels(); rows > 0 {
		text := describe.Withheld(rows, terminal.Program(), n.URL())
		h.Terminal.Show(note.Warning("%s", text))
		h.events.Publish(api.Event{Kind: api.EventNote, Detail: text})
	}
	h.publishPlan()
	isFirst := h.screen == nil
	if isFirst {
		h.screen = &screen{Host: h.Host}
	}
	s := h.screen
	s.follow(n, h.notices)
	s.status = "" // confirm that the node is in its team
	s.restartCommand = config.RestartCommand
	s.links = config.Join
	s.before = h.plan.Last
	s.noData = h.plan.hasFlowers()
	s.hasOwnTable = !config.HiddenTest.Takes && *h.shown.Load().Settings.Model != ""
	s.begin()
	if isFirst && h.OpenPage != nil {
		h.OpenPage(n.WebUILink())
	}
	return nil
}

func (h *console) describeModel() []string {
	card, model := h.node.Card(), h.plan.config.Model
	if app := h.plan.Settings.Upstream; app != "" && h.plan.Settings.ModelFile+h.plan.Settings.LLM == "" {
		card.Kind += " at " + curl.Display(app)
	}
	lines := describe.About(card, model, h.plan.leftOut())
	if server, ok := model.(ml.Detector); ok && server.Reads() != "" {
		lines = append(lines, "It reads "+plain.Line(server.Reads())+".")
	}
	return lines
}

// publishPlan publishes the warnings that the console has printed while the running plan was made.
func (h *console) publishPlan() {
	if h.plan.config.NotLent != nil {
		h.events.Publish(api.Event{Kind: api.EventNotLent, Detail: h.plan.config.NotLent.Error()})
	}
	if table := h.plan.config.Table; table != nil && len(table.Notes) > 0 && h.service.LogFormat != "" {
		const text = `the table has notes; "caucus train" prints them` // they can quote its cells
		h.logProcess(slog.LevelWarn, text, "count", len(table.Notes),
			"target", table.Target, "rows", table.Len(), "features", len(table.Columns), "event", api.EventNote)
	}
}

// isDefaultName reports whether name is one that Caucus makes up from the user's login, such as ana or ana-knn.
func (h *Host) isDefaultName(name string) bool {
	return strings.HasPrefix(name+"-", cmp.Or(h.Machine.Owner, "node")+"-")
}
