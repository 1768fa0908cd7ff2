package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/nearby"
	"caucus/cluster/reach"
	"caucus/cluster/session"
	"caucus/cluster/socket"
	"caucus/cluster/state"
)

// Sources are where a node finds addresses and tokens, besides its links and its saved members. All are optional.
type Sources struct {
	Multicast bool // use mDNS
	// LocalURLs returns the URLs of this user's other nodes, whatever their teams.
	LocalURLs func() []string
	// LocalToken returns the token of this user's node at a URL, or nil.
	LocalToken func(ctx context.Context, url string) *identity.Token
	// TokenFile returns the token that an operator provides now.
	TokenFile func() *identity.Token
}

func (s Sources) localURLs() []string {
	if s.LocalURLs == nil {
		return nil
	}
	return s.LocalURLs()
}

// A Finder finds the team behind a join link, and the token that gets in. It needs no running node.
type Finder struct {
	Machine *machine.Machine
	Folder  *state.Folder
	Sources
}

// IsForeign reports whether a link has another token than the node, and is not merely outdated.
func (f Finder) IsForeign(link identity.Link) bool {
	own, _ := f.Folder.Token()
	return link.Token != nil && *link.Token != own && !f.isOutdated(link)
}

func (f Finder) isOutdated(link identity.Link) bool { return IsOutdated(f.Folder, link) }

func (f Finder) leadsAdminAway(token identity.Token) bool {
	return readSaved(f.Folder).state.LeadsAdminAway(token)
}

// IsRejoining reports whether the node has members, and all links are those of their team. It then needs none of them.
func (f Finder) IsRejoining(links []identity.Link) bool {
	return HasMembers(f.Folder) && !slices.ContainsFunc(links, f.MayBringToken)
}

// MayBringToken reports whether following a link may give the node a new token.
func (f Finder) MayBringToken(link identity.Link) bool {
	if link.Token == nil {
		return f.TokenFile == nil || f.newerToken() != nil
	}
	return f.IsForeign(link)
}

func isAccepted(err error) bool { return err == nil || errors.Is(err, session.ErrSelf) }

func (f Finder) check(ctx context.Context, sessions *session.Manager, links []identity.Link) (failures []LinkError) {
	checkJoin := func(ctx context.Context, link identity.Link) error { return f.checkJoin(ctx, sessions, link) }
	for _, link := range slices.DeleteFunc(slices.Clone(links), f.isOutdated) {
		err := f.withVariants(ctx, link, func(ctx context.Context, link identity.Link) error {
			return f.withAddresses(ctx, link, checkJoin)
		})
		if !isAccepted(err) {
			if found, ok := f.redirect(ctx, link, err); ok {
				err = checkJoin(ctx, found)
			}
		}
		if isAccepted(err) {
			return nil
		}
		failures = append(failures, LinkError{link, err})
	}
	return failures
}

func (f Finder) checkJoin(ctx context.Context, sessions *session.Manager, link identity.Link) error {
	return f.withTokens(link, func(with session.Credential) error {
		conn, err := socket.Dial(ctx, f.Machine, link.URL, !link.Discovered)
		if err != nil {
			return err
		}
		if err := sessions.CheckJoin(ctx, conn, with.Token); err != nil {
			return fmt.Errorf("no session with the node at %s: %w", link.URL, err)
		}
		return nil
	})
}

// withTokens calls join with each token that may get in at a link, until one is not refused.
func (f Finder) withTokens(link identity.Link, join func(session.Credential) error) error {
	own, number := f.Folder.Token()
	var err error
	switch newer := f.newerToken(); {
	case f.IsForeign(link):
		if f.leadsAdminAway(*link.Token) {
			return ErrAdminStays
		}
		err = join(session.Credential{Token: *link.Token})
		// The link may be from a removal that this node has missed. A remote node cannot know a newcomer's own.
		if number == 0 && !HasMembers(f.Folder) && !f.Machine.IsLocal(link.URL) {
			return err
		}
	case newer != nil && !f.leadsAdminAway(*newer):
		// Only a team that has gone further counts, so that an outdated file cannot undo a removal.
		err = join(session.Credential{Token: *newer, MinNumber: number + 1})
	default:
		return join(session.Credential{Token: own, IsOwn: true})
	}
	if errors.Is(err, session.ErrToken) {
		return join(session.Credential{Token: own, IsOwn: true})
	}
	return err
}

// newerToken returns the token of the token file, unless the node has had it.
func (f Finder) newerToken() *identity.Token {
	if f.TokenFile == nil {
		return nil
	}
	if token := f.TokenFile(); !HasHadToken(f.Folder, *token) {
		return token
	}
	return nil
}

type joinFunc = func(context.Context, identity.Link) error

// withVariants calls join with a link. On failure it retries with the token of a local node, or with http and https
// swapped.
func (f Finder) withVariants(ctx context.Context, link identity.Link, join joinFunc) error {
	err := join(ctx, link)
	if errors.Is(err, session.ErrToken) && link.Token == nil {
		if link.Token = f.localToken(ctx, link.URL); link.Token != nil {
			return join(ctx, link)
		}
	}
	if other := otherScheme(link.URL); other != "" && err != nil && !errors.Is(err, session.ErrToken) {
		link.URL = other
		if again := join(ctx, link); again == nil || errors.Is(again, session.ErrToken) || isVersionError(again) {
			return again
		}
	}
	return err
}

// Variants returns the links to try for one that a user typed: the link itself, and perhaps one with http and https
// swapped. If the link leads to a node on this machine, a missing token is filled in. It does not use f.Folder.
func (f Finder) Variants(ctx context.Context, link identity.Link) []identity.Link {
	if link.Token == nil {
		link.Token = f.localToken(ctx, link.URL)
	}
	if other := otherScheme(link.URL); other != "" {
		return []identity.Link{link, {URL: other, Token: link.Token}}
	}
	return []identity.Link{link}
}

func (f Finder) localToken(ctx context.Context, url string) *identity.Token {
	if f.LocalToken == nil || !f.Machine.IsLocal(url) {
		return nil
	}
	return f.LocalToken(ctx, url)
}

// otherScheme returns address with http and https swapped if its scheme looks mistyped, or "". Tunnel URLs have https
// and no port; node URLs have http and a port. Falling back to http is safe, since members encrypt their traffic.
func otherScheme(address string) string {
	u, err := url.Parse(address)
	switch {
	case err == nil && u.Scheme == "https" && u.Port() != "":
		return "http://" + u.Host + u.Path
	case err == nil && u.Scheme == "http" && u.Port() == "":
		return "https://" + u.Host + u.Path
	}
	return ""
}

// Nearby returns links to members of the links' teams on this machine or in the local network. Call it if nobody
// answers at the links' own addresses.
func (f Finder) Nearby(ctx context.Context, links []identity.Link) (found []identity.Link) {
	sessions := session.New(session.Config{Folder: f.Folder})
	defer sessions.Close()
	for _, link := range slices.DeleteFunc(slices.Clone(links), f.isOutdated) {
		if other, ok := f.redirect(ctx, link, f.checkJoin(ctx, sessions, link)); ok {
			found = append(found, other)
		}
	}
	return found
}

// redirect returns a link to a nearby member of link's team, if there is one. failure is the result of calling the
// link's own address.
//
// Removing a member replaces the team's token, but the removed member keeps the old one. A search with an old link
// could thus join the removed member. So there is no search if this node, or the one at the link's address, may have a
// newer token than the link.
func (f Finder) redirect(ctx context.Context, link identity.Link, failure error) (_ identity.Link, ok bool) {
	_, replacements := f.Folder.Token()
	switch {
	case link.Token == nil, f.isOutdated(link), errors.Is(failure, session.ErrFull):
		return link, false
	case isVersionError(failure): // it hides whether the team has replaced the token
		return link, false
	case f.IsForeign(link) && replacements > 0:
		return link, false
	case errors.Is(failure, session.ErrToken) && !errors.Is(failure, session.ErrOtherTeam):
		return link, false
	}
	url := f.findMember(ctx, *link.Token, f.localURLs())
	if url == "" && f.Multicast {
		url = f.findMember(ctx, *link.Token, nearby.Lookup(ctx, *link.Token))
	}
	return identity.Link{URL: url, Token: link.Token, Discovered: true}, url != ""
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
			conn, err := socket.Dial(ctx, f.Machine, url, false)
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
