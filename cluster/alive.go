package cluster

import (
	"bytes"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/hashicorp/memberlist"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
	"caucus/cluster/replog"
	"caucus/cluster/session"
)

const exchangeTimeout = 5 * time.Second

// A gossiper runs memberlist over the sessions. It spreads this node's Profile, and tells the Roster who is alive.
type gossiper struct {
	config    Config
	tasks     *tasks
	sessions  *session.Manager
	roster    *Roster
	profile   *Profile
	transport *gossip.Transport
	list      *memberlist.Memberlist
}

func newGossiper(config Config, tasks *tasks, sessions *session.Manager, roster *Roster, profile *Profile) *gossiper {
	return &gossiper{config: config, tasks: tasks, sessions: sessions, roster: roster, profile: profile}
}

// start creates the memberlist, whose user data are the records of a replicated log.
func (g *gossiper) start(records *replog.Log) (err error) {
	g.transport = gossip.New(g.profile.id, g.sessions)
	g.sessions.Handle(gossip.Topic, noAnswer(g.transport.TakePacket))
	g.sessions.Handle(topicMetadata, noAnswer(g.roster.onMetadata))
	g.list, err = memberlist.Create(g.memberlistConfig(delegate{records, g.roster, g.profile}))
	return err
}

func (g *gossiper) memberlistConfig(d delegate) *memberlist.Config {
	pace := g.config.Pace
	m := memberlist.DefaultLANConfig()
	m.Name = string(g.profile.id)
	m.RequireNodeNames = true
	m.Transport = g.transport
	m.Delegate = d
	m.Events = d
	m.Alive = d
	m.Logger = slog.NewLogLogger(g.config.Log.With("component", "memberlist").Handler(), slog.LevelDebug)
	m.EnableCompression = false // the transport drops compressed messages
	m.DisableTcpPings = true    // packets and streams share one session, so a TCP ping adds nothing
	m.ProbeInterval = pace
	m.ProbeTimeout = pace * 3 / 5
	m.SuspicionMult = 2
	m.GossipInterval = pace / 5
	m.RetransmitMult = 3 // fewer retransmits make a small team slow to notice that a member is gone
	m.PushPullInterval = 240 * pace
	m.UDPBufferSize = gossip.MaxPacket - 100 // sessions can carry large packets, and fewer packets mean fewer wake-ups
	m.TCPTimeout = exchangeTimeout
	if g.config.Metered {
		m.ProbeInterval = 12 * pace
		m.PushPullInterval = 0
		m.RetransmitMult = 1
	}
	return m
}

// greet sends this node's metadata to a peer whose session has begun.
func (g *gossiper) greet(id identity.ID) {
	g.transport.Introduce(id, g.profile.metadata())
	g.sessions.Tell(id, topicMetadata, g.profile.metadata()) // its memberlist may have metadata from before a restart
}

// announceTask returns the background task that broadcasts this node's metadata when it changes. If the local address
// has changed, the task also checks all sessions, and calls onMove.
func (g *gossiper) announceTask(onMove func()) func() time.Duration {
	sent := g.list.LocalNode().Meta
	address := g.config.Local()
	return func() time.Duration {
		if now := g.config.Local(); now != address {
			address = now
			g.sessions.CheckAfterMove(2 * time.Second)
			onMove()
		}
		if now := g.profile.metadata(); !bytes.Equal(now, sent) {
			sent = now
			for id := range g.sessions.Peers() {
				g.sessions.Tell(id, topicMetadata, now)
			}
			g.list.UpdateNode(time.Nanosecond) // don't wait: the broadcast continues after the timeout
		}
		return idleInterval
	}
}

// checkSessions detects a network outage early. While memberlist rates this node as unhealthy (its probes get no replies),
// checkSessions pings the idle sessions and closes those that do not answer. Left alone, dead sessions would stay open, and
// memberlist may spend minutes probing members without a session first. It returns the delay until its next run.
func (g *gossiper) checkSessions() time.Duration {
	const idle, timeout = 10 * time.Second, 10 * time.Second // both are long, since a member may only be busy
	isHealthy := g.list.GetHealthScore() == 0
	// A metered node probes too rarely for the health score to show an outage. So it always pings, which costs few bytes.
	if isHealthy && g.config.Metered {
		g.sessions.Check(2*idle, timeout)
		return 2 * g.config.Pace
	}
	if isHealthy || len(g.sessions.Peers()) == 0 {
		return idleInterval
	}
	g.sessions.Check(idle, timeout)
	g.tasks.pause(g.config.Pace)
	return 0
}

// recheck handles a connected member that memberlist takes for dead. If the member is frozen, it loses its session.
// Otherwise an exchange lets it refute that. On a congested link memberlist takes everybody for dead, and the exchanges
// alone would keep the link congested, so they wait.
func (g *gossiper) recheck(id identity.ID) {
	if g.sessions.IsCongested(id) {
		g.checkSession(id)
		return
	}
	g.exchange(id)
}

// checkSession closes the session with a member that stays silent. memberlist needs 3 * Pace to declare a member dead, so a
// frozen one has been idle for long enough.
func (g *gossiper) checkSession(id identity.ID) {
	g.sessions.CheckPeer(id, 3*g.config.Pace, exchangeTimeout)
}

// exchange swaps member lists with a member (memberlist's push/pull), then schedules dialling the newly learnt nodes.
func (g *gossiper) exchange(id identity.ID) {
	g.checkSession(id)
	began := time.Now()
	if _, err := g.list.Join([]string{gossip.Address(id)}); err != nil {
		if time.Since(began) < exchangeTimeout {
			g.sessions.Drop(id) // the member has a session, but refuses
		}
		return
	}
	g.roster.listReceived()
}

// listReceived makes the nodes that a member list has named due for dialling.
func (r *Roster) listReceived() {
	r.mu.Lock()
	defer r.unlockAndNotify()
	r.listsReceived++
	for _, p := range r.peers {
		if !p.met {
			p.nextDial = time.Time{}
		}
	}
}

// onMetadata handles a topicMetadata message, in which a member sends its own metadata.
func (r *Roster) onMetadata(from identity.ID, metadata []byte) {
	m := parseMetadata(from, metadata)
	r.mu.Lock()
	defer r.unlockAndNotify()
	p := r.peers[from]
	if p == nil {
		return
	}
	p.sentMetadata = true
	// These two are not taken from gossip, which may be stale or forged.
	p.ModelDown = m.ModelDown
	p.Metered = m.Metered
	m.Since = p.Since
	p.applyMetadata(m)
}

// delegate implements memberlist's callbacks. They run under memberlist's lock, so they must not call memberlist. The
// replicated log supplies those for user data: NotifyMsg, GetBroadcasts, LocalState and MergeRemoteState.
type delegate struct {
	*replog.Log
	roster  *Roster
	profile *Profile
}

func (d delegate) NodeMeta(int) []byte             { return d.profile.metadata() }
func (d delegate) NotifyJoin(n *memberlist.Node)   { d.roster.setAlive(memberOf(n), true) }
func (d delegate) NotifyUpdate(n *memberlist.Node) { d.roster.setAlive(memberOf(n), true) }
func (d delegate) NotifyLeave(n *memberlist.Node)  { d.roster.setAlive(memberOf(n), false) }

func memberOf(n *memberlist.Node) Member { return parseMetadata(identity.ID(n.Name), n.Meta) }

var errNotMet = errors.New("no session with this node yet")

// NotifyAlive admits a node to memberlist only if this node has had a session with it. Other nodes are dialled later.
func (d delegate) NotifyAlive(n *memberlist.Node) error {
	id := identity.ID(n.Name)
	if n.Name+"/"+n.Address() != gossip.Address(id) {
		return errors.New("made up: the address does not belong to the id")
	}
	if id == d.profile.id || d.roster.heardOf(n) {
		return nil
	}
	return errNotMet
}

// heardOf records a node that gossip has named, and reports whether this node has met it.
func (r *Roster) heardOf(n *memberlist.Node) (hasMet bool) {
	id := identity.ID(n.Name)
	r.mu.Lock()
	_, isKnown := r.peers[id]
	p := r.entry(id)
	if p.met {
		r.mu.Unlock()
		return true
	}
	defer r.unlockAndNotify()
	if !isKnown { // wait before dialling: a new node dials all members itself (see exchange)
		p.nextDial = time.Now().Add(r.pace)
	}
	if url := memberOf(n).URL; url != "" && len(p.urls) < maxURLs && !slices.Contains(p.urls, url) {
		p.urls = append(p.urls, url)
	}
	return false
}

// setAlive records what memberlist says about a node.
func (r *Roster) setAlive(m Member, isAlive bool) {
	m.Since = time.Now()
	isConnected := r.sessions.IsConnected(m.ID)
	r.mu.Lock()
	defer r.unlockAndNotify()
	p := r.peers[m.ID]
	before, wasAlive := r.alive[m.ID]
	switch {
	case !isAlive:
		delete(r.alive, m.ID)
	case wasAlive:
		m.Since = before.Since
		r.alive[m.ID] = m
	default:
		if p != nil && !isConnected {
			p.awaitSession(m.Since)
		}
		r.alive[m.ID] = m
	}
	if p == nil {
		return
	}
	p.applyGossip(m)
	if !isAlive {
		p.nextDial = time.Time{} // dial the member now, to check that it is really offline
		time.AfterFunc(shownOffline, r.Changed)
	}
}
