package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// wanted describes the team that this node wants to be in, beyond its saved members, and how far it has got. Leaving
// replaces it. Cluster.mu guards the fields that change.
type wanted struct {
	JoinState
	links     []identity.Link        // after the join, only those that can lead to further members
	tokenFile func() *identity.Token // see Sources.TokenFile
	seeds     []*seed
	hasNewer  bool // the token file has a token that this node has never had

	tokenFileChanged time.Time // when hasNewer did; zero after the warning

	ctx      context.Context // ends the attempts
	cancel   context.CancelFunc
	attempts sync.WaitGroup
	found    chan struct{} // signals that a teammate is online while a link of its team is pending

	nextJoin                       time.Time
	lookedUp, searched, redirected time.Time // when each source was last asked
	isJoining, isLookingUp         bool
	isDialling, isSearching        bool
}

// A JoinState says whether a node has followed its join links.
type JoinState struct {
	IsPending bool        // no link has worked yet
	Failures  []LinkError // of the last attempt; nil during the first
	OwnName   string      // a host name in the links that led only to this node itself
}

// IsFirstAttempt reports whether the first attempt to join is still under way.
func (s JoinState) IsFirstAttempt() bool { return s.IsPending && s.Failures == nil }

// A LinkError says why a join link did not work.
type LinkError struct {
	Link identity.Link
	Err  error
}

func (c *Cluster) newWanted(links []identity.Link, tokenFile func() *identity.Token) *wanted {
	w := &wanted{links: links, tokenFile: tokenFile, found: make(chan struct{}, 1)}
	w.IsPending = len(links) > 0
	w.ctx, w.cancel = context.WithCancel(c.ctx)
	return w
}

// outdatedNote tells the user about a link for which IsOutdated is true.
const outdatedNote = "the join link is from before a member was removed, so this node ignores it and stays in its team"

// ignoreOutdatedLinks takes such links out of a starting node's wanted team. Their DNS names still serve as seeds.
func (c *Cluster) ignoreOutdatedLinks() {
	w := c.wanted
	current := slices.DeleteFunc(slices.Clone(w.links), c.finder().isOutdated)
	if len(current) == len(w.links) {
		return
	}
	c.config.Log.Warn(outdatedNote)
	w.IsPending = len(current) > 0
	if !w.IsPending {
		current = c.seedLinks(w.links)
	}
	w.links = current
}

// Joining returns the state of the join.
func (c *Cluster) Joining() JoinState {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.wanted.JoinState
}

// ForgetLinks drops the join links and the token file, and waits for the attempts that use them. From then on, the
// node cannot end up in another team.
func (c *Cluster) ForgetLinks() {
	c.mu.Lock()
	old := c.wanted
	c.wanted = c.newWanted(nil, nil)
	old.cancel()
	c.mu.Unlock()
	old.attempts.Wait()
	if !c.config.AvoidsOldTeam {
		c.release()
	}
}

// finder returns the Finder for the wanted team.
func (c *Cluster) finder() Finder {
	f := Finder{Machine: c.config.Machine, Folder: c.config.Folder, Sources: c.config.Sources}
	c.mu.Lock()
	defer c.mu.Unlock()
	f.TokenFile = c.wanted.tokenFile
	return f
}

// join is one attempt to follow the links.
func (c *Cluster) join(ctx context.Context, w *wanted) {
	result := c.awaitLinks(ctx, w)
	if ctx.Err() != nil {
		return
	}
	if !result.IsPending || !c.config.AvoidsOldTeam {
		c.release()
	}
	if !result.IsPending && c.config.OnJoined != nil {
		c.config.OnJoined(ctx)
	}
	c.mu.Lock()
	defer c.unlockAndNotify()
	w.JoinState = result
	if !result.IsPending {
		w.links = c.seedLinks(w.links)
		w.lookedUp = time.Now() // the member list brings most addresses before the next lookup
	}
}

// awaitLinks returns the result of tryLinks. A member that finds a teammate meanwhile does not wait for that, since its
// inviter may be frozen. The attempt goes on, as the link may have the inviter's new address.
func (c *Cluster) awaitLinks(ctx context.Context, w *wanted) JoinState {
	c.mu.Lock()
	links := w.links
	c.mu.Unlock()
	if !c.finder().IsRejoining(links) {
		return c.tryLinks(ctx, w)
	}
	done := make(chan JoinState, 1)
	w.attempts.Add(1)
	c.running.Go(func() {
		defer w.attempts.Done()
		done <- c.tryLinks(ctx, w)
	})
	select {
	case result := <-done:
		return result
	case <-w.found:
		return JoinState{}
	}
}

// tryLinks tries the links in order until one works. A dead link counts as success if the node has found its team
// anyway. So does a link to this node itself, if no other link works: the node is then the first of its team.
// And so does a link of its own team that leads to a teammate with another protocol, which is dialled from then on.
func (c *Cluster) tryLinks(ctx context.Context, w *wanted) (result JoinState) {
	c.mu.Lock()
	links := w.links
	isRetry := w.Failures != nil
	searches := time.Since(w.redirected) >= 4*c.config.Pace // a search calls each node on this machine
	if searches {
		w.redirected = time.Now()
	}
	c.mu.Unlock()
	if isRetry && slices.ContainsFunc(links, c.IsInTeamOf) {
		return JoinState{}
	}
	if !isRetry { // retries must spare the tunnels' quota
		links = ResponsiveFirst(ctx, c.config.Machine, links)
	}
	isFirst, isMember := false, false
	for _, link := range links {
		err := c.problemAt(link, isRetry)
		if err == nil {
			err = c.tryLink(ctx, link, searches)
		}
		leadsToBarred := errors.Is(err, session.ErrNotAdmitted) && len(c.RemovalStatus().Disputes) > 0
		switch {
		case err == nil, c.IsInTeamOf(link), c.isCatchingUp(link), leadsToBarred:
			return JoinState{}
		case c.isIncompatibleMember(err) && !c.finder().MayBringToken(link):
			isMember = true
		case errors.Is(err, session.ErrSelf):
			isFirst = true
			result.OwnName = serviceName(link)
		default:
			result.Failures = append(result.Failures, LinkError{link, err})
		}
	}
	if isMember {
		return JoinState{}
	}
	if isFirst {
		return JoinState{OwnName: result.OwnName}
	}
	result.IsPending = true
	return result
}

// isCatchingUp reports whether a removal that keeps this node has replaced the token of a link, so that it needs none.
func (c *Cluster) isCatchingUp(link identity.Link) bool {
	f := c.finder()
	s := c.RemovalStatus()
	isWaiting := s.IsBehind && !s.IsLockedOut && !f.IsForeign(link)
	return isWaiting || f.isOutdated(link)
}

// problemAt returns why the saved member at a link's address cannot be dialled, if a retry can leave that address to
// pass.dialMembers, which uses this node's own token. Otherwise each failure would cost two requests.
func (c *Cluster) problemAt(link identity.Link, isRetry bool) error {
	if !isRetry || link.Token == nil || c.finder().IsForeign(link) {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range c.known {
		if k.Problem != nil && slices.Contains(k.urls, link.URL) {
			return k.Problem
		}
	}
	return nil
}

// tryLink joins by one link. If that fails and searches is set, it looks for the link's team nearby.
func (c *Cluster) tryLink(ctx context.Context, link identity.Link, searches bool) error {
	f := c.finder()
	err := f.withVariants(ctx, link, c.joinAnyAddress)
	// Success does not prove that this is the link's team: the address may belong to this node, or to its previous team.
	hasMissed := f.IsForeign(link) || !isAccepted(err) && c.IsAlone()
	if !searches || !hasMissed {
		return err
	}
	if found, ok := f.redirect(ctx, link, err); ok {
		return c.Join(ctx, found)
	}
	return err
}

// IsInTeamOf reports whether link leads to the team that this node is already in, and a teammate is online.
func (c *Cluster) IsInTeamOf(link identity.Link) bool {
	return !c.finder().IsForeign(link) && !c.IsAlone()
}

// IsAlone reports whether no other member is connected.
func (c *Cluster) IsAlone() bool {
	connected := c.sessions.Peers()
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.hasTeammate(connected)
}

func (s *roster) hasTeammate(connected map[identity.ID]identity.ID) bool {
	for id := range connected {
		if k := s.known[id]; k != nil && k.isListed() {
			return true
		}
	}
	return false
}

// hasOwnLink reports whether a link has this node's token, or none.
func (c *Cluster) hasOwnLink(links []identity.Link) bool {
	f := Finder{Folder: c.config.Folder}
	return slices.ContainsFunc(links, func(link identity.Link) bool { return !f.IsForeign(link) })
}

// hasOnlyAddresses reports whether no link says which team it leads to. A token file does, and so does this node's own
// address.
func (c *Cluster) hasOnlyAddresses() bool {
	self := fmt.Sprint("http://localhost:", c.config.Port)
	namesTeam := func(link identity.Link) bool { return link.Token != nil || c.config.Machine.Same(link.URL, self) }
	links := c.config.Links
	return len(links) > 0 && c.config.Sources.TokenFile == nil && !slices.ContainsFunc(links, namesTeam)
}

// isNewcomer reports whether the node still waits to join its first team, so that its own token is known to nobody.
func (c *Cluster) isNewcomer() bool { return c.wanted.IsPending && len(c.known) == 0 }

// release lets a held node contact its members; see Cluster.released.
func (c *Cluster) release() {
	c.mu.Lock()
	defer c.unlockAndNotify()
	if c.isHeld() {
		close(c.released)
	}
}

// AvoidsOldTeam reports whether the node's settings are meant for a team that it has not reached yet. Its token is still
// that of the old team, and must then open nothing.
func (c *Cluster) AvoidsOldTeam() bool {
	if !c.config.AvoidsOldTeam {
		return false
	}
	// A node without members is not held, but a class may have its link nonetheless.
	mayLeave := !c.hasOwnLink(c.config.Links) || c.hasOnlyAddresses()
	return c.isHeld() || c.Joining().IsPending && mayLeave
}

func (c *Cluster) isHeld() bool {
	select {
	case <-c.released:
		return false
	default:
		return true
	}
}
