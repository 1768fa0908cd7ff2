package node

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// A host name in --join may stand for several nodes, this one among them: that is how Compose replicas and the pods of a
// Kubernetes headless service find each other.

const (
	resolveInterval = 5 * time.Second
	// settlingTime is how long a node that has joined still looks for further addresses. Replicas that start together may have
	// formed two groups, and CoreDNS caches an answer for 30 s.
	settlingTime = time.Minute
	maxAddresses = 2 * session.MaxSessions
)

// serviceName returns the host name of a link that may stand for several nodes, or "". Nodes serve plain HTTP on a port. The
// addresses of any other URL are those of a tunnel or proxy.
func serviceName(link identity.Link) string {
	u, err := url.Parse(link.URL)
	if err != nil || u.Scheme != "http" || u.Port() == "" || u.Hostname() == "localhost" {
		return ""
	}
	if _, err := netip.ParseAddr(u.Hostname()); err == nil {
		return ""
	}
	return u.Hostname()
}

// resolve returns a link for each address of link's service name. It returns nil if there is no such name, or no answer.
func (n *Node) resolve(ctx context.Context, link identity.Link) (links []identity.Link) {
	name := serviceName(link)
	if name == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, resolveInterval)
	defer cancel()
	addresses, _ := n.machine.Lookup(ctx, name) // dialling the name itself reports the error
	u, _ := url.Parse(link.URL)                 // serviceName has parsed it
	for _, ip := range addresses[:min(len(addresses), maxAddresses)] {
		address := "http://" + net.JoinHostPort(ip.Unmap().String(), u.Port()) + u.EscapedPath()
		links = append(links, identity.Link{URL: address, Token: link.Token, Discovered: true})
	}
	return links
}

// joinAnyAddress joins through link. If that fails or leads to this node, it tries each address of the link's name. It returns
// session.ErrSelf only if the name has no address on another machine.
func (n *Node) joinAnyAddress(ctx context.Context, link identity.Link) error {
	result := n.cluster.Join(ctx, link)
	if result == nil {
		return nil
	}
	addresses := n.resolve(ctx, link)
	if len(addresses) < 2 {
		return result
	}
	for _, address := range addresses {
		err := n.cluster.Join(ctx, address)
		if err == nil {
			return nil
		}
		if errors.Is(result, session.ErrSelf) && !n.machine.IsLocal(address.URL) {
			result = err
		}
	}
	return result
}

// followSeeds keeps joining the nodes behind the links, for settlingTime and then whenever this node is alone. It ends when
// the node leaves its team.
func (n *Node) followSeeds(ctx context.Context, links []identity.Link) {
	token, _ := n.folder.Token()
	settled := time.Now().Add(settlingTime)
	joined := map[string]bool{} // by URL, since this node was last alone
	var warn sync.Once
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(resolveInterval):
		}
		if n.isAlone() {
			clear(joined)
		} else if time.Now().After(settled) {
			continue
		}
		if !cluster.HasHadToken(n.folder, token) {
			return
		}
		for _, seed := range n.seeds(ctx, links) {
			hasURL := func(m cluster.Member) bool { return m.Online && m.URL == seed.URL }
			if !joined[seed.URL] && !slices.ContainsFunc(n.cluster.Members(), hasURL) {
				err := n.cluster.Join(ctx, seed)
				joined[seed.URL] = isAccepted(err)
				if errors.Is(err, session.ErrToken) && n.hasTokenFile {
					warn.Do(func() { n.log.Warn("a node behind --join has another token. "+renewTokenFile, "url", seed.URL) })
				}
			}
		}
	}
}

// seeds returns the current addresses behind the links. They have no token, so they cannot lead into another team.
func (n *Node) seeds(ctx context.Context, links []identity.Link) (seeds []identity.Link) {
	for _, link := range links {
		link.Token = nil
		addresses := n.resolve(ctx, link)
		if len(addresses) < 2 { // dial the name itself, since a proxy may need it
			addresses = []identity.Link{link}
		}
		seeds = append(seeds, addresses...)
	}
	return slices.DeleteFunc(seeds, func(seed identity.Link) bool { return n.machine.Same(seed.URL, n.url) })
}
