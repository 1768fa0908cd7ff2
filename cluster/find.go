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

// Start calls the members of the last days, and from now on everybody who is missing. It ends
// with ctx or with Close.
func (c *Cluster) Start(ctx context.Context) error {
	if err := c.save(); err != nil {
		return fmt.Errorf("cannot write into the state folder: %w", err)
	}
	context.AfterFunc(ctx, c.cancel)
	c.mu.Lock()
	c.isKnown = true
	c.mu.Unlock()
	c.wake()
	c.watch(c.tellNews())
	c.watch(c.callMissing)
	c.watch(c.checkSessions)
	c.watch(c.keepContacts)
	if c.config.Nearby != nil {
		c.watch(c.lookNearby())
	}
	return nil
}

// atRest is when to look again if nothing is due.
const atRest = time.Hour

// watch calls look now, after each change, and when the time that it returns is over. In a large team it rests in
// between, so that one look is for many changes.
func (c *Cluster) watch(look func() (next time.Duration)) {
	changed := make(chan struct{}, 1)
	c.OnChange(func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	})
	c.running.Go(func() {
		for c.ctx.Err() == nil {
			due := time.After(look())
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

// Wake calls all missing members now, because somebody asks a question here. More than one call
// in 30 s does nothing.
func (c *Cluster) Wake() {
	c.mu.Lock()
	rested := time.Since(c.woken) > 12*c.config.Pace
	c.mu.Unlock()
	if rested {
		c.wake()
	}
}

// wake calls all missing members now: at the start, in another network, and when Wake says so.
func (c *Cluster) wake() {
	c.mu.Lock()
	defer c.unlockChanged()
	c.woken = time.Now()
	for id, k := range c.known {
		if _, alive := c.alive[id]; !alive {
			k.next = time.Time{}
		}
	}
}

// callMissing calls those that are not here and whose next call is due.
func (c *Cluster) callMissing() time.Duration {
	if c.isHeld() {
		return atRest
	}
	connected := c.sessions.Peers()
	c.mu.Lock()
	defer c.mu.Unlock()
	now, next, asked := time.Now(), atRest, false
	for id, k := range c.known {
		relay, here := connected[id]
		if here && k.met { // else it has just left
			k.seen, k.missed = now, false
		}
		_, alive := c.alive[id]
		// The longer it is away, the longer is the pause: from 10 s to 5 minutes.
		away := min(now.Sub(k.seen), now.Sub(c.started))
		call, pause := c.connect, min(max(4*c.config.Pace, away/10), 5*time.Minute)
		if len(connected) == 0 || alive && !here { // perhaps only a tunnel is down, and nobody can call this node
			pause = min(max(2*c.config.Pace, away/60), 5*time.Minute)
		}
		exchanges := here && (!alive || c.lists < 2) // the first list lacks those who joined at the same moment
		switch {
		case exchanges:
			call = c.exchange
		case here && relay == "":
			continue
		case here: // perhaps there is a way without the relay by now
			call, pause = c.callDirectly, 5*time.Minute
		}
		if !now.Before(k.next) && !(exchanges && asked) { // the answer of one is about all
			k.next, asked = now.Add(pause), asked || exchanges
			c.running.Go(func() { call(id) })
		}
		next = min(next, max(k.next.Sub(now), c.config.Pace/5))
	}
	return next
}

func (c *Cluster) callDirectly(id identity.ID) { c.sessions.Call(c.ctx, id) }

// exchange lets memberlist exchange with a member all that both know about the others. Who asked for it
// calls those that are new to it.
func (c *Cluster) exchange(id identity.ID) {
	if _, err := c.list.Join([]string{gossip.Address(id)}); err != nil {
		c.sessions.Drop(id) // it is there, but does not answer
		return
	}
	c.mu.Lock()
	defer c.unlockChanged()
	c.lists++
	for _, k := range c.known {
		if !k.met {
			k.next = time.Time{}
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
	if k.missed && errors.Is(err, session.ErrToken) && !errors.Is(err, session.ErrNewer) {
		err = session.ErrOlder
	}
	if errors.Is(k.Problem, session.ErrNewer) || k.Problem != nil && k.Problem.Error() == err.Error() { // a new token stays new while its member is off
		c.mu.Unlock()
		return
	}
	defer c.unlockChanged()
	c.config.Log.Debug("cannot reach a member", "name", k.Name, "id", id, "error", err)
	if errors.Is(err, session.ErrSameKey) {
		c.config.Log.Warn(session.ErrSameKey.Error(), "folder", c.config.Folder.Path(""))
	}
	k.Problem = err
	if k.seen.IsZero() {
		delete(c.known, id) // if it exists, we will hear of it again
	}
}

// giveUp calls a member offline if its session ended as long ago as memberlist needs to notice one killed node. Call it
// after a call has failed, directly and through relays.
func (c *Cluster) giveUp(id identity.ID) {
	_, isBack := c.sessions.Peers()[id]
	c.mu.Lock()
	k := c.known[id]
	if _, alive := c.alive[id]; isBack || !alive || k == nil || !k.givenUp.IsZero() || time.Since(k.seen) < 5*c.config.Pace {
		c.mu.Unlock()
		return
	}
	k.givenUp = time.Now()
	time.AfterFunc(shownOffline, c.Changed)
	c.unlockChanged()
}
