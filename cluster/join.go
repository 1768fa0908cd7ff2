package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/session"
	"caucus/cluster/state"
)

// Join makes this node a member of the cluster to which the link leads. A person typed the link.
func (c *Cluster) Join(ctx context.Context, link identity.Link) error {
	own, _ := c.config.Folder.Token()
	token, before := own, c.roll().Members
	if link.Token != nil {
		token = *link.Token
	}
	c.mu.Lock()
	c.typed[link.URL] = true
	c.mu.Unlock()
	id, number, err := c.sessions.Join(ctx, link.URL, token)
	if errors.Is(err, session.ErrToken) && token != own {
		// The link may be older than the removal of a member, of which this node knows.
		id, number, err = c.sessions.Join(ctx, link.URL, own)
		token = own
	}
	if err != nil {
		return err
	}
	if token != own {
		err := c.enter(id, token, number)
		c.compareRolls(ctx, id, before)
		if err != nil {
			return err
		}
	}
	c.mu.Lock()
	c.entry(id).addURL(link.URL)
	c.mu.Unlock()
	c.exchange(id)
	c.saveOrWarn() // who is in, and is killed, finds the team again
	return nil
}

// Knock returns the error that Join would return now, but joins nobody.
func (c *Cluster) Knock(ctx context.Context, link identity.Link) error {
	return knock(ctx, c.config.Machine, c.config.Folder, c.sessions, link)
}

// Knock is Cluster.Knock for a node that has not started yet.
func Knock(ctx context.Context, m *machine.Machine, folder *state.Folder, link identity.Link) error {
	sessions := session.New(session.Config{Folder: folder})
	defer sessions.Close()
	return knock(ctx, m, folder, sessions, link)
}

func knock(ctx context.Context, m *machine.Machine, folder *state.Folder, sessions *session.Manager, link identity.Link) error {
	with := func(token identity.Token) error {
		conn, err := dial(ctx, m, link.URL, true)
		if err != nil {
			return err
		}
		if err := sessions.Knock(ctx, conn, token); err != nil {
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

// enter takes the token of the node id, and ends the sessions with all others.
func (c *Cluster) enter(id identity.ID, token identity.Token, number uint64) error {
	c.changing.Lock()
	defer c.changing.Unlock()
	err := c.config.Folder.SetToken(token, number)
	for other := range c.sessions.Peers() {
		if other != id {
			c.sessions.Drop(other)
		}
	}
	return err
}

// roll says who belongs to a team, for a node that comes with a new link.
type roll struct {
	Members []identity.ID `json:"members"`
	Removed []identity.ID `json:"removed"`
}

func (c *Cluster) roll() (r roll) {
	for _, m := range c.others(wasHere) {
		r.Members = append(r.Members, m.ID)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return roll{r.Members, slices.Clone(c.removed)}
}

func (c *Cluster) tellRoll(context.Context, identity.ID, []byte) ([]byte, error) {
	return json.Marshal(c.roll())
}

// compareRolls forgets those of the members before a new link that are none now. If the node behind the link is one
// of them, or knows one, it is the same team: then all stay that were not removed.
func (c *Cluster) compareRolls(ctx context.Context, id identity.ID, before []identity.ID) {
	ctx, cancel := context.WithTimeout(ctx, session.Patience)
	defer cancel()
	var theirs roll // stays empty with 0.1.0 and 0.2.0
	if answer, err := c.sessions.Ask(ctx, id, topicTeam, nil); err == nil && len(answer) < 64<<10 {
		json.Unmarshal(answer, &theirs)
	}
	same := slices.ContainsFunc(before, func(old identity.ID) bool { return old == id || slices.Contains(theirs.Members, old) })
	gone := slices.DeleteFunc(theirs.Removed, func(back identity.ID) bool { return c.sessions.Program(back) != "" })
	c.mu.Lock()
	defer c.unlockForgotten()
	if !same {
		c.removed = nil
		maps.DeleteFunc(c.known, func(old identity.ID, _ *known) bool { return slices.Contains(before, old) })
	}
	for _, removed := range gone {
		c.remove(removed)
	}
	c.forgetRefusals()
}

// forgetRefusals is for a new token: members may have refused the old one, so all are called again.
func (s *roster) forgetRefusals() {
	for _, k := range s.known {
		k.Problem, k.next, k.missed = nil, time.Time{}, true
	}
}

// Leave takes this node out of its team for good. The others forget it, and it forgets them: it is a
// cluster of one then, with a token of its own.
func (c *Cluster) Leave() error {
	c.forgetAll() // before the token changes: who is killed in between must not wait for a team that it cannot enter
	token := identity.NewToken()
	c.config.Folder.SetToken(token, 0) // before the goodbye, or a call that is on its way would make it known again; enter has the error
	c.sayBye(forGood)
	err := c.enter("", token, 0)
	c.forgetAll() // somebody may have called meanwhile
	return err
}

func (c *Cluster) forgetAll() {
	c.mu.Lock()
	defer c.unlockForgotten()
	clear(c.known)
	c.removed = nil
}
