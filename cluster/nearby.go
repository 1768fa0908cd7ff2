package cluster

import (
	"math/rand/v2"
	"time"
)

// advertise is the background task that lets others find this node by mDNS. It does so even if nobody is missing, since
// a newcomer may look for the team.
func (d *Dialer) advertise() time.Duration {
	if !d.joiner.isHeld() && !d.isNewcomer(d.joiner.State()) {
		d.multicast.Announce()
	}
	return idleInterval
}

// isNewcomer reports whether the node still waits to join its first team, so that its own token is known to nobody.
func (d *Dialer) isNewcomer(join JoinState) bool { return join.IsPending && d.roster.isEmpty() }

// dialNearby looks for missing members on this machine and in the local network, since their addresses may have
// changed. It stops at the first node that has the team's token, and gets the member list from it. In a large team only
// a random few nodes search, because gossip spreads what they find.
func (d *Dialer) dialNearby(w *wanted) {
	const searchers = 5
	if rand.IntN(len(d.sessions.Peers())+1) >= searchers {
		return
	}
	urls := d.config.Sources.localURLs()
	if d.config.Sources.Multicast {
		urls = append(urls, d.multicast.Find(w.ctx)...)
	}
	rand.Shuffle(len(urls), func(i, j int) { urls[i], urls[j] = urls[j], urls[i] })
	for _, url := range urls {
		isThere := func(_ *Member, p *peer, hasSession bool) bool {
			return hasSession && (d.config.Machine.Same(p.URL, url) || p.nearby == url)
		}
		if d.roster.others(isThere) != nil {
			continue
		}
		id, err := d.sessions.DialURL(w.ctx, url)
		if err != nil {
			d.config.Log.Debug("no member nearby", "url", url, "error", err)
			continue
		}
		d.roster.edit(id, func(p *peer) {
			p.addURL(url)
			p.nearby = url
		})
		d.gossiper.exchange(id)
		return
	}
}
