package cluster

import (
	"errors"
	"time"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// These are the ways to contact a known member. Cluster.reconcile chooses among them.

func (c *Cluster) dialDirectly(id identity.ID) { c.sessions.DialDirect(c.ctx, id) }

const exchangeTimeout = 5 * time.Second

// recheck handles a connected member that memberlist takes for dead. If the member is frozen, it loses its session.
// Otherwise an exchange lets it refute that. On a congested link memberlist takes everybody for dead, and the exchanges
// alone would keep the link congested, so they wait.
func (c *Cluster) recheck(id identity.ID) {
	if c.sessions.IsCongested(id) {
		c.checkSession(id)
		return
	}
	c.exchange(id)
}

// checkSession closes the session with a member that stays silent. memberlist needs 3 * Pace to declare a member dead, so a
// frozen one has been idle for long enough.
func (c *Cluster) checkSession(id identity.ID) {
	c.sessions.CheckPeer(id, 3*c.config.Pace, exchangeTimeout)
}

// exchange swaps member lists with a member (memberlist's push/pull), then schedules dialling the newly learnt nodes.
func (c *Cluster) exchange(id identity.ID) {
	c.checkSession(id)
	began := time.Now()
	if _, err := c.list.Join([]string{gossip.Address(id)}); err != nil {
		if time.Since(began) < exchangeTimeout {
			c.sessions.Drop(id) // the member has a session, but refuses
		}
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
	began := time.Now()
	err := c.sessions.Connect(c.ctx, id)
	if err == nil {
		return
	}
	c.redialIfWokenSince(id, began)
	c.giveUp(id)
	c.mu.Lock()
	k := c.entry(id)
	isApart := c.isApart(k) && (errors.Is(err, session.ErrToken) || errors.Is(err, session.ErrOlder))
	if isApart {
		err = ErrDiverged
	}
	// Don't record the same error again. Never overwrite ErrNewer: the member still has a newer token when a later dial
	// fails for another reason, for instance because the member is offline.
	staysNewer := errors.Is(k.Problem, session.ErrNewer) && !isApart
	isRepeated := k.Problem != nil && k.Problem.Error() == err.Error()
	if staysNewer || isRepeated {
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

// redialIfWokenSince makes a member due again if wake ran during a failed dial. The dial that wake caused has only shared
// that one, which may be from before the member was back.
func (c *Cluster) redialIfWokenSince(id identity.ID, began time.Time) {
	c.mu.Lock()
	k := c.known[id]
	if k == nil || !c.woken.After(began) {
		c.mu.Unlock()
		return
	}
	k.nextDial = time.Time{}
	c.unlockAndNotify()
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
