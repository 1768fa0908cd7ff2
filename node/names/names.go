// Package names copies column and label names from a teammate to this node's model, if the model lacks them.
package names

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"caucus/internal/clock"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/model/upstream"
	"caucus/node/team"
)

const timeout = 10 * time.Second // limits the wait for a teammate's predictions; also the delay before a retry

// A Finder watches the team until it finds a member whose column and label names fit this node's model.
type Finder struct {
	team  *team.Team
	note  atomic.Value // string: whose names were adopted, or why none were
	taken atomic.Bool

	nameless ml.Nameless // this node's model without adopted names; nil if it cannot adopt any
	saved    *saved      // the names that were adopted before the last restart, or nil
	restored atomic.Bool // the model has the saved names, until a teammate's replace them

	mu    sync.Mutex // held while the model changes
	tried []*team.Profile
}

// Start returns a Finder that looks for column and label names to adopt whenever the team changes. staysInTeam says that the
// node is in the same team as before its restart. Then the model starts with the names that it adopted earlier.
func Start(t *team.Team, staysInTeam bool) *Finder {
	n := &Finder{team: t}
	n.nameless, _ = t.CurrentView().Self.Model.(ml.Nameless)
	if n.nameless != nil && staysInTeam {
		n.saved = load(t)
		n.restore(context.Background())
	}
	t.Watch(n.Adopt)
	if _, ok := t.CurrentView().Self.Model.(ml.Detector); ok {
		t.Watch(n.pollServer)
	}
	return n
}

// Note tells the user whose names the model adopted, or why it adopted none.
func (n *Finder) Note() (note string, taken bool) {
	if n.restored.Load() {
		return n.saved.Note, true
	}
	note, _ = n.note.Load().(string)
	return note, n.taken.Load()
}

// Adopt gives this node's model the column and label names of a member in v, if any fit.
func (n *Finder) Adopt(ctx context.Context, v *team.View) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.nameless == nil || n.taken.Load() {
		return
	}
	var others []upstream.Teammate
	failed := false
	cards := []*team.Profile{v.Self.Profile}
	for _, m := range v.Members[1:] {
		predict := func(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
			ctx, cancel := context.WithTimeout(team.WithContentKind(ctx, api.SentMadeUp), timeout)
			defer cancel()
			predictions, err := m.Model.Predict(ctx, rows)
			failed = failed || err != nil && m.MaxRows == 0
			return predictions, err
		}
		if m.CanVote() && (!m.MembersOnly || v.Self.MembersOnly) { // a public node would reveal a members-only teammate's columns
			others, cards = append(others, upstream.Teammate{Name: m.Name, Card: m.Card.Card, Groups: m.Groups, Predict: predict}), append(cards, m.Profile)
		}
	}
	if slices.Equal(cards, n.tried) {
		return
	}
	n.tried = cards
	named, note := upstream.Adopt(ctx, n.nameless, others)
	n.note.Store(note)
	switch {
	case named != nil:
		n.taken.Store(true)
		n.restored.Store(false)
		n.team.SetModel(named)
		if err := n.save(ctx, named, note); err != nil {
			n.team.Log.Warn("cannot save the adopted names, so the next start needs a teammate", "error", err)
		}
	case failed || ctx.Err() != nil:
		n.tried = nil
		time.AfterFunc(timeout, n.team.Changed)
	case note == "": // no teammate has names; a model server may have come up since the start
		n.restore(ctx)
	case n.restored.Swap(false): // the teammates' names don't fit this model, so the saved ones are in doubt
		n.team.SetModel(n.nameless)
	}
}

// pollServer updates this node's card when its model server comes up late. A server cannot announce itself, so it is polled
// once a second until ctx ends.
func (n *Finder) pollServer(ctx context.Context, _ *team.View) {
	for clock.Sleep(ctx, time.Second) {
		n.mu.Lock()
		own := n.team.CurrentView().Self
		if server, ok := own.Model.(ml.Detector); ok {
			if own.Asks == "" { // don't poll a remote server, as tunnels limit requests; the next question probes it
				server.Probe(ctx, time.Second)
			}
			if n.team.IsCardOutdated() {
				n.team.SetModel(server)
			}
		}
		n.mu.Unlock()
	}
}
