package status

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/node/api"
	"caucus/node/event"
	"caucus/node/team"
)

// An Observer publishes the differences between successive views of the team as events.
type Observer struct {
	team      *team.Team
	members   func(*team.View) api.Members
	addresses Addresses
	events    *event.Stream

	mu       sync.Mutex
	online   map[identity.ID]api.Member
	known    map[identity.ID]string // the names of the members that were online before, in this run or an earlier one
	models   map[identity.ID]seenModel
	held     []heldEvent // see restartGrace
	hasAdmin bool
	reasons  map[string]string // why members are incompatible, as last published, by member ID
	muted    map[identity.ID]bool
	weights  map[string]float64 // as last published, by member ID; nil while nobody watches
	details  map[api.EventKind]string
	warnings map[string]bool // the mismatches and notes that were published
	notes    int             // the most notes that this node's model has had
	removals map[membership.Removal]bool
	recheck  time.Time // when a view is requested, for members that are still adopting classes
}

// Observe publishes the start of t's node, and then the changes of t. members is as [Reporter.Members].
func Observe(t *team.Team, members func(*team.View) api.Members, addresses Addresses, events *event.Stream) *Observer {
	o := &Observer{
		team:      t,
		members:   members,
		addresses: addresses,
		events:    events,
		muted:     map[identity.ID]bool{},
		details:   map[api.EventKind]string{},
		warnings:  map[string]bool{},
		removals:  map[membership.Removal]bool{},
	}
	for _, r := range t.Cluster.Membership().Removals {
		o.removals[r.Removal] = true
	}
	events.Publish(memberEvent(api.EventStart, members(t.CurrentView()).Members[0]))
	o.Update()
	t.Watch(func(context.Context, *team.View) { o.Update() })
	return o
}

// Update brings the event stream up to date with the current view.
func (o *Observer) Update() {
	o.mu.Lock()
	defer o.mu.Unlock()
	v := o.team.CurrentView()
	now := o.members(v)
	o.publishRemovals(v)
	o.publishResignation()
	o.publishDepartures(now, v)
	o.publishArrivals(now, v)
	o.publishIncompatible(now)
	o.publishNewModels(v)
	o.publishProblems(now)
	o.publishWarnings(now)
	o.publishMuted(v)
	o.publishWeights(v)
}

func memberEvent(kind api.EventKind, m api.Member) api.Event {
	return api.Event{Kind: kind, Member: m.Name, MemberID: m.ID, Model: m.Model, URL: m.URL, Version: m.Program}
}

func hasID(id identity.ID) func(*team.Member) bool {
	return func(m *team.Member) bool { return m.ID == id }
}

func (o *Observer) publishAbout(kind api.EventKind, name string, id identity.ID) {
	o.publishInOrder(api.Event{Kind: kind, Member: name, MemberID: string(id)})
}

func (o *Observer) publishRemovals(v *team.View) {
	before := o.removals
	o.removals = map[membership.Removal]bool{}
	for _, signed := range o.team.Cluster.Membership().Removals {
		r := signed.Removal
		isGone := !r.IsRefused && r.ID != v.Self.ID && o.team.Cluster.Name(r.ID) == ""
		if m := v.Member(r.ID); !before[r] && isGone && m != nil && m.Online {
			continue // the next view will lack it
		}
		o.removals[r] = true
		if before[r] || r.IsHistory {
			continue
		}
		if isGone { // its departure needs no event of its own
			delete(o.online, r.ID)
			delete(o.known, r.ID)
		}
		o.release(isAbout(r.ID))
		o.events.Publish(removalEvent(r))
	}
}

func (o *Observer) publishResignation() {
	admin := o.team.Cluster.Membership().Administrator()
	if o.hasAdmin && admin.HasResigned {
		o.events.Publish(api.Event{Kind: api.EventResignation})
	}
	o.hasAdmin = admin.ID != ""
}

// publishDepartures reports the members that are no longer online, or no longer in the team.
func (o *Observer) publishDepartures(now api.Members, v *team.View) {
	for id, name := range o.known {
		_, wasOnline := o.online[id]
		isOnline := func(m api.Member) bool { return m.ID == string(id) && m.State != api.Offline }
		away := slices.IndexFunc(v.Away, hasID(id))
		switch {
		case slices.ContainsFunc(now.Members, isOnline):
		case away < 0:
			o.publishAbout(api.EventLeave, name, id)
		case !wasOnline || o.team.Cluster.Keeper.RemovedBy() != "": // its removal explains why the others have gone
		case v.Away[away].Left:
			o.holdShutdown(v.Away[away], name)
		default:
			o.publishAbout(api.EventFailure, name, id)
		}
	}
}

// publishArrivals reports the members that have come online, and the model servers that went down or came back.
func (o *Observer) publishArrivals(now api.Members, v *team.View) {
	online := map[identity.ID]api.Member{}
	known := map[identity.ID]string{}
	for i, m := range slices.Concat(now.Members, now.Absent) {
		id := identity.ID(m.ID)
		was, wasOnline := o.online[id]
		isOffline := m.State == api.Offline
		isArriving := !isOffline && !wasOnline && v.Member(id).IsArriving()
		if isOffline || isArriving {
			wasKnown := o.known[id] != "" || o.known == nil // the first view has the saved members
			isInTeam := isArriving || slices.ContainsFunc(v.Away, hasID(id))
			if wasKnown && isInTeam {
				known[id] = m.Name
			}
			continue
		}
		online[id] = m
		known[id] = m.Name
		if i > 0 && !wasOnline && o.team.Cluster.IsKnownMember(id) {
			o.publishArrival(m)
		}
		if m.Down && !was.Down {
			o.publishAbout(api.EventModelDown, m.Name, id)
		} else if was.Down && !m.Down {
			o.publishAbout(api.EventModelUp, m.Name, id)
		}
	}
	o.online = online
	o.known = known
}

func (o *Observer) publishArrival(m api.Member) {
	e := memberEvent(api.EventJoin, m)
	e.Peer = m.Via
	if o.known[identity.ID(m.ID)] != "" {
		e.Kind = api.EventRecovery
		e.Model = "" // it may have changed, and the news of that can come later
	}
	o.publishInOrder(e)
}

// publishIncompatible reports each member with another protocol once.
func (o *Observer) publishIncompatible(now api.Members) {
	reasons := map[string]string{}
	for _, m := range now.IncompatibleMembers() {
		reasons[m.ID] = m.Reason
		if o.reasons[m.ID] != m.Reason {
			o.publishInOrder(api.Event{
				Kind: api.EventIncompatible, Member: m.Name, MemberID: m.ID, Version: m.Program, Detail: m.Reason,
			})
		}
	}
	o.reasons = reasons
}

// publishProblems reports when the join, the tunnel or the public URL changes.
func (o *Observer) publishProblems(now api.Members) {
	hasChanged := func(kind api.EventKind, detail string) bool {
		before := o.details[kind]
		o.details[kind] = detail
		return detail != before
	}
	hasFailed := now.JoinProblem != "" && !o.team.Cluster.Joiner.State().IsFirstAttempt()
	if hasChanged(api.EventNotJoined, now.JoinProblem) && hasFailed {
		o.events.Publish(api.Event{Kind: api.EventNotJoined, Detail: now.JoinProblem})
	}
	if hasChanged(api.EventTunnel, now.TunnelProblem) && now.TunnelProblem != "" {
		o.events.Publish(api.Event{Kind: api.EventTunnel, Detail: now.TunnelProblem})
	}
	if url := o.addresses.PublicURL(); hasChanged(api.EventURL, url) {
		o.events.Publish(api.Event{Kind: api.EventURL, URL: url})
	}
}

// maxWarnings bounds Observer.warnings, which teammates can add to.
const maxWarnings = 1000

// publishWarnings reports each warning once. It omits the texts about data, which can quote feature values.
func (o *Observer) publishWarnings(now api.Members) {
	once := func(key string, e api.Event) {
		if !o.warnings[key] && len(o.warnings) < maxWarnings {
			o.warnings[key] = true
			o.events.Publish(e)
		}
	}
	if count := len(now.Members[0].Notes); count > o.notes {
		o.notes = count
		const text = `the model has warnings; "caucus doctor" shows them`
		o.events.Publish(api.Event{Kind: api.EventNote, Detail: text, Count: count})
	}
	adopting, until := stillAdopting(o.team.CurrentView())
	if adopting != nil && until != o.recheck {
		o.recheck = until
		time.AfterFunc(time.Until(until), o.team.Changed) // the console looks again then, too
	}
	isSettled := func(name string) bool { return !slices.Contains(adopting, name) }
	for _, d := range now.Differences {
		if len(d.Members) > 0 && !slices.ContainsFunc(d.Members, isSettled) {
			continue
		}
		e := api.Event{Kind: api.EventMismatch, Detail: string(d.Kind), Columns: d.Columns, Members: d.Members}
		once(fmt.Sprint(d.Kind, d.Columns), e)
	}
	for _, note := range now.AdminNotes {
		once(note, api.Event{Kind: api.EventNote, Detail: note})
	}
}

func (o *Observer) publishMuted(v *team.View) {
	for _, m := range v.Voters {
		isMuted := v.Learned.IsMuted(m)
		switch {
		case !m.CanVote() || isMuted == o.muted[m.ID]:
		case isMuted:
			o.muted[m.ID] = true
			o.publishAbout(api.EventMuted, m.Name, m.ID)
		case v.Measured: // during a validation, the audit has no result
			delete(o.muted, m.ID)
			o.publishAbout(api.EventUnmuted, m.Name, m.ID)
		}
	}
}

// publishWeights reports the mean weights whenever one changes by a percentage point, but only while somebody watches.
func (o *Observer) publishWeights(v *team.View) {
	if !o.events.IsWatched() {
		o.weights = nil
		return
	}
	isFirst := o.weights == nil
	isSettled := v.Measured && len(o.held) == 0 && !slices.ContainsFunc(v.Members, (*team.Member).IsArriving)
	if isFirst && len(v.Voters) == 1 {
		return
	}
	if !isFirst && !isSettled {
		return
	}
	e := api.Event{Kind: api.EventWeights}
	weights := map[string]float64{}
	hasChanged := false
	for _, m := range v.MeanWeights().Members {
		change := api.WeightChange{Member: m.Name, MemberID: m.Node, Weight: m.Counts}
		before, wasVoter := o.weights[m.Node]
		if wasVoter && math.Round(100*m.Counts) != math.Round(100*before) {
			change.Before = &before
		}
		hasChanged = hasChanged || !wasVoter || math.Abs(m.Counts-before) >= 0.01
		weights[m.Node] = m.Counts
		e.Weights = append(e.Weights, change)
	}
	if hasChanged {
		o.weights = weights
		o.events.Publish(e)
	}
}
