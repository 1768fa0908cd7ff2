// Package names gives a model that does not know the names of its columns or labels those of a teammate.
package names

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"caucus/ml"
	"caucus/node/addon/upstream"
	"caucus/node/api"
	"caucus/node/team"
)

const patience = 10 * time.Second // for the answers of a teammate, and until the next try

// A Finder looks for names until it has taken some.
type Finder struct {
	team  *team.Team
	note  atomic.Value // a string: whose names it took, or why none
	taken atomic.Bool

	mu    sync.Mutex // held while the model changes
	tried []*team.Profile
}

// Start looks for names whenever the team changes.
func Start(t *team.Team) *Finder {
	n := &Finder{team: t}
	t.Watch(n.Adopt)
	if _, ok := t.Now().Self.Model.(*upstream.Server); ok {
		t.Watch(n.followServer)
	}
	return n
}

// Note says whose names the model took, or why none.
func (n *Finder) Note() (note string, taken bool) {
	note, _ = n.note.Load().(string)
	return note, n.taken.Load()
}

// Adopt takes the names of a member of this view, if some fit.
func (n *Finder) Adopt(ctx context.Context, v *team.View) {
	n.mu.Lock()
	defer n.mu.Unlock()
	model, ok := v.Self.Model.(upstream.Nameless)
	if !ok || n.taken.Load() {
		return
	}
	var others []upstream.Teammate
	failed := false
	cards := []*team.Profile{v.Self.Profile}
	for _, m := range v.Members[1:] {
		predict := func(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
			ctx, cancel := context.WithTimeout(team.WithAbout(ctx, api.SentMadeUp), patience)
			defer cancel()
			predictions, err := m.Model.Predict(ctx, rows)
			failed = failed || err != nil && m.MaxRows == 0
			return predictions, err
		}
		if m.CanVote() && (!m.MembersOnly || v.Self.MembersOnly) { // its ranges would be on the own card
			others, cards = append(others, upstream.Teammate{Name: m.Name, Card: m.Card.Card, Groups: m.Groups, Predict: predict}), append(cards, m.Profile)
		}
	}
	if slices.Equal(cards, n.tried) {
		return
	}
	n.tried = cards
	named, note := upstream.Adopt(ctx, model, others)
	if n.note.Store(note); named != nil {
		n.taken.Store(true)
		n.team.SetModel(named)
	} else if failed || ctx.Err() != nil {
		n.tried = nil
		time.AfterFunc(patience, n.team.Changed)
	}
}

// followServer finds out what a model server predicts that starts after this node. A server cannot say that it is
// there, so this looks until ctx ends.
func (n *Finder) followServer(ctx context.Context, _ *team.View) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
		n.mu.Lock()
		own := n.team.Now().Self
		if server, ok := own.Model.(*upstream.Server); ok {
			if own.Asks == "" { // others are asked with the next question: a tunnel has few requests
				server.Look(ctx, time.Second)
			}
			if n.team.IsCardOutdated() {
				n.team.SetModel(server)
			}
		}
		n.mu.Unlock()
	}
}
