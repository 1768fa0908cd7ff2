package cluster

import (
	"slices"

	"caucus/cluster/reach"
)

// hasTunnel reports whether a member has an address outside its local network: that of a tunnel, or a reverse proxy.
func (m Member) hasTunnel() bool {
	isPublic := m.URL != "" && m.isPublic
	return isPublic || reach.IsTunnel(m.URL)
}

// SoleRelay returns the member without which some online members would lose each other: it relays between them, and
// has the only tunnel that this node can use. That may be this node.
func (c *Cluster) SoleRelay() (relay Member, ok bool) {
	connected := c.sessions.Peers()
	hasUsableTunnel := func(m *Member, _ *peer, here bool) bool {
		return here && !m.Left && connected[m.ID] == "" && m.hasTunnel()
	}
	tunnels := c.others(hasUsableTunnel)
	if c.config.Public() != "" {
		return c.Self(), len(tunnels) == 0 && c.sessions.IsRelaying()
	}
	if len(tunnels) != 1 {
		return Member{}, false
	}
	relay = tunnels[0]
	isBehindRelay := func(m *Member, _ *peer, _ bool) bool { return !m.Left && connected[m.ID] == relay.ID }
	return relay, len(c.others(isBehindRelay)) > 0
}

// IsOnlyRelay reports whether the removal of a member may cut others off: it has a tunnel, this node has no other that
// it can use, and some member has no direct session. That member, and the relay, may be offline.
func (r *Remover) IsOnlyRelay(nameOrID string) (relay Member, ok bool) {
	relay, err := r.find(nameOrID)
	if err != nil || r.config.Public() != "" {
		return Member{}, false
	}
	hasTunnel := relay.hasTunnel()
	if relay.URL == "" { // it has not been online since this node started
		hasTunnel = slices.ContainsFunc(r.roster.addresses(relay.ID), reach.IsTunnel)
	}
	connected := r.sessions.Peers()
	var isNeeded bool
	for _, m := range r.roster.all() {
		via, isConnected := connected[m.ID]
		isDirect := isConnected && via == "" && !m.Left
		switch {
		case m.ID == relay.ID:
		case !isDirect:
			isNeeded = true
			hasTunnel = hasTunnel || m.lastRelay == relay.ID
		case m.hasTunnel():
			return Member{}, false
		}
	}
	return relay, hasTunnel && isNeeded
}

// LostRelay returns an offline member through whose tunnel this node has last reached others, and the names of those
// who are still out of reach. They may well be running. It returns no names if there is no such member.
func (r *Roster) LostRelay() (relay Member, cutOff []string) {
	offline := r.others(func(m *Member, _ *peer, _ bool) bool { return !m.Online })
	for _, m := range offline {
		i := slices.IndexFunc(offline, func(other Member) bool { return other.ID == m.lastRelay })
		if m.Left || i < 0 {
			continue
		}
		if cutOff != nil && offline[i].ID != relay.ID {
			continue
		}
		relay = offline[i]
		cutOff = append(cutOff, m.Name)
	}
	return relay, cutOff
}

// trackRelay keeps Member.lastRelay up to date. The caller must hold r.mu.
func (r *Roster) trackRelay(p *peer, pass *pass) {
	if relay, isConnected := pass.connected[p.ID]; isConnected {
		p.lastRelay = ""
		if via := r.peers[relay]; via != nil && via.hasTunnel() {
			p.lastRelay = relay
		}
		return
	}
	// If the relay outlasts the member, it is not why the member is missing.
	if pass.isConnected(p.lastRelay) && pass.now.Sub(p.lastSeen) > pass.config.minute() {
		p.lastRelay = ""
	}
}
