package agent

import (
	"context"
	"strings"

	"caucus/internal/advice"
	"caucus/internal/agent/resume"
	"caucus/internal/settings"
	"caucus/internal/terminal"
	"caucus/node"
	"caucus/node/addon/hiddentest"
	"caucus/node/api"
)

// A plan is a node that is ready to start: its model is trained.
type plan struct {
	resume.Decision
	config node.Config
	label  string // the column to predict, as its file spells it; may be empty

	printed  []string        // the messages printed while the plan was made
	advice   []advice.Advice // the advice in them
	warnings []string        // see draft.notes
}

func (p *plan) hasFlowers() bool { return p.Settings.HasFlowers() && p.config.HiddenTest.Taken == nil }

// files returns the paths of --data and --test, and then those of --with.
func (p *plan) files() []string {
	s := p.Settings.Absolute()
	return append([]string{s.Data, s.Test}, s.With...)
}

// configOf returns the configuration of this runner's node, without its model.
func (h *runner) configOf(d resume.Decision) (node.Config, error) {
	config, err := h.configure(d.Settings)
	config.Folder = h.folder
	config.Log = h.Log
	config.Events = h.events
	config.DrainTimeout = h.service.DrainTimeout
	config.AvoidsOldTeam = h.hasSettingsForNewTeam(d)
	if h.folder.IsOld() && !d.Settings.Has(settings.For) { // releases before 0.3.0 gave their own vote no extra weight
		config.For = api.ForAnyone
	}
	return config, err
}

// makePlan loads or trains the model, and prepares the node's configuration.
func (h *runner) makePlan(ctx context.Context, d resume.Decision) (*plan, error) {
	p := &plan{Decision: d, printed: []string{}}
	recording := *h.Host // a copy of the Host that also records its messages for the web UI
	recording.Terminal = h.Terminal.With(terminal.Listener{
		Progress: h.setProgress,
		Printed:  func(text string) { p.printed = append(p.printed, h.files.StripDir(strings.TrimPrefix(text, "Note: "))) },
		Advised:  func(contained []advice.Advice) { p.advice = append(p.advice, contained...) },
	})
	recording.Terminal.Notes(d.Notes)
	config, err := h.configOf(d)
	if err != nil {
		return nil, err
	}
	wanted := specOf(d)
	wanted.last = d.Last
	own, err := recording.openDraft(ctx, config, wanted, h.parent)
	if err != nil {
		return nil, err
	}
	p.config = h.assemble(own, d.Settings)
	p.config.HiddenTest.Gate = hiddentest.NewGate()
	if own.Table != nil {
		p.label = own.Table.AnswerName
	}
	p.warnings = own.notes
	h.owner.complete(p, &recording)
	return p, nil
}

// onlyReweights reports whether a change leaves the model, and all that teammates get, as they are.
func onlyReweights(c settings.Change) bool {
	others := c.Typed.Without(settings.KeysWith(settings.Weighting)...)
	return c.FrontEnd == settings.API && !c.Typed.IsEmpty() && others.IsEmpty()
}

// reweightedPlan returns the running plan with another weighting. It reads no table, and trains nothing.
func (h *runner) reweightedPlan(d resume.Decision) (*plan, error) {
	config, err := h.configOf(d)
	p := *h.plan
	p.Decision = d
	p.config.Admin = false
	p.config.For = config.For
	p.config.LabelsFrom = config.LabelsFrom
	p.config.Trust = config.Trust
	p.config.Weights = config.Weights
	return &p, err
}
