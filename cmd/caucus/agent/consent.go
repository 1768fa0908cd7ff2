package agent

import (
	"context"
	"reflect"

	"caucus/cluster/membership"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/ml"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/note"
	"caucus/node/privacy"
)

// A consent is for one task and one team; see settings.Scope. The task is known before the node starts. The team may
// change at any time, so the node checks each message against its audience, and the runner then turns the setting off.

// lapseForTask returns the change that turns off the consents that were given for another task, and its notes.
func lapseForTask(scopes settings.Scopes, now settings.Settings, task settings.Task) (settings.Settings, []string) {
	fits := func(s settings.Scope) bool { return !s.Task.Differs(task) }
	return scopes.Lapse(now, "target or table", fits)
}

// withoutOtherTasks applies lapseForTask to d.
func withoutOtherTasks(d resume.Decision, task settings.Task) (resume.Decision, []string) {
	off, notes := lapseForTask(d.Record.Scopes(), d.Settings, task)
	d.Settings = d.Settings.Merge(off)
	d.Record = d.Record.Ending(off)
	d.Stored = d.Record.Stored
	return d, notes
}

// forModel applies lapseForTask to s as soon as the model is known, so that a lapsed test is never opened. finishPlan
// saves and reports the change.
func (s spec) forModel(card ml.Card) spec {
	off, _ := lapseForTask(s.scopes, s.Settings, settings.TaskOf(card))
	if !s.HandOut { // otherwise the table is split already; see checkHandOutTask
		s.Settings = s.Merge(off)
	}
	return s
}

// checkHandOutTask is withoutOtherTasks before the model is trained, since --hand-out decides on which rows.
func (h *runner) checkHandOutTask(d resume.Decision) resume.Decision {
	if !d.Settings.HandOut {
		return d
	}
	scopes := d.Record.Scopes()
	if scopes[settings.HandOut].Task.Target == "" && scopes[settings.Test].Task.Target == "" {
		return d
	}
	task := resume.TaskReader(h.Loader())(d.Settings, d.Last.TeamTargets())
	d, notes := withoutOtherTasks(d, task)
	d.Notes = append(d.Notes, notes...)
	return d
}

// audienceOf returns the teams of the consents. One whose team is pending has none: the node avoids its old team.
func audienceOf(scopes settings.Scopes) privacy.Audience {
	teams := func(keys ...settings.Key) (tags []membership.Tag) {
		for _, k := range keys {
			if scope, isGiven := scopes[k]; isGiven && !scope.IsPending() {
				tags = append(tags, membership.Tag(scope.Team))
			}
		}
		return tags
	}
	return privacy.Audience{
		Lend:     teams(settings.Lend, settings.Answers),
		SendRows: teams(settings.SendRows),
		HandOut:  teams(settings.HandOut, settings.Test),
	}
}

// askForReview makes watch call reviewConsents, unless ctx ends first.
func (h *runner) askForReview(ctx context.Context) {
	select {
	case h.changes <- change{isReview: true}:
	case <-ctx.Done():
	}
}

// reviewConsents saves the team of new consents once it is known, and restarts the node without those for a team that
// it has left. It fails only if the node does not run any more.
func (h *runner) reviewConsents(ctx context.Context) error {
	h.bindConsents()
	fits := func(s settings.Scope) bool { return s.IsPending() || !h.node.HasLeft(membership.Tag(s.Team)) }
	off, notes := h.plan.Record.Scopes().Lapse(h.plan.Settings, "team", fits)
	if off.IsEmpty() {
		return nil
	}
	err := h.restartWithout(ctx, off, notes)
	h.progress.Store(nil)
	if err == nil || h.node == nil {
		return err
	}
	const text = "this team gets nothing that was meant for another, but%s failed: %v"
	h.Terminal.Show(note.Notice(text, off.Flags(), err).Logged())
	return nil
}

// followTeamChange is reviewConsents for a node that has been announced.
func (h *runner) followTeamChange(ctx context.Context) error {
	before := h.node
	if err := h.reviewConsents(ctx); err != nil || h.node == before {
		return err
	}
	return h.owner.announce(ctx)
}

func (h *runner) bindConsents() {
	team, isKnown := h.node.Team()
	scopes := h.plan.Record.Scopes()
	bound := scopes.ForTeam(string(team))
	if !isKnown || reflect.DeepEqual(bound, scopes) {
		return
	}
	h.node.Consent().SetAudience(audienceOf(bound))
	h.plan.Record = h.plan.Record.WithScopes(bound)
	if h.isChild { // a notebook's consents end with its call
		return
	}
	if err := h.plan.Record.Write(h.folder); err != nil {
		h.Terminal.Show(note.Notice("saving the settings failed: %v", err).Logged())
	}
}

func (h *runner) restartWithout(ctx context.Context, off settings.Settings, notes []string) error {
	sent := split.LastSent(h.folder)
	last := settings.ReadLast(h.folder)
	last.Record = h.plan.Record
	last.Notes = notes
	next, err := h.nextPlan(ctx, resume.Decide(h.folder, last, settings.Change{FrontEnd: settings.API, Typed: off}))
	if err != nil {
		return err
	}
	next.config.Token = h.plan.config.Token // a link may have overruled the token file
	return h.replace(ctx, next, sent)
}
