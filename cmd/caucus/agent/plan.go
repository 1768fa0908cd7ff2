package agent

import (
	"cmp"
	"context"
	"slices"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/node"
	"caucus/node/addon/hiddentest"
	"caucus/node/note"
)

// A plan is a node that is ready to start: its model is trained.
type plan struct {
	resume.Decision
	config node.Config
	label  string // the column to predict, as its file spells it; may be empty

	notes    note.List // all that was shown while the plan was made, for the web UI
	warnings note.List // for a notebook; see draft.warnings

	loaded   loaded
	isReused bool // loaded comes from the plan before this one

	awaitsTeam bool // what the consents share is printed only after the join, which may end them
}

// loaded is the part of a plan that comes from files. It shares the model and the table with the plan's configuration.
type loaded struct {
	draft   draft
	digests loader.Digests
	notes   note.List // those of plan.notes that came from loading
}

// pageNotes returns the notes in the web UI's order: the hints come last.
func (p *plan) pageNotes() note.List {
	bySeverity := func(a, b note.Note) int { return cmp.Compare(a.Severity, b.Severity) }
	return slices.SortedStableFunc(slices.Values(p.notes), bySeverity)
}

// mayLapse reports whether the node follows links while it has a consent for the team that it is in.
func (p *plan) mayLapse() bool {
	audience := audienceOf(p.Record.Scopes())
	followsLinks := p.Change.FrontEnd != settings.API || p.Change.Typed.Has(settings.Join) // a running node keeps its links
	return followsLinks && len(p.config.Join) > 0 && len(audience.Lend)+len(audience.SendRows)+len(audience.HandOut) > 0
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
	config.AvoidsOldTeam = h.hasSettingsForNewTeam(d, config.Join)
	if !d.Settings.Has(settings.For) {
		config.For = cmp.Or(d.Last.Defaults.For, config.For)
	}
	return config, err
}

// newPlan returns an empty plan, and a builder whose notes go both to the terminal and into that plan.
func (h *runner) newPlan(d resume.Decision) (*plan, builder) {
	p := &plan{Decision: d}
	b := h.builder()
	b.Progress = h.beginStep
	b.Show = func(notes ...note.Note) {
		h.Terminal.Show(notes...)
		for _, n := range notes {
			n.Text = h.files.StripDir(n.Style.Clean(n.Text))
			p.notes = append(p.notes, n)
		}
	}
	b.Show.Logged()(note.Warnings(d.Notes...)...)
	return p, b
}

// makePlan loads or trains the model, and prepares the node's configuration. digests are those of its files.
func (h *runner) makePlan(ctx context.Context, d resume.Decision, digests loader.Digests) (*plan, error) {
	d = h.checkHandOutTask(d)
	p, b := h.newPlan(d)
	aboutSettings := len(p.notes)
	config, err := h.configOf(d)
	if err != nil {
		return nil, err
	}
	wanted := specOf(d)
	wanted.last = d.Last
	own, err := b.openDraft(ctx, config, wanted, h.parent)
	if err != nil {
		return nil, err
	}
	rest, notes := withoutOtherTasks(d, settings.TaskOf(own.Model.Card()))
	if d.Settings.HandOut && !rest.Settings.HandOut { // own still offers the table, so start again
		rest.Notes = append(rest.Notes, notes...)
		return h.makePlan(ctx, rest, digests)
	}
	p.loaded = loaded{draft: own, digests: digests, notes: p.notes[aboutSettings:]}
	return p, h.finishPlan(ctx, p, b, own, wanted)
}

// finishPlan derives what teammates get from a loaded model. p and b come from newPlan.
func (h *runner) finishPlan(ctx context.Context, p *plan, b builder, own draft, wanted spec) error {
	task := settings.TaskOf(own.Model.Card())
	d, lapsed := withoutOtherTasks(p.Decision, task)
	b.Show.Logged()(note.Warnings(lapsed...)...)
	p.Decision = d
	p.Record = d.Record.WithScopes(d.Record.Scopes().ForTask(task))
	wanted.Lend = d.Settings.Lend
	wanted.SendRows = d.Settings.SendRows
	wanted.agreedColumns = p.Record.Scopes()[settings.SendRows].Columns
	if len(d.Settings.Join) > 0 && settings.ReadBeforeJoin(h.folder).Task.Differs(task) { // the file was overwritten
		own.AvoidsOldTeam = true
	}
	if err := b.applyExportPolicy(ctx, &own, wanted); err != nil {
		return err
	}
	b.warn(&own, own.fewCentroidsNote(wanted.Groups)...)
	if test := own.HiddenTest.Test; test != nil {
		b.Show(note.Warnings(test.Notes...)...)
	}
	p.config = h.assemble(own, p.Settings)
	p.Record = p.Record.WithScopes(p.Record.Scopes().ForColumns(p.config.SentColumns()))
	digests := p.loaded.digests
	data := p.Settings.Only(settings.Data)
	p.config.FileDigest = digests[p.files()[0]]
	p.config.IsTableOutdated = func() bool { return digests.HasChanged(data) }
	p.config.HiddenTest.Gate = hiddentest.NewGate()
	if own.Table != nil {
		p.label = own.Table.AnswerName
	}
	p.warnings = own.warnings
	h.owner.complete(p, b.Show)
	return nil
}
