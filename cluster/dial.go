package cluster

import (
	"errors"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/cluster/session"
)

// ErrDiverged is the Problem of a member that has followed a removal which does not count for this node.
var ErrDiverged = errors.New(
	`it has followed a removal that does not count. Your invitation brings it back ("caucus invite" prints it)`)

// A need is the reason to contact a known node.
type need int

const (
	needsNothing need = iota
	needsSession
	needsDirectSession // it is connected through a relay, and a direct connection may work by now
	needsExchange      // of member lists
	needsRecheck       // it is connected, but memberlist takes it for dead
)

// dialMembers dials the known members that have no direct session, and swaps member lists where that is needed.
func (d *Dialer) dialMembers(p *pass) {
	for id, need := range d.roster.takeDue(p) {
		d.tasks.Go(func() {
			switch need {
			case needsSession:
				d.connect(id)
			case needsDirectSession:
				d.sessions.DialDirect(d.tasks.ctx, id)
			case needsExchange:
				d.gossiper.exchange(id)
			case needsRecheck:
				d.gossiper.recheck(id)
			}
		})
	}
}

// takeDue returns the peers to contact now, and schedules their next turn.
func (r *Roster) takeDue(pass *pass) map[identity.ID]need {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noteConnected(pass)
	due := map[identity.ID]need{}
	hasExchange := false
	for id, p := range r.peers {
		need, pause := r.needOf(p, pass)
		if need == needsNothing {
			continue
		}
		isExchange := need == needsExchange || need == needsRecheck
		isRedundant := isExchange && hasExchange // one peer's list has everybody
		if !pass.now.Before(p.nextDial) && !isRedundant {
			due[id] = need
			p.nextDial = pass.now.Add(pause)
			hasExchange = hasExchange || isExchange
		}
		pass.runAgainBy(p.nextDial)
	}
	return due
}

// noteConnected records who has a session, and through whom. The caller must hold r.mu.
func (r *Roster) noteConnected(pass *pass) {
	var kept []identity.ID
	for id, p := range r.peers {
		if pass.isConnected(id) && p.met { // met is false if the peer has just left the team, and its session is still open
			p.lastSeen = pass.now
			if r.state.Members[id].MissedToken {
				kept = append(kept, id)
			}
		}
		r.trackRelay(p, pass)
	}
	if kept != nil {
		r.applyLocked(membership.SessionsKept{Peers: kept})
	}
}

// needOf returns why to contact a peer, and the pause after doing so. The caller must hold r.mu.
func (r *Roster) needOf(p *peer, pass *pass) (need, time.Duration) {
	relay, isConnected := pass.connected[p.ID]
	_, isAlive := r.alive[p.ID]
	isUnreachable := isAlive && !isConnected // this node's tunnel may be down, so that nobody can dial in
	isUrgent := len(pass.connected) == 0 || isUnreachable
	pause := pass.config.backoff(min(pass.now.Sub(p.lastSeen), pass.sinceStart), isUrgent)
	switch {
	case !isConnected:
		return needsSession, pause
	case !isAlive && p.isListed():
		return needsRecheck, pause
	case !isAlive, r.listsReceived < 2: // one list misses the nodes that were joining at that moment
		return needsExchange, pause
	case relay != "":
		return needsDirectSession, maxBackoff
	}
	return needsNothing, 0
}

// redialMissing makes all peers without a session due.
func (r *Roster) redialMissing() {
	connected := r.sessions.Peers()
	r.mu.Lock()
	defer r.unlockAndNotify()
	for id, p := range r.peers {
		if _, isConnected := connected[id]; !isConnected {
			p.nextDial = time.Time{}
		}
	}
}

// connect opens a session with a node.
func (d *Dialer) connect(id identity.ID) {
	began := time.Now()
	err := d.sessions.Connect(d.tasks.ctx, id)
	if err == nil {
		return
	}
	// If wake ran meanwhile, its dial has only shared this one, which may be from before the member was back.
	if d.lastWoken().After(began) && d.roster.redial(id) {
		d.roster.Changed()
	}
	if d.roster.giveUp(id) {
		time.AfterFunc(shownOffline, d.roster.Changed)
		d.roster.Changed()
	}
	problem := d.roster.setProblem(id, err)
	if problem == nil {
		return
	}
	d.config.Log.Debug("cannot reach a member", "name", d.roster.Name(id), "id", id, "error", problem)
	if errors.Is(problem, session.ErrSameKey) {
		d.config.Log.Warn(session.ErrSameKey.Error(), "folder", d.config.Folder.Path(""))
	}
	d.roster.Changed()
}

// redial makes a peer due, and reports whether it is known.
func (r *Roster) redial(id identity.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[id]
	if p != nil {
		p.nextDial = time.Time{}
	}
	return p != nil
}

// giveUp marks a member as offline once it has had no session for 5 * Pace, the time that memberlist needs to notice a
// killed node. Call it after dialling has failed, both directly and through relays.
func (r *Roster) giveUp(id identity.ID) (hasChanged bool) {
	if _, isBack := r.sessions.Peers()[id]; isBack {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[id]
	if _, isAlive := r.alive[id]; !isAlive || p == nil {
		return false
	}
	if !p.givenUp.IsZero() || time.Since(p.lastSeen) < 5*r.pace {
		return false
	}
	p.givenUp = time.Now()
	return true
}

// setProblem records why a dial has failed. It returns the new Member.Problem, or nil if that is no news.
func (r *Roster) setProblem(id identity.ID, err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.entry(id)
	hasOtherToken := errors.Is(err, session.ErrToken) || errors.Is(err, session.ErrOlder)
	if hasOtherToken && r.state.IsApart(id) {
		err = ErrDiverged
	} else if errors.Is(p.Problem, session.ErrNewer) {
		return nil // it still has a newer token when a later dial fails for another reason
	}
	if p.Problem != nil && p.Problem.Error() == err.Error() {
		return nil
	}
	p.Problem = err
	if !p.wasSeen() {
		delete(r.peers, id) // the node was known only from gossip, which will announce it again if it exists
	}
	return err
}
