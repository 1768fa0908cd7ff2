package agent

import (
	"context"
	"errors"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node"
	"caucus/node/note"
)

// A join is saved before its first attempt, together with its settings, and apart from those that the node had before. It
// stays pending over restarts, until a link works or the user cancels it.

// saveJoin saves the record if it has a pending join. undo restores the earlier one, as after a refused link.
func (h *runner) saveJoin(next settings.Record) (undo func()) {
	if len(next.Joining) == 0 {
		return func() {}
	}
	earlier := settings.ReadLast(h.folder)
	_ = next.WriteJoin(h.folder) // saving the settings reports a full disk
	return func() { _ = earlier.WriteJoin(h.folder) }
}

// hasSettingsForNewTeam reports whether a join link has come with settings that the node's old team has not seen. A
// notebook's model is always new. A --config file may have been edited, but is rerun with the addresses of teammates.
func (h *runner) hasSettingsForNewTeam(d resume.Decision, links []identity.Link) bool {
	if len(d.Settings.Join) == 0 {
		return false
	}
	before := settings.ReadBeforeJoin(h.folder).Effective
	isIncidental := func(k settings.Key) bool {
		isAddress := k == settings.Listen || k == settings.Nearby || k == settings.PublicURL
		endsLending := k == settings.Lend && !d.Settings.Lend // the old team must hear that
		endsSending := k == settings.SendRows && !d.Settings.SendRows
		return isAddress || endsLending || endsSending || k.Is(settings.Weighting)
	}
	changed := before.Differences(d.Stored.Effective, slices.DeleteFunc(settings.All(), isIncidental)...)
	isTeammates := func(link identity.Link) bool {
		return link.Token == nil && slices.Contains(cluster.MemberURLs(h.folder), link.URL)
	}
	mayBeEdited := before.Config != "" && !slices.ContainsFunc(links, isTeammates)
	return h.isChild || mayBeEdited || len(changed) > 0
}

// silenceTimeout is how long a start waits for a team that does not respond, in all. The join then stays pending.
const silenceTimeout = 12 * time.Second

// awaitJoin waits for the node's first attempt to join, unless no teammate has responded within timeout. It returns
// only a failure that the node would not retry.
func awaitJoin(ctx context.Context, n *node.Node, timeout time.Duration) error {
	silence := time.After(max(timeout, time.Second))
	for {
		select {
		case problem := <-n.Joined():
			if errors.Is(problem, session.ErrToken) {
				return terminal.WithCode(terminal.ExitNotJoined, problem)
			}
			return nil
		case <-silence:
			if n.IsAlone() {
				return nil
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// awaitChange is owner.await, but also saves the end of a pending join.
func (h *runner) awaitChange(ctx context.Context) (*change, error) {
	if len(h.plan.Record.Joining) > 0 {
		joining, cancel := h.node.WhileJoining(ctx)
		c, err := h.owner.await(joining)
		cancel()
		h.settleJoin()
		if c != nil || err != nil {
			return c, err
		}
	}
	return h.owner.await(ctx)
}

// settleJoin makes the settings of a join that has ended the node's own.
func (h *runner) settleJoin() {
	if h.node.IsJoining() {
		return
	}
	h.plan.Record.Joining = nil
	if err := h.plan.Record.Write(h.folder); err != nil {
		h.Terminal.Show(note.Notice("saving the settings failed: %v", err).Logged())
	}
}
