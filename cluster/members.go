package cluster

import (
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/cluster/session"
)

// This file has the questions that a Roster answers.

// shownOffline is how long Members still lists a member that went offline.
const shownOffline = 10 * time.Minute

// others returns the peers for which test returns true, sorted by name. test must not keep its arguments.
func (r *Roster) others(test func(m *Member, p *peer, hasSession bool) bool) (members []Member) {
	connected := r.sessions.Peers()
	reconnecting := r.sessions.Reconnecting()
	r.mu.Lock()
	defer r.mu.Unlock()
	var m Member
	for id, p := range r.peers {
		relay, hasSession := connected[id]
		standing := r.state.Members[id]
		m = p.Member
		m.Name = standing.Name
		m.NeverMet = standing.NeverMet
		m.Online = hasSession || slices.Contains(reconnecting, id) || !r.isGone(p)
		m.Via = r.state.Members[relay].Name
		if hasSession {
			m.Incompatible = nil
		}
		if !p.givenUp.IsZero() {
			m.Since = p.givenUp
		}
		if test(&m, p, hasSession) {
			members = append(members, m)
		}
	}
	slices.SortFunc(members, byName)
	return members
}

// isGone decides whether a member without a session is offline. It is if memberlist says so, if it has another protocol,
// or if dialling it keeps failing. memberlist probes members one by one, and ever more slowly, so it needs minutes when
// a node loses many members at once.
//
// A member with a session is online whatever memberlist says, since stale gossip may call a restarted node dead. It is
// probed instead, and loses its session if it does not answer: see gossiper.recheck and gossiper.checkSessions. A
// member that is reconnecting after congestion has cost it its session is online, too.
func (r *Roster) isGone(p *peer) bool {
	_, isAlive := r.alive[p.ID]
	return !isAlive || !p.givenUp.IsZero() || p.Incompatible != nil
}

// all returns all other members, online or not.
func (r *Roster) all() []Member {
	return r.others(func(_ *Member, p *peer, _ bool) bool { return p.wasSeen() })
}

// Members returns the other members that are online, or went offline in the last 10 minutes without a goodbye.
func (r *Roster) Members() []Member {
	members, _ := r.MembersAndAway()
	return members
}

// Away returns the known members that are not connected. Unless they said goodbye, they may be back at any moment.
func (r *Roster) Away() []Member {
	_, away := r.MembersAndAway()
	return away
}

// MembersAndAway returns Members and Away from one snapshot. Every known member is in at least one of the lists.
func (r *Roster) MembersAndAway() (members, away []Member) {
	members = r.others(func(m *Member, p *peer, hasSession bool) bool {
		isRecent := m.Online || time.Since(m.Since) <= shownOffline
		counts := p.isListed() && isRecent
		if p.wasSeen() && !(hasSession && counts) {
			gone := *m
			gone.Online = false
			gone.Since = p.lastSeen
			away = append(away, gone)
		}
		return counts
	})
	slices.SortFunc(away, byName)
	return members[:min(len(members), session.MaxSessions)], away
}

// NumJoining returns the number of nodes that are known from gossip, but have not had a session yet.
func (r *Roster) NumJoining() int {
	return len(r.others(func(_ *Member, p *peer, _ bool) bool { return !p.wasSeen() }))
}

// IsKnownMember reports whether a node has been a member, and has neither left permanently nor been forgotten. Once
// IsKnownMember is false, callers delete their copies of the member's model and model card. So IsKnownMember stays true
// until the member list is saved (or saving fails). Otherwise, after a crash, the saved list could name a member whose
// files are already deleted.
func (r *Roster) IsKnownMember(id identity.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state.IsMember(id) || slices.ContainsFunc(r.onDisk, func(c contact) bool { return c.ID == id })
}

// IsConnected reports whether this node has an open session with a member.
func (r *Roster) IsConnected(id identity.ID) bool { return r.sessions.IsConnected(id) }

// connected returns the peers with an open session.
func (r *Roster) connected() membership.Set {
	connected := membership.Set{}
	for id := range r.sessions.Peers() {
		if r.sessions.IsConnected(id) {
			connected[id] = true
		}
	}
	return connected
}

// online returns the peers that are online, and have not said goodbye.
func (r *Roster) online() membership.Set {
	online := membership.Set{}
	for _, m := range r.others(func(m *Member, _ *peer, _ bool) bool { return m.Online && !m.Left }) {
		online[m.ID] = true
	}
	return online
}

// Name returns the name of a member, or "" if it is not known.
func (r *Roster) Name(id identity.ID) string { return r.Membership().Members[id].Name }

// IsAlone reports whether no other member is connected.
func (r *Roster) IsAlone() bool { return !r.hasTeammate(r.sessions.Peers()) }

func (r *Roster) hasTeammate(connected map[identity.ID]identity.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id := range connected {
		if p := r.peers[id]; p != nil && p.isListed() {
			return true
		}
	}
	return false
}

// IsTeammate reports whether this node is still in the team that once had a tag, and its session with a peer is of that
// team, too. The session with an inviter begins before this node takes its token.
func (r *Roster) IsTeammate(peer identity.ID, tag membership.Tag) bool {
	token, _, isConnected := r.sessions.Token(peer)
	team := r.Membership()
	if isConnected && !team.IsTeam(membership.TagOf(token)) {
		return false
	}
	return team.IsTeam(tag)
}

func (r *Roster) isEmpty() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.peers) == 0
}

// isMetered reports whether a peer has said that it is Config.Metered.
func (r *Roster) isMetered(id identity.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.peers[id] != nil && r.peers[id].Metered
}

// problemAt returns why the member at a URL cannot be dialled, or nil.
func (r *Roster) problemAt(url string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.peers {
		if p.Problem != nil && slices.Contains(p.urls, url) {
			return p.Problem
		}
	}
	return nil
}

// IsAdminPresent reports whether the team's administrator is this node or connected to it, so that this node has her
// current token.
func (r *Roster) IsAdminPresent() bool {
	team := r.Membership()
	return team.IsAdmin() || r.IsConnected(team.AdminID())
}
