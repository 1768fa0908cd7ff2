package cluster

import (
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/hashicorp/memberlist"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
	"caucus/cluster/replog"
)

// isOffline is the only place that decides whether a member is offline. A member with an open connection (a session) counts
// as online whatever the gossip library memberlist says, since stale gossip may call a restarted node dead. Such a member
// is probed instead, and loses its session if it does not answer: see recheck and checkSessions.
//
// Without a session, a member is offline if memberlist says so, if it has another protocol, or if dialling it keeps failing.
// memberlist probes members one by one, and ever more slowly, so it needs minutes when a node loses many members at once.
// The exception is a member that is reconnecting after congestion has cost it its session.
func (s *roster) isOffline(k *peerState, hasSession, isReconnecting bool) bool {
	if hasSession || isReconnecting {
		return false
	}
	_, alive := s.alive[k.ID]
	return !alive || !k.givenUp.IsZero() || k.Incompatible != nil
}

// checkSessions detects a network outage early. While memberlist rates this node as unhealthy (its probes get no replies),
// checkSessions pings the idle sessions and closes those that do not answer. Left alone, dead sessions would stay open, and
// memberlist may spend minutes probing members without a session first. It returns the delay until its next run.
func (c *Cluster) checkSessions() time.Duration {
	const idle, timeout = 10 * time.Second, 10 * time.Second // both are long, since a member may only be busy
	isHealthy := c.list.GetHealthScore() == 0
	// A metered node probes too rarely for the health score to show an outage. So it always pings, which costs few bytes.
	if isHealthy && c.config.Metered {
		c.sessions.Check(2*idle, timeout)
		return 2 * c.config.Pace
	}
	if isHealthy || len(c.sessions.Peers()) == 0 {
		return idleInterval
	}
	c.sessions.Check(idle, timeout)
	c.pause(c.config.Pace)
	return 0
}

func (c *Cluster) memberlistConfig() *memberlist.Config {
	m := memberlist.DefaultLANConfig()
	m.Name, m.RequireNodeNames = string(c.self), true
	m.Transport = c.gossip
	d := delegate{c.records, c}
	m.Delegate, m.Events, m.Alive = d, d, d
	m.Logger = slog.NewLogLogger(c.config.Log.With("component", "memberlist").Handler(), slog.LevelDebug)
	m.EnableCompression = false // the transport drops compressed messages
	m.DisableTcpPings = true    // packets and streams share one session, so a TCP ping adds nothing
	m.ProbeInterval, m.ProbeTimeout = c.config.Pace, c.config.Pace*3/5
	m.SuspicionMult = 2
	m.GossipInterval = c.config.Pace / 5
	m.RetransmitMult = 3 // fewer retransmits make a small team slow to notice that a member is gone
	m.PushPullInterval = 240 * c.config.Pace
	m.UDPBufferSize = gossip.MaxPacket - 100 // sessions can carry large packets, and fewer packets mean fewer wake-ups
	m.TCPTimeout = exchangeTimeout
	if c.config.Metered {
		m.ProbeInterval, m.PushPullInterval, m.RetransmitMult = 12*c.config.Pace, 0, 1
	}
	return m
}

// delegate implements memberlist's callbacks. They run under memberlist's lock, so they must not call memberlist. The
// replicated log supplies those for user data: NotifyMsg, GetBroadcasts, LocalState and MergeRemoteState.
type delegate struct {
	*replog.Log
	c *Cluster
}

var errNotMet = errors.New("no session with this node yet")

// NotifyAlive admits a node to memberlist only if this node has had a session with it. Other nodes are dialled later.
func (d delegate) NotifyAlive(n *memberlist.Node) error {
	id := identity.ID(n.Name)
	if n.Name+"/"+n.Address() != gossip.Address(id) {
		return errors.New("made up: the address does not belong to the id")
	}
	if id == d.c.self {
		return nil
	}
	d.c.mu.Lock()
	_, isKnown := d.c.known[id]
	k := d.c.entry(id)
	if k.met {
		d.c.mu.Unlock()
		return nil
	}
	defer d.c.unlockAndNotify()
	if !isKnown { // wait before dialling: a new node dials all members itself (see exchange)
		k.nextDial = time.Now().Add(d.c.config.Pace)
	}
	if url := parseMetadata(n).URL; url != "" && len(k.urls) < maxURLs && !slices.Contains(k.urls, url) {
		k.urls = append(k.urls, url)
	}
	return errNotMet
}

func (d delegate) NotifyJoin(n *memberlist.Node)   { d.update(n, true) }
func (d delegate) NotifyUpdate(n *memberlist.Node) { d.update(n, true) }
func (d delegate) NotifyLeave(n *memberlist.Node)  { d.update(n, false) }

func (d delegate) update(n *memberlist.Node, online bool) {
	m := parseMetadata(n)
	m.Since = time.Now()
	isConnected := d.c.sessions.IsConnected(m.ID)
	d.c.mu.Lock()
	defer d.c.unlockAndNotify()
	before, wasAlive := d.c.alive[m.ID]
	if k := d.c.known[m.ID]; k != nil && online && !wasAlive && !isConnected {
		k.awaitSession(m.Since)
	}
	if wasAlive && online {
		m.Since = before.Since
	}
	if online {
		d.c.alive[m.ID] = m
	} else {
		delete(d.c.alive, m.ID)
	}
	if k := d.c.known[m.ID]; k != nil {
		k.applyGossip(m)
		if !online {
			k.nextDial = time.Time{} // dial the member now, to check that it is really offline
			time.AfterFunc(shownOffline, d.c.Changed)
		}
	}
}

// awaitSession keeps a member offline that only gossip has revived, since a teammate on a slow link spreads old news. The
// member had no session at the time checked.
func (k *peerState) awaitSession(checked time.Time) {
	if k.isListed() && k.givenUp.IsZero() && k.lastSeen.Before(checked) {
		k.givenUp = k.Since
	}
}

func (d delegate) NodeMeta(int) []byte { return d.c.metadata() }
