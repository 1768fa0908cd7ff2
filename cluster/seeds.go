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
	"caucus/cluster/membership"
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

// seedLinks returns those links of a node that has joined which may lead to further members of its team.
func seedLinks(team membership.State, links []identity.Link) (kept []identity.Link) {
	for _, link := range links {
		isOfTeam := link.Token == nil || team.IsTeam(membership.TagOf(*link.Token))
		mayLeadFurther := len(links) > 1 || serviceName(link) != ""
		if isOfTeam && mayLeadFurther {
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

// RenewTokenFile is the advice for a node whose token file is outdated.
const RenewTokenFile = `Removing a member changes the team's token. ` +
	`"caucus invite" prints it there, after #join=: write it into the --token-file.`

// lookUpSeeds reads the token file, and finds the current addresses behind the links.
func (d *Dialer) lookUpSeeds(w *wanted) {
	f := d.joiner.finder()
	var found []*seed
	for _, link := range w.currentLinks() {
		found = append(found, f.seedsOf(w.ctx, link)...)
	}
	hasNewer := f.newerToken() != nil
	for _, m := range d.roster.Away() {
		if hasNewer && errors.Is(m.Problem, session.ErrToken) { // it may take the newer token
			for _, url := range d.roster.addresses(m.ID) {
				found = append(found, &seed{link: identity.Link{URL: url, Discovered: true}, address: url})
			}
		}
	}
	own := d.config.Local()
	found = slices.DeleteFunc(found, func(s *seed) bool { return s.address == own })
	if w.noteTokenFile(hasNewer, d.config.minute()) {
		d.config.Log.Warn("the token of --token-file is not this team's, so this node keeps its own. " + RenewTokenFile)
	}
	if w.setSeeds(found) {
		d.roster.Changed()
	}
}

// noteTokenFile records whether the token file has an unknown token. It reports, once, that no member has confirmed
// that token in time.
func (w *wanted) noteTokenFile(hasNewer bool, timeout time.Duration) (isOverdue bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if hasNewer != w.hasNewer {
		w.hasNewer = hasNewer
		w.tokenFileChanged = time.Now()
		w.seeds = nil // another token is worth dialling at once
	}
	isOverdue = hasNewer && !w.tokenFileChanged.IsZero() && time.Since(w.tokenFileChanged) >= timeout
	if isOverdue {
		w.tokenFileChanged = time.Time{}
	}
	return isOverdue
}

// setSeeds replaces the seeds, and reports whether any is new. An address that stays keeps its backoff.
func (w *wanted) setSeeds(found []*seed) (hasNew bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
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

// missingSeeds returns the seeds at which no known member is. Dialer.dialMembers takes care of the others, unless they
// may need the token file's newer token. The caller must hold w.mu.
func (w *wanted) missingSeeds(p *pass, roster *Roster) (missing []*seed) {
	covered := roster.covered(func(id identity.ID) bool { return p.isConnected(id) || !w.hasNewer })
	for _, s := range w.seeds {
		if covered[s.address] || covered[string(s.found)] {
			s.missingSince = p.now
		} else {
			missing = append(missing, s)
		}
	}
	return missing
}

// covered returns the ID of this node, and the IDs and URLs of the peers that count.
func (r *Roster) covered(counts func(identity.ID) bool) map[string]bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	covered := map[string]bool{string(r.state.Self): true}
	for id, p := range r.peers {
		if counts(id) {
			covered[string(id)] = true
			for _, url := range p.urls {
				covered[url] = true
			}
		}
	}
	return covered
}

func (d *Dialer) dialSeed(w *wanted, s *seed) {
	found, err := d.joiner.joinAt(w.ctx, s.link)
	if errors.Is(err, session.ErrSelf) {
		found = d.config.Folder.Key().ID()
	}
	isRefused := errors.Is(err, session.ErrToken)
	w.mu.Lock()
	isNews := isRefused && !s.isRefused
	s.found = found
	s.isRefused = isRefused
	w.mu.Unlock()
	if isNews && d.config.Sources.TokenFile != nil {
		d.config.Log.Warn("a node at the join address has another token. "+RenewTokenFile, "url", s.link.URL)
	}
}
