package cluster

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/session"
)

// Member is one node of the cluster.
type Member struct {
	ID           identity.ID
	Name         string
	Program      string       // Caucus version, such as 1.2.0; "" if the member has not connected since this node started
	Kind         string       // kind of the member's model
	URL          string       // where others can reach it
	Version      uint32       // changes whenever the member's model does
	LabelsDigest LabelsDigest // summary of the member's labelled rows
	Online       bool
	Left         bool      // the member announced its shutdown, so nobody waits for it
	NeverMet     bool      // this node knows the member only from a teammate; see Cluster.Introduce
	Since        time.Time // when the member went online or offline
	Via          string    // name of the relay to this member; "" for a direct session
	Problem      error     // why the last dial failed; nil if the member is connected or was not dialled yet

	Incompatible *session.VersionError // set while the member has another protocol; it then counts as offline

	ModelDown bool // the member says that its model server does not respond
	Metered   bool // see Config.Metered

	isPublic  bool        // the member says that URL is its public one; see hasTunnel
	lastRelay identity.ID // the member whose tunnel carried the last session, or ""; see Cluster.LostRelay
}

// shownOffline is how long Members still lists a member that went offline.
const shownOffline = 10 * time.Minute

// roster is the mutable state of a Cluster.
type roster struct {
	alive                 map[identity.ID]Member // the nodes that memberlist reports as alive
	known                 map[identity.ID]*peerState
	onDisk                []contact              // the contacts as last saved; see IsKnownMember
	isPinned              func(identity.ID) bool // reports whether a member must never be forgotten; see KeepContacts
	removed               []identity.ID          // members removed from the team, the newest last
	removals              []storedRemoval        // who removed whom, the newest last
	admin                 adminState
	history               history // read it with Cluster.currentHistory
	wanted                *wanted
	tags                  []TeamTag    // the team's tokens so far; read them with Cluster.teamTags
	version               uint32       // version of this node's model
	announced             bool         // peers may have seen the current version, so ModelChanged must increment it
	labelsDigest          LabelsDigest // summary of this node's labelled rows
	modelDown             bool
	observers             []func()
	woken                 time.Time       // when all missing members were last scheduled for dialling; see wake
	firstNudge, lastNudge time.Time       // see Cluster.RedialOnRequest
	isWakeDue             bool            // RedialSoon has scheduled the next call of wake
	listsReceived         int             // number of member lists received from peers; see Cluster.exchange
	typed                 map[string]bool // URLs that the user typed; only these may be dialled through a web proxy
}

// peerState is what this node knows about another node.
type peerState struct {
	Member                 // Online and Via are not stored here: Cluster.others computes them
	met          bool      // the peer has had a session since this node started, so it counts as a member
	urls         []string  // URLs to dial, the newest first; see addURL
	nearby       string    // URL found by local discovery; "" once the session has ended
	lastSeen     time.Time // time of the last session (only the date survives a restart); zero if known only from gossip
	nextDial     time.Time // when to dial the peer next, if it is not connected by then
	givenUp      time.Time // since when the peer is offline, whatever memberlist says; reset by a new session
	tokenChanged bool      // this node has got a new team secret since its last session with the peer
	sentMetadata bool      // the peer has sent its metadata directly during the current session
	hasFalsePin  bool      // during the current session, the peer has named an administrator without proof
	isApart      bool      // since its last session, the peer has shown a removal that does not count

	provedToken   ledger.TokenID // of its last handshake with this node; see Cluster.rights
	hasRivalToken bool           // see Cluster.Rivals
	lastHandshake time.Time      // when it last proved its key to this node, with any protocol; see incompatible.go
}

// isListed reports whether the peer counts as a member of the running team.
func (k *peerState) isListed() bool { return k.met && !k.Left && !k.Since.IsZero() }

// maxVersionGap distinguishes a model update from a restart. Member.Version starts at a random number in each run of a node,
// and counts up. So two versions that are at least this far apart come from different runs, and cannot be ordered.
const maxVersionGap = 100

// applyGossip stores a peer's metadata that came through memberlist. Such gossip may be from before the peer's restart, or
// have an old URL. So once the peer has sent its metadata directly, gossip is used only if its version is clearly newer.
func (k *peerState) applyGossip(m Member) {
	ahead := m.Version - k.Version
	isNewer := 0 < ahead && ahead < maxVersionGap || ahead == 0 && m.LabelsDigest.Sequence > k.LabelsDigest.Sequence
	if k.sentMetadata && !isNewer {
		k.Since = m.Since
		return
	}
	k.applyMetadata(m)
}

// applyMetadata stores a peer's metadata unless it is stale. Gossip and direct messages can arrive out of order.
func (k *peerState) applyMetadata(m Member) {
	if behind := k.Version - m.Version; 0 < behind && behind < maxVersionGap || behind == 0 && m.LabelsDigest.Sequence < k.LabelsDigest.Sequence {
		k.Since = m.Since
		return
	}
	if k.URL != "" && k.URL != m.URL { // dial a new URL now: it may be a tunnel that makes the relay unnecessary
		k.nextDial = time.Time{}
	}
	k.Kind, k.URL, k.Version, k.LabelsDigest, k.Since = m.Kind, m.URL, m.Version, m.LabelsDigest, m.Since
	k.isPublic = m.isPublic
	k.addURL(m.URL)
}

// entry returns the state of a peer, creating it if needed. If the map is full, it evicts the least recently seen peer.
func (s *roster) entry(id identity.ID) *peerState {
	if k := s.known[id]; k != nil {
		return k
	}
	if len(s.known) >= 2*session.MaxSessions {
		delete(s.known, slices.MinFunc(slices.Collect(maps.Keys(s.known)), func(a, b identity.ID) int {
			return s.known[a].lastSeen.Compare(s.known[b].lastSeen)
		}))
	}
	k := &peerState{Member: Member{ID: id}}
	s.known[id] = k
	return k
}

// Self returns this node as the others see it.
func (c *Cluster) Self() Member {
	c.mu.Lock()
	version, labels, modelDown := c.version, c.labelsDigest, c.modelDown
	c.mu.Unlock()
	return Member{
		ID: c.self, Name: c.config.Folder.Name(), Kind: c.config.Kind, Program: caucus.Version, URL: c.url(),
		Version: version, LabelsDigest: labels, Online: true, ModelDown: modelDown,
	}
}

// others returns the known peers for which test returns true, sorted by name. test may modify m.
func (c *Cluster) others(test func(m *Member, k *peerState, hasSession bool) bool) (members []Member) {
	connected := c.sessions.Peers()
	reconnecting := c.sessions.Reconnecting()
	c.mu.Lock()
	defer c.mu.Unlock()
	var m Member
	for id, k := range c.known {
		relay, here := connected[id]
		m = k.Member
		m.Online = !c.isOffline(k, here, slices.Contains(reconnecting, id))
		if here {
			m.Incompatible = nil
		}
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

// wasSeen is a filter for Cluster.others. It selects all peers that ever had a session, online or not.
func wasSeen(_ *Member, k *peerState, _ bool) bool { return !k.lastSeen.IsZero() }

// Members returns the other members that are online, or went offline in the last 10 minutes without a goodbye.
func (c *Cluster) Members() []Member {
	members, _ := c.MembersAndAway()
	return members
}

// Away returns the known members that are not connected. Unless they said goodbye, they may be back at any moment.
func (c *Cluster) Away() []Member {
	_, away := c.MembersAndAway()
	return away
}

// MembersAndAway returns Members and Away from one snapshot. Every known member is in at least one of the lists.
func (c *Cluster) MembersAndAway() (members, away []Member) {
	members = c.others(func(m *Member, k *peerState, hasSession bool) bool {
		counts := k.isListed() && (m.Online || time.Since(m.Since) <= shownOffline)
		if !k.lastSeen.IsZero() && !(hasSession && counts) {
			gone := *m
			gone.Online, gone.Since = false, k.lastSeen
			away = append(away, gone)
		}
		return counts
	})
	slices.SortFunc(away, byName)
	return members[:min(len(members), session.MaxSessions)], away
}

func byName(a, b Member) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) }

// NumJoining returns the number of nodes that are known from gossip, but have not had a session yet.
func (c *Cluster) NumJoining() int {
	return len(c.others(func(_ *Member, k *peerState, _ bool) bool { return k.lastSeen.IsZero() }))
}

// IsKnownMember reports whether a node has been a member, and has neither left permanently nor been forgotten. Once
// IsKnownMember is false, callers delete their copies of the member's model and model card. So IsKnownMember stays true
// until the member list is saved (or saving fails). Otherwise, after a crash, the saved list could name a member whose
// files are already deleted.
func (c *Cluster) IsKnownMember(id identity.ID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.known[id]
	return k != nil && !k.lastSeen.IsZero() || slices.ContainsFunc(c.onDisk, func(k contact) bool { return k.ID == id })
}

// IsConnected reports whether this node has an open session with a member.
func (c *Cluster) IsConnected(id identity.ID) bool { return c.sessions.IsConnected(id) }

// Name returns the name of a member, or "" if it is not known.
func (c *Cluster) Name(id identity.ID) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if k := c.known[id]; k != nil {
		return k.Name
	}
	return ""
}

// NameOrID returns the name of a member or of this node, or the beginning of its ID if it is not known.
func (c *Cluster) NameOrID(id identity.ID) string {
	if id == c.self {
		return c.config.Folder.Name()
	}
	return cmp.Or(c.Name(id), printable(id.Short()))
}

// onSessionStart marks a peer as connected, and sends it this node's metadata.
func (c *Cluster) onSessionStart(id identity.ID, name, program string, token identity.Token) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.entry(id)
	if m, ok := c.alive[id]; ok {
		k.applyGossip(m)
	}
	k.Name, k.Program, k.Left, k.NeverMet, k.Problem = printable(name), printable(program), false, false, nil
	c.removed = slices.DeleteFunc(c.removed, func(other identity.ID) bool { return other == id }) // in case it was removed, then reinvited
	k.met, k.tokenChanged, k.lastSeen, k.givenUp, c.announced = true, false, time.Now(), time.Time{}, true
	k.isApart = false
	k.Incompatible = nil
	k.lastHandshake = k.lastSeen
	k.hasRivalToken = false
	k.provedToken = ledger.IDOf(token)
	c.noteReunion(id)
	k.nextDial = k.lastSeen.Add(2 * c.config.Pace) // give memberlist a moment to learn of the peer
	if c.listsReceived == 0 {
		k.nextDial = k.lastSeen
	}
	c.running.Go(func() {
		c.Changed()
		c.gossip.Introduce(id, c.metadata())
		c.sessions.Tell(id, topicMetadata, c.metadata()) // the peer's memberlist may have metadata from before a restart
		c.records.Repair(id)
		c.tellPin(id)
		c.tellDigest(id, c.historyDigest())
		c.learnTokenNumber(id)
		c.askForResignation(id)
	})
}

// onSessionEnd records when the peer was last seen, and schedules a redial.
func (c *Cluster) onSessionEnd(id identity.ID) {
	c.mu.Lock()
	defer c.unlockAndNotify()
	if k := c.known[id]; k != nil && k.met {
		k.lastSeen, k.nextDial, k.nearby, k.sentMetadata = time.Now(), time.Now().Add(c.config.Pace), "", false
		k.hasFalsePin = false
	}
}

// onGoodbye handles a peer's message that it is shutting down. A peer that leaves the team permanently is forgotten.
func (c *Cluster) onGoodbye(id identity.ID, how []byte) {
	c.sessions.ExpectEnd(id)
	c.mu.Lock()
	if string(how) == leavePermanently {
		delete(c.known, id)
		c.unlockAndSave()
		c.sessions.Drop(id)
		return
	}
	if k := c.known[id]; k != nil {
		k.Left = true
	}
	c.unlockAndNotify()
}
