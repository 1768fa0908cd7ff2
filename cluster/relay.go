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

// SoleRelayNamed returns the SoleRelay, if that is the other member with this name or ID.
func (c *Cluster) SoleRelayNamed(nameOrID string) (relay Member, ok bool) {
	relay, ok = c.SoleRelay()
	if !ok {
		return Member{}, false
	}
	named, err := c.Remover.find(nameOrID)
	return relay, err == nil && named.ID == relay.ID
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
