package node

import (
	"context"
	"net"
	"strings"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/internal/textfile"
	"caucus/node/api"
)

// finder returns what finds the team for a node with this configuration. ownURL is empty if the node does not run.
func (c Config) finder(ownURL string) cluster.Finder {
	m := c.Machine.OrThis()
	host, _, _ := net.SplitHostPort(c.Listen) // OpenPort reports an invalid address
	isLoopback := host == "localhost" || net.ParseIP(host).IsLoopback()
	if c.Port != nil {
		isLoopback = c.Port.Address().IP.IsLoopback()
	}
	sources := cluster.Sources{
		Multicast:  c.Nearby && m.Multicast && !isLoopback,
		LocalURLs:  func() []string { return localURLs(m, ownURL) },
		LocalToken: func(ctx context.Context, url string) *identity.Token { return localToken(ctx, m, url) },
	}
	if c.Token != nil {
		sources.TokenFile = c.currentToken
	}
	return cluster.Finder{Machine: m, Folder: c.Folder, Sources: sources}
}

// currentToken rereads the token file. While that is unreadable, the token from the start counts.
func (c Config) currentToken() *identity.Token {
	text, _ := textfile.Read(c.TokenFile) // an error leaves the text empty, which is no token
	if token, err := identity.ParseToken(strings.TrimSpace(string(text))); err == nil {
		return &token
	}
	return c.Token
}

// localURLs returns the URLs of this user's other nodes, whatever their teams.
func localURLs(m *machine.Machine, ownURL string) (urls []string) {
	running, _ := api.SavedRunning(m) // ignore the error: mDNS may still find teammates
	for _, r := range running {
		if r.URL != ownURL {
			urls = append(urls, r.URL)
		}
	}
	return urls
}

// localToken returns the team token of the node that this user runs on this machine at address's port, or nil.
func localToken(ctx context.Context, m *machine.Machine, address string) *identity.Token {
	running, _ := api.SavedRunning(m) // if this fails, joining says that the token is missing
	for _, r := range running {
		if r.URL[strings.LastIndex(r.URL, ":"):] != address[strings.LastIndex(address, ":"):] {
			continue
		}
		members, _ := api.NewClient(r.URL, r.Password).On(m).Members(ctx)
		if link, err := identity.ParseLink(members.JoinLink); err == nil {
			return link.Token
		}
	}
	return nil
}

// LinkVariants returns the links to try for one that a user typed; see cluster.Finder.Variants.
func LinkVariants(ctx context.Context, m *machine.Machine, link identity.Link) []identity.Link {
	return Config{Machine: m}.finder("").Variants(ctx, link)
}

// NearbyLinks returns links to members of the teams in c.Join on this machine or in the local network. Call it if
// nobody answers at the links' own addresses. c.Folder must be open.
func NearbyLinks(ctx context.Context, c Config) []identity.Link {
	return c.finder("").Nearby(ctx, c.Join)
}
