package node

import (
	"context"
	"errors"
	"net"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/nearby"
	"caucus/cluster/session"
	"caucus/cluster/state"
	"caucus/node/api"
)

// discovery finds members of a team on this machine and in the local network. It needs no running node.
type discovery struct {
	machine   *machine.Machine
	folder    *state.Folder
	multicast bool   // mDNS is allowed
	ownURL    string // empty if the node does not run
}

func (c Config) discovery(ownURL string) discovery {
	m := c.Machine.OrThis()
	host, _, _ := net.SplitHostPort(c.Listen) // OpenPort reports an invalid address
	isLoopback := host == "localhost" || net.ParseIP(host).IsLoopback()
	if c.Port != nil {
		isLoopback = c.Port.address().IP.IsLoopback()
	}
	return discovery{machine: m, folder: c.Folder, multicast: c.Nearby && m.Multicast && !isLoopback, ownURL: ownURL}
}

// localURLs returns the URLs of this user's other nodes, whatever their teams.
func (d discovery) localURLs() (urls []string) {
	running, _ := api.SavedRunning(d.machine) // ignore the error: mDNS may still find teammates
	for _, r := range running {
		if r.URL != d.ownURL {
			urls = append(urls, r.URL)
		}
	}
	return urls
}

// redirect returns a link to a nearby member of link's team, if there is one. failure is the result of calling the link's
// own address.
//
// Removing a member replaces the team's token, but the removed member keeps the old one. A search with an old link could thus
// join the removed member. So there is no search if this node, or the one at the link's address, may have a newer token than
// the link.
func (d discovery) redirect(ctx context.Context, link identity.Link, failure error) (_ identity.Link, ok bool) {
	own, replacements := d.folder.Token()
	switch {
	case link.Token == nil, errors.Is(failure, session.ErrFull):
		return link, false
	case *link.Token != own && replacements > 0:
		return link, false
	case errors.Is(failure, session.ErrToken) && !errors.Is(failure, session.ErrOtherTeam):
		return link, false
	}
	url := cluster.FindMember(ctx, d.machine, d.folder, *link.Token, d.localURLs())
	if url == "" && d.multicast {
		url = cluster.FindMember(ctx, d.machine, d.folder, *link.Token, nearby.Lookup(ctx, *link.Token))
	}
	return identity.Link{URL: url, Token: link.Token, Discovered: true}, url != ""
}

// NearbyLinks returns links to members of the teams in c.Join on this machine or in the local network. Call it if nobody
// answers at the links' own addresses. c.Folder must be open.
func NearbyLinks(ctx context.Context, c Config) (links []identity.Link) {
	d := c.discovery("")
	for _, link := range c.Join {
		if found, ok := d.redirect(ctx, link, d.checkJoin(ctx, link)); ok {
			links = append(links, found)
		}
	}
	return links
}

func (d discovery) checkJoin(ctx context.Context, link identity.Link) error {
	return cluster.CheckJoin(ctx, d.machine, d.folder, link)
}

// nearby returns the functions for cluster.Config.Nearby and Advertise. The cluster's handshake decides which of the
// nodes that are found are teammates.
func (n *Node) nearby(c Config) (find func(context.Context) []string, advertise func()) {
	d := c.discovery(n.url)
	network := nearby.New(n.port.address().Port, func() identity.Token { token, _ := n.folder.Token(); return token })
	n.onClose(network.Close)
	hasToken := func() bool { return len(n.links) == 0 || !n.isAlone() || cluster.HasMembers(n.folder) } // false until a new node has joined
	find = func(ctx context.Context) []string {
		switch {
		case !hasToken():
			return nil
		case d.multicast:
			return append(d.localURLs(), network.Find(ctx)...)
		}
		return d.localURLs()
	}
	advertise = func() {
		if d.multicast && hasToken() {
			network.Announce()
		}
	}
	return find, advertise
}
