package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// Start starts the background loops, which dial saved and missing members. They run until ctx ends or Close is called.
func (c *Cluster) Start(ctx context.Context) error {
	if err := c.save(); err != nil {
		return fmt.Errorf("writing to the state directory: %w", err)
	}
	context.AfterFunc(ctx, c.cancel)
	c.mu.Lock()
	c.announced = true
	c.mu.Unlock()
	c.wake()
	c.watch(c.announceTask())
	c.watch(c.dialMissing)
	c.watch(c.checkSessions)
	c.watch(c.persistContacts)
	if c.config.Nearby != nil {
		c.watch(c.discoveryTask())
	}
	return nil
}

// idleInterval is the delay that a background task returns when it has nothing scheduled.
const idleInterval = time.Hour

// watch runs task in the background: now, after each change of the roster, and after the delay that task returns. In a
// large team it pauses between runs, so that one run handles many changes.
func (c *Cluster) watch(task func() (next time.Duration)) {
	changed := make(chan struct{}, 1)
	c.OnChange(func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	})
	c.running.Go(func() {
		for c.ctx.Err() == nil {
			due := time.After(task())
			c.pause(time.Duration(len(c.sessions.Peers())) * c.config.Pace / 250)
			select {
			case <-c.ctx.Done():
			case <-changed:
			case <-due:
			}
		}
	})
}

func (c *Cluster) pause(d time.Duration) {
	select {
	case <-c.ctx.Done():
	case <-time.After(d):
	}
}

// Wake dials all missing members within 5 s. The node calls it when a request finds members offline, and when its web UI
// opens. Calls that follow each other closely share one round of dials, since each dial may count against a tunnel's quota.
func (c *Cluster) Wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isWakeDue {
		c.isWakeDue = true
		time.AfterFunc(2*c.config.Pace-min(time.Since(c.woken), 2*c.config.Pace), c.wake)
	}
}

// wake makes all missing members due for dialling. It runs at the start, after a network change, and from Wake.
func (c *Cluster) wake() {
	connected := c.sessions.Peers()
	c.mu.Lock()
	defer c.unlockAndNotify()
	c.woken, c.isWakeDue = time.Now(), false
	for id, k := range c.known {
		if _, isConnected := connected[id]; !isConnected {
			k.nextDial = time.Time{}
		}
	}
}

// dialMissing dials the missing members whose next attempt is due, and returns the delay until the next one.
func (c *Cluster) dialMissing() time.Duration {
	if c.isHeld() {
		return idleInterval
	}
	connected := c.sessions.Peers()
	c.mu.Lock()
	defer c.mu.Unlock()
	now, next, asked := time.Now(), idleInterval, false
	for id, k := range c.known {
		relay, here := connected[id]
		if here && k.met { // k.met is false if the peer has just left the team, and its session is still open
			k.lastSeen, k.tokenChanged = now, false
		}
		_, alive := c.alive[id]
		// Back off from 10 s to 5 minutes, the longer the member is offline.
		away := min(now.Sub(k.lastSeen), now.Sub(c.started))
		call, pause := c.connect, min(max(4*c.config.Pace, away/10), 5*time.Minute)
		if len(connected) == 0 || alive && !here { // retry sooner: this node's tunnel may be down, and then nobody can dial in
			pause = min(max(2*c.config.Pace, away/60), 5*time.Minute)
		}
		// Retry less often: the missing member's tunnel may still be open, and then each dial counts against its quota.
		if c.config.Metered {
			pause = max(pause, min(away/5, 5*time.Minute))
		}
		// Swap member lists if memberlist has not heard of this connected peer, or if fewer than two lists have arrived.
		// One list is not enough, since it misses the nodes that were joining at that moment.
		exchanges := here && (!alive || c.listsReceived < 2)
		switch {
		case exchanges:
			call = c.exchange
		case here && relay == "":
			continue
		case here: // connected through a relay; a direct connection may work by now
			call, pause = c.dialDirectly, 5*time.Minute
		}
		if !now.Before(k.nextDial) && !(exchanges && asked) { // swap member lists with only one peer per pass: its list has everybody
			k.nextDial, asked = now.Add(pause), asked || exchanges
			c.running.Go(func() { call(id) })
		}
		next = min(next, max(k.nextDial.Sub(now), c.config.Pace/5))
	}
	return next
}

func (c *Cluster) dialDirectly(id identity.ID) { c.sessions.Call(c.ctx, id) }

// exchange swaps member lists with a member (memberlist's push/pull), then schedules dialling the newly learnt nodes.
func (c *Cluster) exchange(id identity.ID) {
	if _, err := c.list.Join([]string{gossip.Address(id)}); err != nil {
		c.sessions.Drop(id) // the member has a session, but does not answer
		return
	}
	c.mu.Lock()
	defer c.unlockAndNotify()
	c.listsReceived++
	for _, k := range c.known {
		if !k.met {
			k.nextDial = time.Time{}
		}
	}
}

// connect opens a session with a node.
func (c *Cluster) connect(id identity.ID) {
	err := c.sessions.Connect(c.ctx, id)
	if err == nil {
		return
	}
	c.giveUp(id)
	c.mu.Lock()
	k := c.entry(id)
	if k.tokenChanged && errors.Is(err, session.ErrToken) && !errors.Is(err, session.ErrNewer) {
		err = session.ErrOlder
	}
	// Don't record the same error again. Never overwrite ErrNewer: the member still has a newer token when a later dial
	// fails for another reason, for instance because the member is offline.
	if errors.Is(k.Problem, session.ErrNewer) || k.Problem != nil && k.Problem.Error() == err.Error() {
		c.mu.Unlock()
		return
	}
	defer c.unlockAndNotify()
	c.config.Log.Debug("cannot reach a member", "name", k.Name, "id", id, "error", err)
	if errors.Is(err, session.ErrSameKey) {
		c.config.Log.Warn(session.ErrSameKey.Error(), "folder", c.config.Folder.Path(""))
	}
	k.Problem = err
	if k.lastSeen.IsZero() {
		delete(c.known, id) // the node was known only from gossip, which will announce it again if it exists
	}
}

// giveUp marks a member as offline once it has had no session for 5 * Pace, the time that memberlist needs to notice a
// killed node. Call it after dialling has failed, both directly and through relays.
func (c *Cluster) giveUp(id identity.ID) {
	_, isBack := c.sessions.Peers()[id]
	c.mu.Lock()
	k := c.known[id]
	if _, alive := c.alive[id]; isBack || !alive || k == nil || !k.givenUp.IsZero() || time.Since(k.lastSeen) < 5*c.config.Pace {
		c.mu.Unlock()
		return
	}
	k.givenUp = time.Now()
	time.AfterFunc(shownOffline, c.Changed)
	c.unlockAndNotify()
}
