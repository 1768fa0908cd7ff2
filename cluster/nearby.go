package cluster

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/reach"
	"caucus/cluster/session"
	"caucus/cluster/state"
)

// discoveryTask returns the background task that searches the local network for missing members, whose address may have
// changed. It searches continuously for a minute after startup or a network change (see wake), then once a minute. In a
// large team only a random few nodes search, because gossip spreads what they find.
func (c *Cluster) discoveryTask() func() time.Duration {
	minute, last := 24*c.config.Pace, time.Time{}
	return func() time.Duration {
		peers, pause := len(c.sessions.Peers()), c.config.Pace*3/5
		c.mu.Lock()
		if time.Since(c.woken) > minute {
			pause = minute
		}
		c.mu.Unlock()
		if c.config.Advertise != nil && !c.isHeld() { // even if nobody is missing: a newcomer may look for the team
			c.config.Advertise()
		}
		if c.isHeld() || peers > 0 && len(c.Away()) == 0 {
			return idleInterval
		}
		if time.Since(last) >= pause {
			if last = time.Now(); rand.IntN(peers+1) < 5 {
				c.dialNearby(c.config.Nearby(c.ctx))
			}
		}
		return pause - time.Since(last)
	}
}

// dialNearby dials the URLs until a node proves that it has the team's token, and gets the member list from that node.
func (c *Cluster) dialNearby(urls []string) {
	token, _ := c.config.Folder.Token()
	rand.Shuffle(len(urls), func(i, j int) { urls[i], urls[j] = urls[j], urls[i] })
	for _, url := range urls {
		isThere := func(_ *Member, k *peerState, here bool) bool {
			return here && (c.config.Machine.Same(k.URL, url) || k.nearby == url)
		}
		if c.others(isThere) != nil {
			continue
		}
		id, _, err := c.sessions.Join(c.ctx, url, token)
		if err != nil {
			c.config.Log.Debug("no member nearby", "url", url, "error", err)
			continue
		}
		c.mu.Lock()
		k := c.entry(id)
		k.addURL(url)
		k.nearby = url
		c.mu.Unlock()
		c.exchange(id)
		return
	}
}

// FindMember returns one of the URLs whose node proves that it has the token, or "". It joins nobody.
func FindMember(ctx context.Context, m *machine.Machine, folder *state.Folder, token identity.Token, urls []string) string {
	sessions := session.New(session.Config{Folder: folder})
	defer sessions.Close()
	ctx, cancel := context.WithTimeout(ctx, reach.Dialer().Timeout)
	defer cancel()
	found := make(chan string, len(urls))
	for _, url := range urls { // all at once, since a firewall may drop the calls to some
		go func() {
			conn, err := dial(ctx, m, url, false)
			if err == nil {
				err = sessions.CheckJoin(ctx, conn, token)
			}
			if err != nil && !errors.Is(err, session.ErrFull) { // only a member can say that its team is full
				url = ""
			}
			found <- url
		}()
	}
	for range urls {
		if url := <-found; url != "" {
			return url
		}
	}
	return ""
}
