package cluster

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// Member is one node of the cluster.
type Member struct {
	ID      identity.ID
	Name    string
	Program string // version of its program, such as 0.1.0; "" if it was not here since this node started
	Kind    string // of its model
	URL     string // where others can reach it
	Version uint32 // changes with its model
	News    News   // about its labels
	Online  bool
	Left    bool      // it said goodbye, so nobody waits for it
	Since   time.Time // it is online or offline
	Via     string    // name of the member that relays to it
	Problem error     // why the last call failed; nil if it is here, or was not called yet
}

// shownOffline is how long a member that is gone still counts as missing.
const shownOffline = 10 * time.Minute

// roster is what changes while the cluster runs.
type roster struct {
	alive     map[identity.ID]Member // a copy of what memberlist says
	known     map[identity.ID]*known
	filed     []contact              // what the state folder says of them: see Knows
	keeps     func(identity.ID) bool // see KeepContacts
	removed   []identity.ID          // from the team, the newest last
	version   uint32                 // of this node's model
	isKnown   bool                   // the cluster has started or had a session, so somebody may have seen that version
	news      News                   // about its labels
	observers []func()
	woken     time.Time       // when all missing members were called at once
	lists     int             // how many members have told this node about all others
	typed     map[string]bool // URLs that a person typed: a web proxy may lead there
}

// known is what this node knows about another one.
type known struct {
	Member            // but Online and Via, which Members works out
	met     bool      // there was a session since this node started: it counts
	urls    []string  // where it may be called, the newest first: see addURL
	nearby  string    // where it was found in the local network; "" when the session has ended
	seen    time.Time // with a session, at least that day; zero if others only talked about it
	next    time.Time // to call it, if it is not here then
	givenUp time.Time // when calls to it had failed for long enough to call it offline; zero since its last session began
	missed  bool      // this node has got a new token since their last session
	hasTold bool      // it has told its news itself, and its session has not ended since
}

// nearVersions is how far apart two versions of one start may be. They count up, and begin at random with each start.
const nearVersions = 100

// overhear takes what memberlist says. That may be from before a restart, or have an old URL. So once the member has told
// its news itself, gossip counts only if it is clearly newer.
func (k *known) overhear(m Member) {
	ahead := m.Version - k.Version
	isNewer := 0 < ahead && ahead < nearVersions || ahead == 0 && m.News.Turn > k.News.Turn
	if k.hasTold && !isNewer {
		k.Since = m.Since
		return
	}
	k.hear(m)
}

// hear takes news. They come by gossip and directly, so older ones may come last.
func (k *known) hear(m Member) {
	if behind := k.Version - m.Version; 0 < behind && behind < nearVersions || behind == 0 && m.News.Turn < k.News.Turn {
		k.Since = m.Since
		return
	}
	if k.URL != "" && k.URL != m.URL { // perhaps its tunnel has opened, and it needs no relay any more
		k.next = time.Time{}
	}
	k.Kind, k.URL, k.Version, k.News, k.Since = m.Kind, m.URL, m.Version, m.News, m.Since
	k.addURL(m.URL)
}

// entry returns what is known about a node. If there is too much, it forgets the node that was
// not here for the longest time.
func (s *roster) entry(id identity.ID) *known {
	if k := s.known[id]; k != nil {
		return k
	}
	if len(s.known) >= 2*session.MaxSessions {
		delete(s.known, slices.MinFunc(slices.Collect(maps.Keys(s.known)), func(a, b identity.ID) int {
			return s.known[a].seen.Compare(s.known[b].seen)
		}))
	}
	k := &known{Member: Member{ID: id}}
	s.known[id] = k
	return k
}

// Self returns this node as the others see it.
func (c *Cluster) Self() Member {
	c.mu.Lock()
	version, news := c.version, c.news
	c.mu.Unlock()
	return Member{ID: c.self, Name: c.config.Folder.Name(), Kind: c.config.Kind, Program: caucus.Version, URL: c.url(), Version: version, News: news, Online: true}
}

// others returns the known nodes that pass a test, by name. The test may change what is returned.
func (c *Cluster) others(test func(m *Member, k *known, hasSession bool) bool) (members []Member) {
	connected := c.sessions.Peers()
	c.mu.Lock()
	defer c.mu.Unlock()
	var m Member
	for id, k := range c.known {
		relay, here := connected[id]
		m = k.Member
		m.Online = !c.isOffline(k, here)
		if !k.givenUp.IsZero() {
			m.Since = k.givenUp
		}
		if c.known[relay] != nil {
			m.Via = c.known[relay].Name
		}
		if test(&m, k, here) {
			members = append(members, m)
		}
	}
	slices.SortFunc(members, byName)
	return members
}

// wasHere passes all members that are not forgotten (see save), whether they are here or not.
func wasHere(_ *Member, k *known, _ bool) bool { return !k.seen.IsZero() }

// Members returns the others that count: who is online, and who is gone for less than 10
// minutes without a goodbye.
func (c *Cluster) Members() []Member {
	members, _ := c.MembersAndAway()
	return members
}

// Away returns the members that are not here, or not yet. Some of them said goodbye; the others
// may come back at any moment.
func (c *Cluster) Away() []Member {
	_, away := c.MembersAndAway()
	return away
}

// MembersAndAway returns both lists as they are at one moment. Each member that this node knows is in one of them at least.
func (c *Cluster) MembersAndAway() (members, away []Member) {
	members = c.others(func(m *Member, k *known, hasSession bool) bool {
		counts := k.met && !k.Left && !m.Since.IsZero() && (m.Online || time.Since(m.Since) <= shownOffline)
		if !k.seen.IsZero() && !(hasSession && counts) {
			gone := *m
			gone.Online, gone.Since = false, k.seen
			away = append(away, gone)
		}
		return counts
	})
	slices.SortFunc(away, byName)
	return members[:min(len(members), session.MaxSessions)], away
}

func byName(a, b Member) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) }

// Coming returns how many nodes this one has heard of, and is about to meet.
func (c *Cluster) Coming() int {
	return len(c.others(func(_ *Member, k *known, _ bool) bool { return k.seen.IsZero() }))
}

// Knows reports whether a node was in the team, and has neither left for good nor been forgotten. That counts only
// once it is written down, or the disk has failed: the callers delete cards and copies, and a node that is killed in
// between would wait for members of whom it has nothing.
func (c *Cluster) Knows(id identity.ID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.known[id]
	return k != nil && !k.seen.IsZero() || slices.ContainsFunc(c.filed, func(k contact) bool { return k.ID == id })
}

// Name returns the name of a member, or "" if it is not known.
func (c *Cluster) Name(id identity.ID) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if k := c.known[id]; k != nil {
		return k.Name
	}
	return ""
}

// met notes that a session begins.
func (c *Cluster) met(id identity.ID, name, program string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.entry(id)
	if m, ok := c.alive[id]; ok {
		k.overhear(m)
	}
	k.Name, k.Program, k.Left, k.Problem = printable(name), printable(program), false, nil
	c.removed = slices.DeleteFunc(c.removed, func(other identity.ID) bool { return other == id }) // it has got a new link
	k.met, k.missed, k.seen, k.givenUp, c.isKnown = true, false, time.Now(), time.Time{}, true
	k.next = k.seen.Add(2 * c.config.Pace) // memberlist needs a moment to hear of it
	if c.lists == 0 {
		k.next = k.seen
	}
	c.running.Go(func() {
		c.Changed()
		c.gossip.Introduce(id, c.metadata())
		c.sessions.Tell(id, topicNews, c.metadata()) // memberlist may still believe what it heard before a restart
	})
}

// lost notes that a session ended.
func (c *Cluster) lost(id identity.ID) {
	c.mu.Lock()
	defer c.unlockChanged()
	if k := c.known[id]; k != nil && k.met {
		k.seen, k.next, k.nearby, k.hasTold = time.Now(), time.Now().Add(c.config.Pace), "", false
	}
}

// left notes that a member says goodbye.
func (c *Cluster) left(id identity.ID, how []byte) {
	c.mu.Lock()
	if string(how) == forGood {
		delete(c.known, id)
		c.unlockForgotten()
		c.sessions.Drop(id)
		return
	}
	if k := c.known[id]; k != nil {
		k.Left = true
	}
	c.unlockChanged()
}
