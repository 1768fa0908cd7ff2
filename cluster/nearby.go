package cluster

import (
	"math/rand/v2"
	"time"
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
