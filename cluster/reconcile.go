package cluster

import (
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/nearby"
	"caucus/cluster/session"
)

// A Dialer decides whom to dial, and when. One loop compares the team that this node wants with the sessions that it
// has:
//
//	join links (join_links.go)  ─┐
//	saved members (dial.go)      │
//	DNS names (seeds.go)         ├─> reconcile: dial what is missing, once its backoff has passed
//	local network (nearby.go)   ─┘
//
// An attempt runs once, and never retries or sleeps.
type Dialer struct {
	config    Config
	tasks     *tasks
	sessions  *session.Manager
	roster    *Roster
	joiner    *Joiner
	gossiper  *gossiper
	multicast *nearby.Network
	started   time.Time

	mu                    sync.Mutex
	woken                 time.Time // when all missing members were last scheduled for dialling; see wake
	isWakeDue             bool      // RedialSoon has scheduled the next call of wake
	firstNudge, lastNudge time.Time // see RedialOnRequest
}

// maxBackoff bounds the pause between two dials of an address. So a team merges that soon after any partition, and an
// address that fails for a day gets fewer than 400 requests.
const maxBackoff = 5 * time.Minute

// backoff returns the pause between two dials of an address that has been missing for a while. Each dial may count
// against a tunnel's quota. For a minute, the pause is 4 s if the dial is urgent, and else 10 s. Then it grows by a
// tenth of the further time.
func (c *Config) backoff(missing time.Duration, isUrgent bool) time.Duration {
	pause := 4 * c.Pace
	if isUrgent {
		pause = c.Pace * 8 / 5
	}
	growth := max(0, missing-c.minute()) / 10
	if c.Metered { // a whole class shares the quota
		growth *= 2
	}
	return min(pause+growth, maxBackoff)
}

// minute is a minute at the usual pace.
func (c *Config) minute() time.Duration { return 24 * c.Pace }

// RedialSoon makes all dials due within 5 s. Call it when the user does something. Calls that follow each other closely
// share one round of dials.
func (d *Dialer) RedialSoon() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.isWakeDue {
		d.isWakeDue = true
		time.AfterFunc(2*d.config.Pace-min(time.Since(d.woken), 2*d.config.Pace), d.wake)
	}
}

// RedialOnRequest is RedialSoon for a request, which a program may repeat all day. It counts only during the first
// minute of a series of requests, which a pause of a minute ends.
func (d *Dialer) RedialOnRequest() {
	d.mu.Lock()
	if time.Since(d.lastNudge) > d.config.minute() {
		d.firstNudge = time.Now()
	}
	d.lastNudge = time.Now()
	isDue := time.Since(d.firstNudge) <= d.config.minute()
	d.mu.Unlock()
	if isDue {
		d.RedialSoon()
	}
}

// wake makes all dials due. It runs at the start, after a network change, and from RedialSoon.
func (d *Dialer) wake() {
	d.mu.Lock()
	d.woken = time.Now()
	d.isWakeDue = false
	d.mu.Unlock()
	d.joiner.wanted.Load().wake()
	d.roster.redialMissing()
}

func (d *Dialer) lastWoken() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.woken
}

// A pass is one run of the loop.
type pass struct {
	config     *Config
	now        time.Time
	sinceStart time.Duration
	sinceWake  time.Duration
	connected  map[identity.ID]identity.ID // the relay of each session, or ""
	next       time.Duration               // until something is due
}

func (p *pass) isConnected(id identity.ID) bool {
	_, ok := p.connected[id]
	return ok
}

// runAgainBy makes the loop run again by a time, or soon.
func (p *pass) runAgainBy(at time.Time) { p.next = min(p.next, max(at.Sub(p.now), p.config.Pace/5)) }

// isDue reports whether a time has come. Either way, the loop runs again by then, or soon.
func (p *pass) isDue(at time.Time) bool {
	p.runAgainBy(at)
	return !p.now.Before(at)
}

// reconcile starts the attempts that are due, and returns the delay until the next one.
func (d *Dialer) reconcile() time.Duration {
	p := &pass{
		config:     &d.config,
		now:        time.Now(),
		sinceStart: time.Since(d.started),
		sinceWake:  time.Since(d.lastWoken()),
		connected:  d.sessions.Peers(),
		next:       idleInterval,
	}
	w := d.joiner.wanted.Load()
	w.mu.Lock()
	defer w.mu.Unlock()
	d.dialLinks(p, w)
	if !d.joiner.isHeld() {
		d.dialMembers(p)
		d.dialSeeds(p, w)
		d.searchNearby(p, w)
	}
	return p.next
}

// dialLinks tries the join links until one has worked.
func (d *Dialer) dialLinks(p *pass, w *wanted) {
	if !w.IsPending {
		return
	}
	isFound := d.roster.hasTeammate(p.connected) && d.joiner.hasOwnLink(w.links)
	if isFound {
		w.nextJoin = time.Time{}
		select {
		case w.found <- struct{}{}:
		default:
		}
	}
	if p.isDue(w.nextJoin) && w.start(d.tasks, &w.joining, d.joiner.followLinks) {
		w.nextJoin = p.now.Add(d.config.backoff(p.sinceStart, true))
	}
}

// dialSeeds keeps looking up the names in the links, and dials the addresses that belong to no known member. So groups
// that have formed apart merge. It dials one at a time, since one member's list has all the others.
func (d *Dialer) dialSeeds(p *pass, w *wanted) {
	hasSources := len(w.links) > 0 || w.tokenFile != nil
	if w.IsPending || !hasSources {
		return
	}
	isAlone := len(p.connected) == 0
	pause := d.config.minute()
	if isAlone || p.sinceWake < d.config.minute() {
		pause = 2 * d.config.Pace
	}
	if p.isDue(w.lookingUp.last.Add(pause)) {
		w.start(d.tasks, &w.lookingUp, d.lookUpSeeds)
	}
	var first *seed
	for _, s := range w.missingSeeds(p, d.roster) {
		isEarlier := first == nil || s.nextDial.Before(first.nextDial)
		if p.isDue(s.nextDial) && isEarlier {
			first = s
		}
	}
	if first != nil && w.start(d.tasks, &w.dialling, func(w *wanted) { d.dialSeed(w, first) }) {
		first.nextDial = p.now.Add(d.config.backoff(p.now.Sub(first.missingSince), isAlone))
	}
}

// searchNearby searches the local network while a member is missing, or nobody is there. That costs no quota. It
// searches continuously for a minute after wake, and then once a minute.
func (d *Dialer) searchNearby(p *pass, w *wanted) {
	hasSources := d.config.Sources.LocalURLs != nil || d.config.Sources.Multicast
	if !hasSources || d.isNewcomer(w.JoinState) {
		return
	}
	if len(p.connected) > 0 && !d.isAnybodyAway(p) {
		return
	}
	pause := d.config.minute()
	if p.sinceWake <= d.config.minute() {
		pause = d.config.Pace * 3 / 5
	}
	if p.isDue(w.searching.last.Add(pause)) {
		w.start(d.tasks, &w.searching, d.dialNearby)
	}
}

func (d *Dialer) isAnybodyAway(p *pass) bool {
	for id := range d.roster.Membership().Members {
		if !p.isConnected(id) {
			return true
		}
	}
	return false
}
