package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/session"
	"caucus/cluster/state"
)

// Join joins the cluster that link points to. It uses the user's web proxy only if the user typed the link. A link found by
// local discovery is not trusted that far, since a proxy bypasses the address check of reach.Dialer.
func (c *Cluster) Join(ctx context.Context, link identity.Link) error {
	own, _ := c.config.Folder.Token()
	token, before := own, c.teamList()
	if link.Token != nil {
		token = *link.Token
	}
	c.mu.Lock()
	c.typed[link.URL] = !link.Discovered
	c.mu.Unlock()
	id, number, err := c.sessions.Join(ctx, link.URL, token)
	if errors.Is(err, session.ErrToken) && token != own {
		// The link may be outdated, since removing a member changes the team's token. Try the token that this node has.
		id, number, err = c.sessions.Join(ctx, link.URL, own)
		token = own
	}
	if err != nil {
		return err
	}
	if token != own {
		err := c.adoptToken(id, token, number)
		c.reconcileMembers(ctx, id, number, before)
		if err != nil {
			return err
		}
	}
	c.mu.Lock()
	c.entry(id).addURL(link.URL)
	c.mu.Unlock()
	c.exchange(id)
	c.saveOrWarn() // save now, so that a node killed right after joining finds its team again
	return nil
}

// CheckJoin is a dry run of Join: it returns the error that Join would return now.
func (c *Cluster) CheckJoin(ctx context.Context, link identity.Link) error {
	return checkJoin(ctx, c.config.Machine, c.config.Folder, c.sessions, link)
}

// CheckJoin is like Cluster.CheckJoin, for a node that has not started yet.
func CheckJoin(ctx context.Context, m *machine.Machine, folder *state.Folder, link identity.Link) error {
	sessions := session.New(session.Config{Folder: folder})
	defer sessions.Close()
	return checkJoin(ctx, m, folder, sessions, link)
}

func checkJoin(ctx context.Context, m *machine.Machine, folder *state.Folder, sessions *session.Manager, link identity.Link) error {
	with := func(token identity.Token) error {
		conn, err := dial(ctx, m, link.URL, !link.Discovered)
		if err != nil {
			return err
		}
		if err := sessions.CheckJoin(ctx, conn, token); err != nil {
			return fmt.Errorf("no session with the node at %s: %w", link.URL, err)
		}
		return nil
	}
	own, _ := folder.Token()
	if link.Token != nil && *link.Token != own {
		if err := with(*link.Token); !errors.Is(err, session.ErrToken) {
			return err
		}
	}
	return with(own)
}

// adoptToken switches to a new token, and disconnects from all peers but the given one.
func (c *Cluster) adoptToken(id identity.ID, token identity.Token, number uint64) error {
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	err := c.config.Folder.SetToken(token, number)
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
	Tags    []TeamTag     `json:"tags"` // since 0.7.0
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
	return json.Marshal(c.teamList())
}

// isSameTeam reports whether l and theirs, the list that peer sent, describe the same team: whether they share a token tag.
// number is how often peer's team has replaced its token, so a complete list has number+1 tags. Releases before 0.7.0 keep
// no tags. So if theirs has fewer, a member in common is enough.
func (l teamList) isSameTeam(theirs teamList, peer identity.ID, number uint64) bool {
	if slices.ContainsFunc(l.Tags, func(tag TeamTag) bool { return slices.Contains(theirs.Tags, tag) }) {
		return true
	}
	lacksTags := uint64(len(theirs.Tags)) <= number
	return lacksTags && slices.ContainsFunc(l.Members, func(id identity.ID) bool { return id == peer || slices.Contains(theirs.Members, id) })
}

// reconcileMembers updates the known members after this node has joined peer id with a new token. before lists the earlier
// teammates. If the team is still the same, it forgets the members that were removed meanwhile. If it is another team, it
// forgets all earlier teammates that are not connected with the new token.
func (c *Cluster) reconcileMembers(ctx context.Context, id identity.ID, number uint64, before teamList) {
	ctx, cancel := context.WithTimeout(ctx, session.HandshakeTimeout)
	defer cancel()
	var theirs teamList // stays empty if the peer runs 0.1.0 or 0.2.0
	if answer, err := c.sessions.Ask(ctx, id, topicTeam, nil); err == nil && len(answer) < 64<<10 {
		json.Unmarshal(answer, &theirs)
	}
	isConnected := func(other identity.ID) bool { return other == id || c.sessions.Program(other) != "" }
	isSame := before.isSameTeam(theirs, id, number)
	gone, leftBehind := slices.DeleteFunc(theirs.Removed, isConnected), slices.DeleteFunc(before.Members, isConnected)
	c.mu.Lock()
	defer c.unlockAndSave()
	if !isSame {
		c.removed = nil
		for _, old := range leftBehind {
			delete(c.known, old)
			// The old teammate may have connected just now. Drop that session, since only a new one adds it to c.known again.
			c.running.Go(func() { c.sessions.Drop(old) })
		}
	}
	c.tags = theirs.Tags
	for _, removed := range gone {
		c.remove(removed)
	}
	c.forgetRefusals()
}

// forgetRefusals makes all members due for dialling after a token change, since they may have refused the old token.
func (s *roster) forgetRefusals() {
	for _, k := range s.known {
		k.Problem, k.nextDial, k.tokenChanged = nil, time.Time{}, true
	}
}

// Leave takes this node out of its team permanently. Both sides forget each other, and the node gets a new token.
func (c *Cluster) Leave() error {
	c.handOverRecords()
	c.forgetAll() // do this before the rest, or a crash after the token change leaves the node waiting for a team that refuses it
	token := identity.NewToken()
	c.config.Folder.SetToken(token, 0) // set it now, or a dial in progress could rejoin; adoptToken reports a failed save
	c.announceLeave(leavePermanently)
	err := c.adoptToken("", token, 0)
	c.forgetAll() // again, since a member may have connected meanwhile
	return err
}

func (c *Cluster) forgetAll() {
	c.mu.Lock()
	defer c.unlockAndSave()
	clear(c.known)
	c.removed = nil
}
