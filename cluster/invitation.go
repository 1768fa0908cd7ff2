package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/reach"
	"caucus/cluster/socket"
)

// Links returns the join links of an invitation. If several online members have a tunnel, it lists up to
// identity.MaxLinks of them, this node's first. Otherwise it has one link. That points to the member with the tunnel if
// there is one with HTTPS, since people in other networks cannot reach this node.
func (c *Cluster) Links() (links []identity.Link) {
	urls := c.tunnelURLs()
	isOnlyPlain := len(urls) == 1 && !reach.IsTunnel(urls[0]) // a public HTTP address may be one in a VPN
	if len(urls) == 0 || isOnlyPlain {
		urls = []string{c.url()}
	}
	token := c.Membership().Token
	for _, url := range urls[:min(len(urls), identity.MaxLinks)] {
		links = append(links, identity.Link{URL: url, Token: &token})
	}
	return links
}

// Link returns the first of Links, for places that take one URL.
func (c *Cluster) Link() identity.Link { return c.Links()[0] }

// tunnelURLs returns the distinct public URLs of the members that are online or restarting:
// this node's, those with HTTPS, and then the rest.
func (c *Cluster) tunnelURLs() []string {
	own := c.config.Public()
	var secure, plain []string
	for _, m := range slices.Concat(c.MembersAndAway()) {
		isUp := m.Online || time.Now().Before(m.BackBy)
		switch {
		case !isUp || !m.hasTunnel() || m.URL == own:
		case reach.IsTunnel(m.URL):
			secure = append(secure, m.URL)
		default:
			plain = append(plain, m.URL)
		}
	}
	slices.Sort(secure)
	slices.Sort(plain)
	urls := slices.Compact(append(secure, plain...))
	if own != "" {
		urls = slices.Insert(urls, 0, own)
	}
	return urls
}

const (
	headStart    = time.Second     // how long ResponsiveFirst waits for a link before it also calls the next
	probeTimeout = 5 * time.Second // how long it waits in all
)

// ResponsiveFirst returns the links of an invitation, beginning with the first at which a node responds. Otherwise a
// frozen inviter would cost a whole timeout. It keeps the order of links that lack a token or have different ones, and
// if nobody responds.
func ResponsiveFirst(ctx context.Context, m *machine.Machine, links []identity.Link) []identity.Link {
	isOfOtherTeam := func(link identity.Link) bool { return !link.SharesToken(links[0]) }
	if len(links) < 2 || slices.ContainsFunc(links, isOfOtherTeam) {
		return links
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	responded := make(chan int, len(links))
	var probes sync.WaitGroup
	for i, link := range links[:min(len(links), identity.MaxLinks)] {
		if ctx.Err() != nil {
			break
		}
		probes.Go(func() {
			if conn, err := socket.Dial(ctx, m, link.URL, !link.Discovered); err == nil {
				conn.Close()
				responded <- i
				cancel()
			}
		})
		select {
		case <-time.After(headStart):
		case <-ctx.Done():
		}
	}
	probes.Wait()
	if len(responded) == 0 {
		return links
	}
	first := <-responded
	return slices.Concat(links[first:first+1], links[:first], links[first+1:])
}
