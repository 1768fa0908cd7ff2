package status

import (
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/team"
)

// restartGrace is how long a shutdown is held back, since a user may restart a node to change its model. If it is back
// in time with another model, one event replaces its shutdown and its recovery.
const restartGrace = 3 * time.Second

// A heldEvent is a shutdown, or the recovery that has followed it.
type heldEvent struct {
	api.Event
	until     time.Time
	isRestart bool // the member has announced its return, which is then no news
}

// A seenModel is what the Observer last knew about a teammate's model.
type seenModel struct {
	api.ModelSummary
	hash    uint32
	version uint32
}

func modelOf(m *team.Member) seenModel {
	seen := seenModel{hash: m.ModelHash(), version: m.CardVersion()}
	seen.ModelSummary = api.ModelSummary{Member: m.PlainName(), Model: m.Card.Kind, Accuracy: m.Accuracy}
	if m.Number != nil {
		seen.Error = m.Number.Error
	}
	return seen
}

// holdShutdown publishes that a member has said goodbye, unless it is back soon.
func (o *Observer) holdShutdown(m *team.Member, name string) {
	o.release(isAbout(m.ID))
	wait := time.Until(m.BackBy)
	isRestart := wait > 0
	wait = max(wait, restartGrace)
	shutdown := api.Event{Kind: api.EventShutdown, Member: name, MemberID: string(m.ID)}
	o.held = append(o.held, heldEvent{Event: shutdown, until: time.Now().Add(wait), isRestart: isRestart})
	time.AfterFunc(wait, o.team.Changed)
}

// publishInOrder publishes an event about a member after the held ones, unless it may belong to a restart.
func (o *Observer) publishInOrder(e api.Event) {
	isOfMember := isAbout(identity.ID(e.MemberID))
	shutdown := slices.IndexFunc(o.held, isOfMember)
	switch {
	case e.Kind != api.EventRecovery || shutdown < 0:
		o.release(isOfMember)
		o.events.Publish(e)
	case o.held[shutdown].isRestart:
		o.held = slices.DeleteFunc(o.held, isOfMember)
	default: // a member that is back gets more time, for its card
		until := time.Now().Add(restartGrace)
		o.held[shutdown].until = until
		o.held = append(o.held, heldEvent{Event: e, until: until})
		time.AfterFunc(restartGrace, o.team.Changed)
	}
}

func isAbout(id identity.ID) func(heldEvent) bool {
	return func(e heldEvent) bool { return e.MemberID == string(id) }
}

// release publishes the held events that are due.
func (o *Observer) release(isDue func(heldEvent) bool) {
	for _, e := range o.held {
		if isDue(e) {
			o.events.Publish(e.Event)
		}
	}
	o.held = slices.DeleteFunc(o.held, isDue)
}

// Close publishes all held events.
func (o *Observer) Close() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.release(func(heldEvent) bool { return true })
	return nil
}

// publishNewModels reports the teammates that have restarted with another model. The first view has the saved cards,
// so that includes changes made while this node was off.
func (o *Observer) publishNewModels(v *team.View) {
	models := map[identity.ID]seenModel{}
	for _, m := range v.Known()[1:] {
		before, wasSeen := o.models[m.ID]
		isCurrent := m.Online && !m.CardPending && m.Profile != nil
		switch {
		case !wasSeen && m.Profile == nil:
		case !wasSeen:
			models[m.ID] = modelOf(m)
		case isCurrent && m.HasRestartedSince(before.version):
			models[m.ID] = modelOf(m)
			o.publishRestart(m, before, models[m.ID])
		default:
			models[m.ID] = before
		}
	}
	o.models = models
	now := time.Now()
	o.release(func(e heldEvent) bool { return !now.Before(e.until) })
}

func (o *Observer) publishRestart(m *team.Member, before, after seenModel) {
	if before.hash == after.hash {
		o.release(isAbout(m.ID))
		return
	}
	o.held = slices.DeleteFunc(o.held, isAbout(m.ID))
	o.events.Publish(api.Event{
		Kind: api.EventNewModel, Member: m.Name, MemberID: string(m.ID), Model: after.Model,
		Before: before.ModelSummary, After: after.ModelSummary,
	})
}
