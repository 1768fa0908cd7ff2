package cluster

import (
	"context"
	"time"

	"caucus/cluster/identity"
)

// One loop decides whom to dial, and when. It compares the team that this node wants with the sessions that it has:
//
//	join links (join_state.go)  ─┐
//	saved members (dial.go)      │
//	DNS names (seeds.go)         ├─> reconcile: dial what is missing, once its backoff has passed
//	local network (nearby.go)   ─┘
//
// An attempt runs once, and never retries or sleeps.

// maxBackoff bounds the pause between two dials of an address. So a team merges that soon after any partition, and an
// address that fails for a day gets fewer than 400 requests.
const maxBackoff = 5 * time.Minute

// backoff returns the pause between two dials of an address that has been missing for a while. Each dial may count
// against a tunnel's quota. For a minute, the pause is 4 s if the dial is urgent, and else 10 s. Then it grows by a
// tenth of the further time.
func (c *Cluster) backoff(missing time.Duration, isUrgent bool) time.Duration {
	pause := 4 * c.config.Pace
	if isUrgent {
		pause = c.config.Pace * 8 / 5
	}
	growth := max(0, missing-c.minute()) / 10
	if c.config.Metered { // a whole class shares the quota
		growth *= 2
	}
	return min(pause+growth, maxBackoff)
}

// minute is a minute at the usual pace.
func (c *Cluster) minute() time.Duration { return 24 * c.config.Pace }

// RedialSoon makes all dials due within 5 s. Call it when the user does something. Calls that follow each other closely
// share one round of dials.
func (c *Cluster) RedialSoon() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isWakeDue {
		c.isWakeDue = true
		time.AfterFunc(2*c.config.Pace-min(time.Since(c.woken), 2*c.config.Pace), c.wake)
	}
}

// RedialOnRequest is RedialSoon for a request, which a program may repeat all day. It counts only during the first
// minute of a series of requests, which a pause of a minute ends.
func (c *Cluster) RedialOnRequest() {
	c.mu.Lock()
	if time.Since(c.lastNudge) > c.minute() {
		c.firstNudge = time.Now()
	}
	c.lastNudge = time.Now()
	isDue := time.Since(c.firstNudge) <= c.minute()
	c.mu.Unlock()
	if isDue {
		c.RedialSoon()
	}
}

// wake makes all dials due. It runs at the start, after a network change, and from RedialSoon.
func (c *Cluster) wake() {
	connected := c.sessions.Peers()
	c.mu.Lock()
	defer c.unlockAndNotify()
	c.woken = time.Now()
	c.isWakeDue = false
	for id, k := range c.known {
		if _, isConnected := connected[id]; !isConnected {
			k.nextDial = time.Time{}
		}
	}
	c.wanted.nextJoin = time.Time{}
	for _, s := range c.wanted.seeds {
		s.nextDial = time.Time{}
	}
}

// A pass is one run of the loop. It holds Cluster.mu.
type pass struct {
	*Cluster
	now       time.Time
	connected map[identity.ID]identity.ID // the relay of each session, or ""
	next      time.Duration               // until something is due
}

// reconcile starts the attempts that are due, and returns the delay until the next one.
func (c *Cluster) reconcile() time.Duration {
	p := &pass{Cluster: c, connected: c.sessions.Peers(), next: idleInterval}
	c.mu.Lock()
	defer c.mu.Unlock()
	p.now = time.Now()
	p.dialLinks()
	if !c.isHeld() {
		p.dialMembers()
		p.dialSeeds()
		p.searchNearby()
	}
	return p.next
}

// isDue reports whether a time has come. Either way, the loop runs again by then, or soon.
func (p *pass) isDue(at time.Time) bool {
	p.next = min(p.next, max(at.Sub(p.now), p.config.Pace/5))
	return !p.now.Before(at)
}

// start runs an attempt in the background, unless the last one of its job still runs. It reports whether it did.
func (p *pass) start(isRunning *bool, attempt func(context.Context, *wanted)) bool {
	if *isRunning {
		return false
	}
	*isRunning = true
	w := p.wanted
	w.attempts.Add(1)
	p.running.Go(func() {
		defer w.attempts.Done()
		attempt(w.ctx, w)
		p.mu.Lock()
		defer p.mu.Unlock()
		*isRunning = false
	})
	return true
}

// dialLinks tries the join links until one has worked.
func (p *pass) dialLinks() {
	w := p.wanted
	if !w.IsPending {
		return
	}
	isFound := p.hasTeammate(p.connected) && p.hasOwnLink(w.links)
	if isFound {
		w.nextJoin = time.Time{}
		select {
		case w.found <- struct{}{}:
		default:
		}
	}
	if p.isDue(w.nextJoin) && p.start(&w.isJoining, p.join) {
		w.nextJoin = p.now.Add(p.backoff(p.now.Sub(p.started), true))
	}
}

// dialMembers dials the known members that have no direct session, and swaps member lists where that is needed.
func (p *pass) dialMembers() {
	hasExchanged := false
	for id, k := range p.known {
		relay, here := p.connected[id]
		if here && k.met { // k.met is false if the peer has just left the team, and its session is still open
			k.lastSeen = p.now
			k.tokenChanged = false
		}
		p.trackRelay(k)
		_, alive := p.alive[id]
		isUrgent := len(p.connected) == 0 || alive && !here // this node's tunnel may be down, so that nobody can dial in
		pause := p.backoff(min(p.now.Sub(k.lastSeen), p.now.Sub(p.started)), isUrgent)
		call := p.connect
		// Swap member lists if memberlist has not heard of this connected peer, or if fewer than two lists have arrived.
		// One list is not enough, since it misses the nodes that were joining at that moment.
		exchanges := here && (!alive || p.listsReceived < 2)
		switch {
		case exchanges && !alive && k.isListed():
			call = p.recheck
		case exchanges:
			call = p.exchange
		case here && relay == "":
			continue
		case here: // connected through a relay; a direct connection may work by now
			call = p.dialDirectly
			pause = maxBackoff
		}
		if !p.now.Before(k.nextDial) && !(exchanges && hasExchanged) { // one peer's list has everybody
			k.nextDial = p.now.Add(pause)
			hasExchanged = hasExchanged || exchanges
			p.running.Go(func() { call(id) })
		}
		p.isDue(k.nextDial)
	}
}

// dialSeeds keeps looking up the names in the links, and dials the addresses that belong to no known member. So groups
// that have formed apart merge. It dials one at a time, since one member's list has all the others.
func (p *pass) dialSeeds() {
	w := p.wanted
	if w.IsPending || len(w.links) == 0 && w.tokenFile == nil {
		return
	}
	isAlone := len(p.connected) == 0
	pause := p.minute()
	if isAlone || p.now.Sub(p.woken) < p.minute() {
		pause = 2 * p.config.Pace
	}
	if p.isDue(w.lookedUp.Add(pause)) && p.start(&w.isLookingUp, p.lookUpSeeds) {
		w.lookedUp = p.now
	}
	var first *seed
	for _, s := range p.missingSeeds() {
		if p.isDue(s.nextDial) && (first == nil || s.nextDial.Before(first.nextDial)) {
			first = s
		}
	}
	if first != nil && p.start(&w.isDialling, func(ctx context.Context, _ *wanted) { p.dialSeed(ctx, first) }) {
		first.nextDial = p.now.Add(p.backoff(p.now.Sub(first.missingSince), isAlone))
	}
}

// searchNearby searches the local network while a member is missing, or nobody is there. That costs no quota. It
// searches continuously for a minute after wake, and then once a minute.
func (p *pass) searchNearby() {
	sources := p.config.Sources
	canSearch := (sources.LocalURLs != nil || sources.Multicast) && !p.isNewcomer()
	if !canSearch || len(p.connected) > 0 && !p.isAnybodyAway() {
		return
	}
	pause := p.minute()
	if p.now.Sub(p.woken) <= p.minute() {
		pause = p.config.Pace * 3 / 5
	}
	if w := p.wanted; p.isDue(w.searched.Add(pause)) && p.start(&w.isSearching, p.dialNearby) {
		w.searched = p.now
	}
}

func (p *pass) isAnybodyAway() bool {
	for id, k := range p.known {
		if _, here := p.connected[id]; !here && !k.lastSeen.IsZero() {
			return true
		}
	}
	return false
}
