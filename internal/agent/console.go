package agent

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"caucus/internal/agent/resume"
	"caucus/internal/plain"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/internal/terminal/describe"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/model/upstream/curl"
)

// A console is the owner of a node that a command or a double click has started.
type console struct {
	*runner
	selected *resume.Selection
	screen   *screen
}

func (h *console) admit(settings.Change) error { return nil }

func (h *console) complete(p *plan, out *Host) {
	if p.Record.KeepsName {
		p.config.DisplayName = p.Record.Name
	}
	p.Record.Name = p.config.ShownName()
	p.config.DisplayName = p.Record.Name // pin the name, so that rolling back to this plan also undoes a rename
	p.config.RestartCommand = h.selected.RestartCommand(p.Record.Name)
	h.selected.WarnOfUndropped(out.Terminal, p.Decision, p.config.Model.Card())
	out.showWhatLeaves(p.config)
}

func (h *console) record(p *plan, card ml.Card) settings.Record {
	return resume.WithModel(p.Record, p.config, card)
}

func (h *console) save(p *plan) { h.selected.Save(p.Record, len(p.config.Join) > 0) }

func (h *console) await(ctx context.Context) (*change, error) {
	h.screen.Node = h.node
	return h.screen.watch(ctx, h.changes)
}

// announce prints the running node's name and model, and sets up h.screen for it.
func (h *console) announce(context.Context) error {
	n, card, config := h.node, h.node.Card(), h.plan.config
	if app := h.plan.Settings.Upstream; app != "" && h.plan.Settings.ModelFile+h.plan.Settings.LLM == "" {
		card.Kind += " at " + curl.Display(app)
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
	s := &screen{Host: h.Host, Node: n, restartCommand: config.RestartCommand, links: config.Join, before: h.plan.Last, noData: h.plan.hasFlowers()}
	s.events = h.notices
	s.hasOwnTable = !config.HiddenTest.Takes && *h.shown.Load().Settings.Model != ""
	if !s.noData && config.Groups != nil && config.HiddenTest.Offered == nil && config.HiddenTest.Taken == nil && firstTime(config.Folder, "groups-told") {
		s.privacyNote = fmt.Sprintf("teammates get centroids of your table, each the mean of %d or more rows (--groups 0 sends none)", slices.Min(config.Groups.Rows))
	}
	isFirst := h.screen == nil
	h.screen = s.begin()
	if isFirst && h.OpenPage != nil {
		h.OpenPage(n.WebUILink())
	}
	return nil
}

// publishPlan publishes the warnings that the console has printed while the running plan was made.
func (h *console) publishPlan() {
	if h.plan.config.NotLent != nil {
		h.events.Publish(api.Event{Kind: api.EventNotLent, Detail: h.plan.config.NotLent.Error()})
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
