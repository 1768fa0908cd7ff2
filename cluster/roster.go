package cluster

import (
	"maps"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/cluster/session"
	"caucus/cluster/state"
)

// A Roster knows the other nodes: which are members, which are online, and where they are.
type Roster struct {
	sessions *session.Manager
	pace     time.Duration

	// mu guards the fields below. No callback runs while it is held, and no method of sessions.
	mu            sync.Mutex
	state         membership.State
	peers         map[identity.ID]*peer  // the members, and the nodes that gossip has named
	alive         map[identity.ID]Member // the nodes that memberlist reports as alive
	typed         map[string]bool        // URLs that the user typed; only these may be dialled through a web proxy
	onDisk        []contact              // the contacts as last saved; see IsKnownMember
	listsReceived int                    // number of member lists received from peers; see gossiper.exchange
	observers     []func()
}

func newRoster(saved saved, links []identity.Link, pace time.Duration) *Roster {
	r := &Roster{
		pace:   pace,
		state:  saved.state,
		peers:  map[identity.ID]*peer{},
		alive:  map[identity.ID]Member{},
		typed:  map[string]bool{},
		onDisk: saved.contacts,
	}
	for _, contact := range saved.contacts {
		p := r.entry(contact.ID)
		p.urls = contact.URLs
		p.lastSeen = contact.lastSeen()
		p.Left = contact.Left
		p.lastRelay = contact.Relay
		for _, url := range contact.Typed {
			r.typed[url] = true
		}
	}
	for _, link := range links { // one is enough to join, but the others' members may need the web proxy, too
		if !link.Discovered {
			r.typed[link.URL] = true
		}
	}
	return r
}

// OnChange registers f to be called whenever the result of Self, Members, Away or IsKnownMember may have changed. f is
// not called while the cluster is idle, and must not block.
func (r *Roster) OnChange(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observers = append(r.observers, f)
}

// Changed notifies the observers. Call it when the result of Config.Local or Config.Public has changed.
func (r *Roster) Changed() {
	r.mu.Lock()
	r.unlockAndNotify()
}

// unlockAndNotify unlocks r.mu and notifies the observers. Use it after a change.
func (r *Roster) unlockAndNotify() {
	observers := r.observers
	r.mu.Unlock()
	for _, f := range observers {
		f()
	}
}

// Membership returns who belongs to the team now.
func (r *Roster) Membership() membership.State {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state
}

// apply changes the membership, and carries out the effects on the roster. Keeper.update does the others.
func (r *Roster) apply(e membership.Event) membership.Effects {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.applyLocked(e)
}

func (r *Roster) applyLocked(e membership.Event) membership.Effects {
	next, effects := r.state.Apply(e)
	r.state = next
	if effects.ForgetAll {
		clear(r.peers)
	}
	for _, id := range effects.Forget {
		delete(r.peers, id)
	}
	if effects.Redial {
		for _, p := range r.peers {
			p.Problem = nil
			p.nextDial = time.Time{}
		}
	}
	return effects
}

// setToken changes the token in the folder and in the membership at once, so that nobody sees them differ. Readers
// wait for the disk meanwhile, as those of Folder.Token do. The token takes effect even if saving it fails.
func (r *Roster) setToken(folder *state.Folder, e membership.TokenSet) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.applyLocked(e)
	return folder.SetToken(e.Token, e.Number)
}

// entry returns a peer, creating it if needed. If the map is full, it evicts the least recently seen one. The caller
// must hold r.mu.
func (r *Roster) entry(id identity.ID) *peer {
	if p := r.peers[id]; p != nil {
		return p
	}
	if len(r.peers) >= 2*session.MaxSessions {
		byAge := func(a, b *peer) int { return a.lastSeen.Compare(b.lastSeen) }
		oldest := slices.MinFunc(slices.Collect(maps.Values(r.peers)), byAge)
		r.applyLocked(membership.Forgotten{ID: oldest.ID})
	}
	p := &peer{Member: Member{ID: id}}
	r.peers[id] = p
	return p
}

// edit changes a peer, creating it if needed. It notifies nobody.
func (r *Roster) edit(id identity.ID, change func(*peer)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(r.entry(id))
}

// addresses returns the URLs at which a member may be dialled, the newest first.
func (r *Roster) addresses(id identity.ID) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.entry(id).urls
}

func (r *Roster) isTyped(url string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.typed[url]
}

func (r *Roster) setTyped(link identity.Link) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.typed[link.URL] = !link.Discovered
}

// introduce adds an absent member if the team accepts it, and the roster has room.
func (r *Roster) introduce(e membership.Introduced) (isMember, isNew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case !r.state.Accepts(e):
		return false, false
	case r.state.IsMember(e.ID):
		return true, false
	case len(r.peers) >= session.MaxSessions:
		return false, false
	}
	r.applyLocked(e)
	p := r.entry(e.ID)
	p.lastSeen = time.Now()
	p.Left = true
	return true, true
}

// sessionStarted marks a peer as connected. It notifies nobody, since its caller holds the lock of the sessions.
func (r *Roster) sessionStarted(id identity.ID, name, program string, token identity.Token) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.entry(id)
	r.applyLocked(membership.SessionStarted{Peer: id, Name: name, Token: token})
	if m, ok := r.alive[id]; ok {
		p.applyGossip(m)
	}
	now := time.Now()
	p.Program = membership.Printable(program)
	p.Left = false
	p.BackBy = time.Time{}
	p.Problem = nil
	p.Incompatible = nil
	p.met = true
	p.lastSeen = now
	p.lastHandshake = now
	p.givenUp = time.Time{}
	p.nextDial = now.Add(2 * r.pace) // give memberlist a moment to learn of the peer
	if r.listsReceived == 0 {
		p.nextDial = now
	}
}

// sessionEnded records when a peer was last seen, and schedules a redial.
func (r *Roster) sessionEnded(id identity.ID) {
	r.mu.Lock()
	defer r.unlockAndNotify()
	r.applyLocked(membership.SessionEnded{Peer: id})
	if p := r.peers[id]; p != nil && p.met {
		p.lastSeen = time.Now()
		p.nextDial = p.lastSeen.Add(r.pace)
		p.nearby = ""
		p.sentMetadata = false
	}
}

// restartTimeout is how long a restart may take, which includes opening a tunnel again.
const restartTimeout = 30 * time.Second

// markLeft records that a peer has said goodbye.
func (r *Roster) markLeft(id identity.ID, restarts bool) {
	r.mu.Lock()
	defer r.unlockAndNotify()
	if p := r.peers[id]; p != nil {
		p.Left = true
		if restarts {
			p.BackBy = time.Now().Add(restartTimeout)
		}
	}
}
