package cluster

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/reach"
	"caucus/cluster/session"
)

// advertise is the background task that lets others find this node by mDNS. It does so even if nobody is missing, since
// a newcomer may look for the team.
func (c *Cluster) advertise() time.Duration {
	c.mu.Lock()
	isSilent := c.isHeld() || c.isNewcomer()
	c.mu.Unlock()
	if !isSilent {
		c.multicast.Announce()
	}
	return idleInterval
}

// dialNearby looks for missing members on this machine and in the local network, since their addresses may have
// changed. It stops at the first node that has the team's token, and gets the member list from it. In a large team only
// a random few nodes search, because gossip spreads what they find.
func (c *Cluster) dialNearby(ctx context.Context, _ *wanted) {
	const searchers = 5
	if rand.IntN(len(c.sessions.Peers())+1) >= searchers {
		return
	}
	urls := c.config.Sources.localURLs()
	if c.config.Sources.Multicast {
		urls = append(urls, c.multicast.Find(ctx)...)
	}
	rand.Shuffle(len(urls), func(i, j int) { urls[i], urls[j] = urls[j], urls[i] })
	for _, url := range urls {
		isThere := func(_ *Member, k *peerState, here bool) bool {
			return here && (c.config.Machine.Same(k.URL, url) || k.nearby == url)
		}
		if c.others(isThere) != nil {
			continue
		}
		id, err := c.sessions.DialURL(ctx, url)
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

// findMember returns one of the URLs whose node proves that it has the token, or "". It joins nobody.
func (f Finder) findMember(ctx context.Context, token identity.Token, urls []string) string {
	sessions := session.New(session.Config{Folder: f.Folder})
	defer sessions.Close()
	ctx, cancel := context.WithTimeout(ctx, reach.Dialer().Timeout)
	defer cancel()
	found := make(chan string, len(urls))
	for _, url := range urls { // all at once, since a firewall may drop the calls to some
		go func() {
			conn, err := dial(ctx, f.Machine, url, false)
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
