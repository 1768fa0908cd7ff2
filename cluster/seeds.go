package cluster

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// A host name in a link may stand for several nodes, this one among them: that is how Compose replicas and the pods of
// a Kubernetes headless service find each other. So may a list of links.

const (
	lookupTimeout = 5 * time.Second
	maxAddresses  = 2 * session.MaxSessions
)

// A seed is an address at which a member may be.
type seed struct {
	link         identity.Link // has no token, so it cannot lead into another team
	address      string        // link's URL, with the IP address if its name has one
	missingSince time.Time
	nextDial     time.Time
	found        identity.ID // the node that has answered there, which may be this one
	isRefused    bool        // its node has another token
}

// serviceName returns the host name of a link that may stand for several nodes, or "". Nodes serve plain HTTP on a
// port. The addresses of any other URL are those of a tunnel or proxy.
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
func (f Finder) resolve(ctx context.Context, link identity.Link) (links []identity.Link) {
	name := serviceName(link)
	if name == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	addresses, _ := f.Machine.Lookup(ctx, name) // dialling the name itself reports the error
	u, _ := url.Parse(link.URL)                 // serviceName has parsed it
	for _, ip := range addresses[:min(len(addresses), maxAddresses)] {
		address := "http://" + net.JoinHostPort(ip.Unmap().String(), u.Port()) + u.EscapedPath()
		links = append(links, identity.Link{URL: address, Token: link.Token, Discovered: true})
	}
	return links
}

// withAddresses calls join with link. If that fails or leads to this node, it tries each address of the link's name. It
// returns session.ErrSelf only if the name has no address on another machine.
func (f Finder) withAddresses(ctx context.Context, link identity.Link, join joinFunc) error {
	result := join(ctx, link)
	if result == nil {
		return nil
	}
	addresses := f.resolve(ctx, link)
	if len(addresses) < 2 {
		return result
	}
	for _, address := range addresses {
		err := join(ctx, address)
		if err == nil {
			return nil
		}
		if errors.Is(result, session.ErrSelf) && !f.Machine.IsLocal(address.URL) {
			result = err
		}
	}
	return result
}

func (c *Cluster) joinAnyAddress(ctx context.Context, link identity.Link) error {
	return c.finder().withAddresses(ctx, link, c.Join)
}

// seedLinks returns those links of a node that has joined which may lead to further members of its team. The caller
// must hold c.mu.
func (c *Cluster) seedLinks(links []identity.Link) (kept []identity.Link) {
	for _, link := range links {
		isOfTeam := link.Token == nil || c.hasHad(*link.Token)
		if isOfTeam && (len(links) > 1 || serviceName(link) != "") {
			kept = append(kept, identity.Link{URL: link.URL})
		}
	}
	return kept
}

// seedsOf returns the seeds behind a link. A name with one address is dialled as it is, since a proxy may need it.
func (f Finder) seedsOf(ctx context.Context, link identity.Link) (seeds []*seed) {
	addresses := f.resolve(ctx, link)
	switch len(addresses) {
	case 0:
		return []*seed{{link: link, address: link.URL}}
	case 1:
		return []*seed{{link: link, address: addresses[0].URL}}
	}
	for _, address := range addresses {
		seeds = append(seeds, &seed{link: address, address: address.URL})
	}
	return seeds
}

// lookUpSeeds reads the token file, and finds the current addresses behind the links.
func (c *Cluster) lookUpSeeds(ctx context.Context, w *wanted) {
	f := c.finder()
	c.mu.Lock()
	links := w.links
	c.mu.Unlock()
	var found []*seed
	for _, link := range links {
		found = append(found, f.seedsOf(ctx, link)...)
	}
	hasNewer := f.newerToken() != nil
	for _, m := range c.Away() {
		if hasNewer && errors.Is(m.Problem, session.ErrToken) { // it may take the newer token
			for _, url := range c.addresses(m.ID) {
				found = append(found, &seed{link: identity.Link{URL: url, Discovered: true}, address: url})
			}
		}
	}
	own := c.config.Local()
	found = slices.DeleteFunc(found, func(s *seed) bool { return s.address == own })
	c.noteTokenFile(w, hasNewer)
	if c.setSeeds(w, found) {
		c.Changed()
	}
}

// noteTokenFile records whether the token file has an unknown token. It warns once if no member confirms that token.
func (c *Cluster) noteTokenFile(w *wanted, hasNewer bool) {
	c.mu.Lock()
	if hasNewer != w.hasNewer {
		w.hasNewer = hasNewer
		w.tokenFileChanged = time.Now()
		w.seeds = nil // another token is worth dialling at once
	}
	isOverdue := hasNewer && !w.tokenFileChanged.IsZero() && time.Since(w.tokenFileChanged) >= c.minute()
	if isOverdue {
		w.tokenFileChanged = time.Time{}
	}
	c.mu.Unlock()
	if isOverdue {
		c.config.Log.Warn("the token of --token-file is not this team's, so this node keeps its own. " + RenewTokenFile)
	}
}

// setSeeds replaces the seeds, and reports whether any is new. An address that stays keeps its backoff.
func (c *Cluster) setSeeds(w *wanted, found []*seed) (hasNew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	old := w.seeds
	w.seeds = nil
	for _, s := range found {
		isSame := func(other *seed) bool { return other.address == s.address }
		switch i := slices.IndexFunc(old, isSame); {
		case slices.ContainsFunc(w.seeds, isSame):
		case i >= 0:
			w.seeds = append(w.seeds, old[i])
		default:
			s.missingSince = time.Now()
			w.seeds = append(w.seeds, s)
			hasNew = true
		}
	}
	return hasNew
}

// missingSeeds returns the seeds at which no known member is. pass.dialMembers takes care of the others, unless they
// may need the token file's newer token.
func (p *pass) missingSeeds() (missing []*seed) {
	covered := map[string]bool{string(p.self): true} // URLs and IDs
	for id, k := range p.known {
		if _, here := p.connected[id]; here || !p.wanted.hasNewer {
			covered[string(id)] = true
			for _, url := range k.urls {
				covered[url] = true
			}
		}
	}
	for _, s := range p.wanted.seeds {
		if covered[s.address] || covered[string(s.found)] {
			s.missingSince = p.now
		} else {
			missing = append(missing, s)
		}
	}
	return missing
}

func (c *Cluster) dialSeed(ctx context.Context, s *seed) {
	found, err := c.joinAt(ctx, s.link)
	if errors.Is(err, session.ErrSelf) {
		found = c.self
	}
	isRefused := errors.Is(err, session.ErrToken)
	c.mu.Lock()
	isNews := isRefused && !s.isRefused
	s.found = found
	s.isRefused = isRefused
	c.mu.Unlock()
	if isNews && c.config.Sources.TokenFile != nil {
		c.config.Log.Warn("a node at the join address has another token. "+RenewTokenFile, "url", s.link.URL)
	}
}

// RenewTokenFile is the advice for a node whose token file is outdated.
const RenewTokenFile = `Removing a member changes the team's token. ` +
	`"caucus invite" prints it there, after #join=: write it into the --token-file.`

// adoptTokenFile gives a starting node the token of its token file. If the node's team has ever replaced its token,
// the file may be outdated. Then only a teammate can confirm it; see Finder.withTokens. An
// administrator takes only her own tokens.
func (c *Cluster) adoptTokenFile() error {
	if c.config.Sources.TokenFile == nil {
		return nil
	}
	given := c.config.Sources.TokenFile()
	own, number := c.config.Folder.Token()
	if own == *given || number > 0 || leadsAdminAway(c.config.Folder, *given) {
		return nil
	}
	if c.adminID() != "" {
		c.keepEntry(own) // it counts only if the new token turns out to be of the same team
	}
	return c.config.Folder.SetToken(*given, 0)
}

// learnTokenNumber completes what adoptTokenFile has begun. A token file does not say how often the team has replaced
// its token, nor whom it has removed, so the node asks a peer that knows.
func (c *Cluster) learnTokenNumber(peer identity.ID) {
	token, own := c.config.Folder.Token()
	number := c.sessions.TokenNumber(peer, token)
	if c.config.Sources.TokenFile == nil || own > 0 || number == 0 {
		return
	}
	theirs, err := c.fetchTeamList(c.ctx, peer)
	if err != nil {
		return // the next session tries again
	}
	c.tokenMu.Lock()
	now, own := c.config.Folder.Token()
	isCurrent := now == token && own == 0
	if isCurrent {
		c.mu.Lock()
		c.tags = theirs.Tags
		c.mu.Unlock()
		_ = c.config.Folder.SetToken(token, number) // a failed write is retried
	}
	c.tokenMu.Unlock()
	if isCurrent {
		c.takeListedPin(peer, theirs)
		c.fetchHistory(c.ctx, peer)
		c.applyRemovals(theirs)
	}
}
