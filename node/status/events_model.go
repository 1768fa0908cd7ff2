package status

import (
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/team"
)

// restartGrace is how long a shutdown is held back. A member changes its model by restarting, and its goodbye does not
// say so. If it is back in time with another model, one event replaces its shutdown and its recovery.
const restartGrace = 3 * time.Second

// A heldEvent is a shutdown, or the recovery that has followed it.
type heldEvent struct {
	api.Event
	until time.Time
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

// publishInOrder publishes an event about a member after the held ones, or holds it if it may belong to a restart.
func (o *Observer) publishInOrder(e api.Event) {
	id := identity.ID(e.MemberID)
	isReturn := e.Kind == api.EventRecovery && slices.ContainsFunc(o.held, isAbout(id))
	if !isReturn {
		o.release(isAbout(id))
	}
	if !isReturn && e.Kind != api.EventShutdown {
		o.events.Publish(e)
		return
	}
	o.held = append(o.held, heldEvent{Event: e})
	until := time.Now().Add(restartGrace)
	for i := range o.held { // a member that is back gets more time, for its card
		if o.held[i].MemberID == e.MemberID {
			o.held[i].until = until
		}
	}
	time.AfterFunc(restartGrace, o.team.Changed)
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
