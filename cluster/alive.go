package cluster

import (
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/hashicorp/memberlist"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
)

// isOffline is the one place where a member is called offline. One with a session never is: memberlist believes rumours,
// and that a node which has started again is still dead. So such a member is asked first, and loses its session if it
// does not answer: see exchange and checkSessions.
//
// Without a session, it is offline when memberlist says so, or when calls to it keep failing. memberlist checks one
// member after the other, and ever more slowly, so it needs minutes when a node loses many members at once.
func (s *roster) isOffline(k *known, hasSession bool) bool {
	_, alive := s.alive[k.ID]
	return !hasSession && (!alive || !k.givenUp.IsZero())
}

// checkSessions ends silent sessions for as long as memberlist doubts this node's own network. A cut ends no session, and
// memberlist may spend minutes on members that have none before it tries one that has.
func (c *Cluster) checkSessions() time.Duration {
	const idle, timeout = 10 * time.Second, 10 * time.Second // both are long, since a member may only be busy
	isHealthy := c.list.GetHealthScore() == 0
	if isHealthy || len(c.sessions.Peers()) == 0 {
		return atRest
	}
	c.sessions.Check(idle, timeout)
	c.pause(c.config.Pace)
	return 0
}

func (c *Cluster) memberlistConfig() *memberlist.Config {
	m := memberlist.DefaultLANConfig()
	m.Name, m.RequireNodeNames = string(c.self), true
	m.Transport = c.gossip
	m.Delegate, m.Events, m.Alive = delegate{c}, delegate{c}, delegate{c}
	m.Logger = slog.NewLogLogger(c.config.Log.Handler(), slog.LevelDebug)
	m.EnableCompression = false // the transport drops compressed messages
	m.DisableTcpPings = true    // packets and streams take the same way here
	m.ProbeInterval, m.ProbeTimeout = c.config.Pace, c.config.Pace*3/5
	m.SuspicionMult = 2
	m.GossipInterval = c.config.Pace / 5
	m.RetransmitMult = 3 // with fewer, a small team learns late that somebody is gone
	m.PushPullInterval = 240 * c.config.Pace
	m.UDPBufferSize = gossip.MaxPacket - 100 // a session takes large packets, and fewer of them wake fewer nodes
	m.TCPTimeout = 5 * time.Second
	return m
}

// delegate is what memberlist calls. It holds a lock meanwhile, so nothing here may call it.
type delegate struct{ c *Cluster }

var errNotMet = errors.New("no session with this node yet")

// NotifyAlive lets only those into memberlist that this node had a session with. The others
// are called later.
func (d delegate) NotifyAlive(n *memberlist.Node) error {
	id := identity.ID(n.Name)
	if n.Name+"/"+n.Address() != gossip.Address(id) {
		return errors.New("made up: the address does not belong to the id")
	}
	if id == d.c.self {
		return nil
	}
	d.c.mu.Lock()
	_, heard := d.c.known[id]
	k := d.c.entry(id)
	if k.met {
		d.c.mu.Unlock()
		return nil
	}
	defer d.c.unlockChanged()
	if !heard { // it is new, and calls all that are here: see exchange
		k.next = time.Now().Add(d.c.config.Pace)
	}
	if url := describe(n).URL; url != "" && len(k.urls) < maxURLs && !slices.Contains(k.urls, url) {
		k.urls = append(k.urls, url)
	}
	return errNotMet
}

func (d delegate) NotifyJoin(n *memberlist.Node)   { d.update(n, true) }
func (d delegate) NotifyUpdate(n *memberlist.Node) { d.update(n, true) }
func (d delegate) NotifyLeave(n *memberlist.Node)  { d.update(n, false) }

func (d delegate) update(n *memberlist.Node, online bool) {
	m := describe(n)
	d.c.mu.Lock()
	defer d.c.unlockChanged()
	m.Since = time.Now()
	if before, ok := d.c.alive[m.ID]; ok && online {
		m.Since = before.Since
	}
	if online {
		d.c.alive[m.ID] = m
	} else {
		delete(d.c.alive, m.ID)
	}
	if k := d.c.known[m.ID]; k != nil {
		k.overhear(m)
		if !online {
			k.next = time.Time{} // ask it whether that is true
			time.AfterFunc(shownOffline, d.c.Changed)
		}
	}
}

func (d delegate) NodeMeta(int) []byte             { return d.c.metadata() }
func (d delegate) NotifyMsg([]byte)                {}
func (d delegate) GetBroadcasts(int, int) [][]byte { return nil }
func (d delegate) LocalState(bool) []byte          { return nil }
func (d delegate) MergeRemoteState([]byte, bool)   {}
