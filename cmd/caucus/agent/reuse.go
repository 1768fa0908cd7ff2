package agent

import (
	"context"
	"slices"

	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/node"
)

// Some changes need no file, and keep the running model. So they bring no new data, and work even if the table is gone.

// onlyReweights reports whether a change leaves the model, and all that teammates get, as they are.
func onlyReweights(c settings.Change) bool {
	others := c.Typed.Without(settings.KeysWith(settings.Weighting)...)
	return !c.Typed.IsEmpty() && others.IsEmpty()
}

// suffices reports whether the running plan has all the data that a change needs.
func (p *plan) suffices(d resume.Decision) bool {
	others := d.Change.Typed.Without(settings.KeysWith(settings.Weighting)...)
	others = others.Without(settings.Here, settings.MembersOnly, settings.Groups, settings.Name)
	for _, k := range []settings.Key{settings.Lend, settings.SendRows} {
		if !others.IsOn(k) { // to turn one on, the files must still be what the node has read
			others = others.Without(k)
		}
	}
	// Before teammates get rows, these must still be in their file. A test's are also checked against earlier tests.
	hasRowsToSend := d.Settings.Test != "" || d.Settings.SendRows
	beginsToSend := hasRowsToSend && p.Settings.Here && !d.Settings.Here
	return !d.Change.Typed.IsEmpty() && others.IsEmpty() && !beginsToSend
}

// reweighted returns a running configuration with the weighting of another.
func reweighted(c, other node.Config) node.Config {
	c.Admin = false // it has founded its team already
	c.For = other.For
	c.LabelsFrom = other.LabelsFrom
	c.Trust = other.Trust
	c.Weights = other.Weights
	return c
}

// reusePlan makes a plan from the model and the table of the running one.
func (h *runner) reusePlan(ctx context.Context, d resume.Decision) (*plan, error) {
	config, err := h.configOf(d)
	if err != nil {
		return nil, err
	}
	if onlyReweights(d.Change) {
		p := *h.plan
		p.Decision = d
		p.config = reweighted(p.config, config)
		p.isReused = true
		return &p, nil
	}
	p, b := h.newPlan(d)
	p.isReused = true
	p.loaded = h.plan.loaded
	p.notes = append(p.notes, p.loaded.notes...)

	own := p.loaded.draft
	own.Config = reweighted(own.Config, config)
	own.Switches = config.Switches
	own.AvoidsOldTeam = config.AvoidsOldTeam
	own.HiddenTest.Edits = ""
	own.warnings = slices.Clone(own.warnings)
	wanted := specOf(d)
	wanted.last = d.Last
	wanted.running = h.plan
	if own.Here && wanted.HandOut {
		return nil, errHandOutHere
	}
	if err := checkTestSize(own.HiddenTest.Test, wanted.Groups); err != nil {
		return nil, err
	}
	return p, h.finishPlan(ctx, p, b, own, wanted)
}
