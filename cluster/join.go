package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// Join makes one attempt to join the team at link's address. It uses the user's web proxy only if the user typed the
// link. A discovered one is not trusted that far, since a proxy bypasses the address check of reach.Dialer.
func (c *Cluster) Join(ctx context.Context, link identity.Link) error {
	_, err := c.joinAt(ctx, link)
	return err
}

// joinAt is Join, and returns the member that has let this node in.
func (c *Cluster) joinAt(ctx context.Context, link identity.Link) (member identity.ID, err error) {
	c.mu.Lock()
	c.typed[link.URL] = !link.Discovered
	c.mu.Unlock()
	before := c.teamList()
	err = c.finder().withTokens(link, func(with session.Credential) error {
		id, number, err := c.sessions.Join(ctx, link.URL, with)
		if c.isIncompatibleMember(err) { // it will be at this address once the versions fit
			c.mu.Lock()
			c.entry(id).addURL(link.URL)
			c.mu.Unlock()
		}
		if err != nil {
			return err
		}
		if !with.IsOwn {
			if IsOutdated(c.config.Folder, identity.Link{Token: &with.Token}) { // this node has caught up meanwhile
				c.sessions.Drop(id)
				return session.ErrNewer
			}
			if err := c.switchToken(ctx, id, with.Token, number, before); err != nil {
				return err
			}
		}
		c.mu.Lock()
		c.entry(id).addURL(link.URL)
		c.mu.Unlock()
		c.exchange(id)
		c.saveOrWarn() // save now, so that a node killed right after joining finds its team again
		member = id
		return nil
	})
	return member, err
}

// switchToken adopts the token with which this node has joined a peer, and learns from that peer who is in the team.
// before lists the earlier teammates.
func (c *Cluster) switchToken(
	ctx context.Context, peer identity.ID, token identity.Token, number uint64, before teamList,
) error {
	c.switching <- struct{}{}
	defer func() { <-c.switching }()
	old, _ := c.config.Folder.Token()
	err := c.adoptToken(peer, token, number)
	theirs, _ := c.fetchTeamList(ctx, peer) // an empty one proves nothing, and removes nobody
	isSame := before.isSameTeam(theirs, peer, number)
	c.enterTeam(peer, theirs, before, isSame)
	if isSame {
		c.mu.Lock()
		c.keepEntry(old)
		c.mu.Unlock()
	}
	c.takeListedPin(peer, theirs) // the administrator decides which removals count
	c.fetchHistory(ctx, peer)
	c.applyRemovals(theirs)
	c.announceHistory()
	c.tellPin(peer) // its session may have begun before this node had the token
	return err
}

// awaitSwitch waits for a running switchToken. Until that ends, a token from a removal looks like a team's first.
func (c *Cluster) awaitSwitch() {
	c.switching <- struct{}{}
	<-c.switching
}

// takeListedPin learns from a peer's list who the administrator is, or that she has left meanwhile.
func (c *Cluster) takeListedPin(peer identity.ID, theirs teamList) {
	c.mu.Lock()
	hasLeft := c.admin.takeResignation(theirs.Resignation, theirs.Tags...)
	admin := c.admin.ID
	c.mu.Unlock()
	if hasLeft && !slices.Contains(theirs.Members, admin) {
		c.Forget(admin)
	}
	if theirs.Pin != nil {
		c.takePin(peer, *theirs.Pin)
	}
}

// adoptToken switches to a new token, and disconnects from all peers but the given one.
func (c *Cluster) adoptToken(id identity.ID, token identity.Token, number uint64) error {
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	err := c.config.Folder.SetToken(token, number)
	c.mu.Lock()
	c.history = c.history.of(token)
	c.mu.Unlock()
	for other := range c.sessions.Peers() {
		if other != id {
			c.sessions.Drop(other)
		}
	}
	return err
}

// teamList lists a team's current and removed members. A node asks for it after joining with a new token.
type teamList struct {
	Members []identity.ID `json:"members"`
	Removed []identity.ID `json:"removed"`
	Tags    []TeamTag     `json:"tags"`

	// Only a reply has these.
	Signed      [][]byte `json:"signed,omitempty"` // the signed removals
	Pin         *pin     `json:"pin,omitempty"`
	Resignation []byte   `json:"resignation,omitempty"` // of the last administrator, whose token may have been replaced
}

func (c *Cluster) teamList() (r teamList) {
	for _, m := range c.others(wasSeen) {
		r.Members = append(r.Members, m.ID)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	r.Removed, r.Tags = slices.Clone(c.removed), c.teamTags()
	return r
}

func (c *Cluster) serveTeamList(context.Context, identity.ID, []byte) ([]byte, error) {
	list := c.teamList()
	list.Signed = c.signedRemovals()
	c.mu.Lock()
	list.Pin = c.teamPin()
	if slices.Contains(list.Tags, c.admin.ResignedAt) {
		list.Resignation = c.admin.Resignation
	}
	c.mu.Unlock()
	return json.Marshal(list)
}

func (c *Cluster) fetchTeamList(ctx context.Context, peer identity.ID) (list teamList, err error) {
	const maxBytes = 256 << 10
	ctx, cancel := context.WithTimeout(ctx, session.HandshakeTimeout)
	defer cancel()
	answer, err := c.sessions.Ask(ctx, peer, topicTeam, nil)
	if err != nil {
		return list, err
	}
	if len(answer) > maxBytes {
		return list, fmt.Errorf("a member list has %d bytes, and the limit is %d", len(answer), maxBytes)
	}
	return list, json.Unmarshal(answer, &list)
}

// isSameTeam reports whether l and theirs, the list that peer sent, describe the same team: whether they share a token tag.
// number is how often peer's team has replaced its token, so a complete list has number+1 tags. A stored list may lack
// the first ones. So if theirs has fewer, a member in common is enough.
func (l teamList) isSameTeam(theirs teamList, peer identity.ID, number uint64) bool {
	if slices.ContainsFunc(l.Tags, func(tag TeamTag) bool { return slices.Contains(theirs.Tags, tag) }) {
		return true
	}
	lacksTags := uint64(len(theirs.Tags)) <= number
	return lacksTags && slices.ContainsFunc(l.Members, func(id identity.ID) bool { return id == peer || slices.Contains(theirs.Members, id) })
}

// enterTeam updates the roster after this node has joined a peer with a new token. If that is another team, it forgets
// all earlier teammates that are not connected with the new token.
func (c *Cluster) enterTeam(peer identity.ID, theirs, before teamList, isSame bool) {
	isConnected := func(other identity.ID) bool { return other == peer || c.sessions.IsConnected(other) }
	leftBehind := slices.DeleteFunc(slices.Clone(before.Members), isConnected)
	c.mu.Lock()
	defer c.unlockAndSave()
	if !isSame {
		c.forgetRecords()
		for _, old := range leftBehind {
			delete(c.known, old)
			// The old teammate may have connected just now. Drop that session, since only a new one adds it to c.known again.
			c.running.Go(func() { c.sessions.Drop(old) })
		}
	}
	for _, k := range c.known {
		k.isApart = false // this node may have joined their side
	}
	c.tags = theirs.Tags
	c.forgetRefusals()
}

// forgetRefusals makes all members due for dialling after a token change, since they may have refused the old token.
func (s *roster) forgetRefusals() {
	for _, k := range s.known {
		k.Problem, k.nextDial, k.tokenChanged = nil, time.Time{}, true
		k.hasRivalToken = false
	}
}

// Leave takes this node out of its team permanently. Both sides forget each other, and the node gets a new token.
// It also stops a pending join.
func (c *Cluster) Leave() error {
	c.ForgetLinks()
	defer c.release()
	c.handOverRecords()
	c.resign()
	departure := c.signDeparture(c.self)
	c.forgetAll() // do this before the rest, or a crash after the token change leaves the node waiting for a team that refuses it
	token := identity.NewToken()
	c.tokenMu.Lock()
	c.config.Folder.SetToken(token, 0) // set it now, or a dial in progress could rejoin; adoptToken reports a failed save
	c.tokenMu.Unlock()
	c.sendDeparture(departure)
	c.announceLeave(leavePermanently)
	err := c.adoptToken("", token, 0)
	c.forgetAll() // again, since a member may have connected meanwhile
	return err
}

func (c *Cluster) forgetAll() {
	c.mu.Lock()
	defer c.unlockAndSave()
	clear(c.known)
	c.admin.Entry = nil
	c.forgetRecords()
}

func (s *roster) forgetRecords() {
	s.removed = nil
	s.removals = nil
	s.history = history{}
}
