package cluster

import (
	"encoding/json"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// An offer is what a node tells a present or former member about the team's removals.
type offer struct {
	Chain ledger.Chain `json:"rotations,omitempty"`

	// Only a key on the last list gets these.
	Token string    `json:"token,omitempty"`
	Tags  []TeamTag `json:"tags,omitempty"`
}

// token returns the offered token, if the last rotation names it.
func (o offer) token() (_ identity.Token, ok bool) {
	token, err := identity.ParseToken(o.Token)
	return token, err == nil && ledger.IDOf(token) == o.Chain.Head().Token
}

// membership implements session.Membership.
type membership struct{ c *Cluster }

func (m membership) IsLockedOut() bool { return m.c.RemovalStatus().IsLockedOut }

func (m membership) Admits(peer identity.ID) bool {
	m.c.mu.Lock()
	defer m.c.mu.Unlock()
	return m.c.mayConnect(peer)
}

func (m membership) Offer(peer identity.ID) []byte {
	text, _ := json.Marshal(m.c.offerFor(peer)) // cannot fail for these types
	return text
}

func (m membership) Receive(peer identity.ID, tokenNumber uint64, text []byte) bool {
	var theirs offer
	if json.Unmarshal(text, &theirs) != nil {
		return false
	}
	if m.c.takeOffer(peer, theirs) == ledger.Unrelated {
		m.c.noteOtherToken(peer, tokenNumber)
	}
	own, _ := m.c.config.Folder.Token()
	return theirs.Chain.Head().Token == ledger.IDOf(own) && theirs.Chain.Head().Lists(peer)
}

func (c *Cluster) offerFor(peer identity.ID) (o offer) {
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	token, _ := c.config.Folder.Token()
	h := c.history.of(token)
	isKnown := c.known[peer] != nil && !c.known[peer].lastSeen.IsZero()
	wasMember := isKnown || h.Chain.Mentions(peer)
	if !wasMember || h.Departures.HasLeft(peer) || c.isBarred(peer) {
		return o
	}
	var proved ledger.TokenID
	if isKnown {
		proved = c.known[peer].provedToken
	}
	o.Chain = h.Chain.VisibleTo(peer, proved)
	if head := h.Chain.Head(); head.Lists(peer) && head.Token == ledger.IDOf(token) {
		o.Token = token.String()
		o.Tags = c.teamTags()
	}
	return o
}

// takeOffer acts on a peer's rotations. If that changes the token, all sessions end, so that those peers catch up too.
func (c *Cluster) takeOffer(from identity.ID, theirs offer) ledger.Verdict {
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	before := c.TeamTag()
	peers := c.sessions.Peers()
	verdict, err := c.applyOffer(from, theirs)
	if err != nil {
		c.config.Log.Debug("taking a member's removals failed", "id", from, "error", err)
	}
	if c.TeamTag() != before {
		c.reconnect(peers)
	}
	return verdict
}

func (c *Cluster) reconnect(peers map[identity.ID]identity.ID) {
	for id := range peers {
		c.sessions.Drop(id)
	}
	time.AfterFunc(c.config.Pace/25, c.wake) // once the sessions have ended
}

// applyOffer is the one place that judges a peer's rotations. The caller must hold c.tokenMu.
func (c *Cluster) applyOffer(from identity.ID, theirs offer) (ledger.Verdict, error) {
	own, _ := c.config.Folder.Token()
	c.mu.Lock()
	ours := c.history.of(own).Chain
	pinned := c.teamPin()
	c.mu.Unlock()
	verdict, fork := ledger.Compare(ours, ledger.IDOf(own), theirs.Chain)
	if pinned != nil && verdict != ledger.Keep {
		if r, found := c.findUnauthorised(fork, pinned.ID); found {
			c.refuse(from, c.removalsIn(ledger.Chain{r})...)
			return verdict, NotAdminError{pinned.Name}
		}
	}
	switch verdict {
	case ledger.Same, ledger.Follow:
		return verdict, c.follow(fork, theirs)
	case ledger.Yield:
		defer c.noteConflict(Conflict{By: fork.Ours[0].Author, ByName: authorName(fork.Ours[0])})
		return verdict, c.follow(fork, theirs)
	case ledger.Merge:
		return verdict, c.merge(fork, theirs.Tags)
	case ledger.Split:
		c.noteSplit(fork)
		c.refuse(from)
	case ledger.Keep:
		if len(fork.Theirs) > 0 {
			c.refuse(from)
		}
	}
	return verdict, nil
}

// findUnauthorised returns the peer's first rotation that the administrator has neither made nor resigned before.
func (c *Cluster) findUnauthorised(fork ledger.Fork, admin identity.ID) (_ ledger.Rotation, found bool) {
	var seals []string
	c.mu.Lock()
	for _, tag := range c.teamTags() {
		seals = append(seals, tag.seal())
	}
	for _, r := range c.currentHistory().Chain { // a node that is behind has never had these tokens
		seals = append(seals, r.Seal)
	}
	c.mu.Unlock()
	hasResignation := func(r ledger.Rotation) bool {
		author, text, err := identity.Verify(r.Resignation)
		isOfTeam := slices.ContainsFunc(seals, func(seal string) bool { return string(text) == resignationMagic+seal })
		return err == nil && author == admin && isOfTeam
	}
	if slices.ContainsFunc(fork.Common, hasResignation) { // a node that is behind still has the administrator's token
		return ledger.Rotation{}, false
	}
	for _, r := range fork.Theirs {
		if hasResignation(r) {
			break
		}
		if r.Author != admin {
			return r, true
		}
		seals = append(seals, r.Seal)
	}
	return ledger.Rotation{}, false
}

// follow takes the peer's branch. Without its token, this node is behind from now on.
func (c *Cluster) follow(fork ledger.Fork, theirs offer) error {
	chain := fork.Followed()
	token, hasToken := theirs.token()
	c.mu.Lock()
	isOld := hasToken && c.hasHad(token)
	c.mu.Unlock()
	switch {
	case isOld:
	case hasToken && chain.Head().Lists(c.self):
		return c.changeToken(tokenChange{
			token:    token,
			number:   chain.Head().Number,
			chain:    chain,
			tags:     theirs.Tags,
			removals: c.removalsIn(fork.Theirs),
		})
	case len(fork.Theirs) > 0:
		c.fallBehind(fork)
	}
	return nil
}

// merge ends a fork with a fresh token, if this node is on both lists and may remove.
func (c *Cluster) merge(fork ledger.Fork, theirTags []TeamTag) error {
	counted := fork.Counted()
	status := c.RemovalStatus()
	switch {
	case status.IsLockedOut:
		return nil
	case !counted.Theirs.Head().Lists(c.self):
		c.fallBehind(counted)
		return nil
	case status.IsBehind, !counted.Ours.Head().Lists(c.self), c.checkMayRemove(c.self) != nil:
		return nil
	}
	change := c.rotate(c.newToken(), fork.Merged())
	change.tags = theirTags
	change.removals = c.removalsIn(counted.Theirs)
	return c.changeToken(change)
}

// fallBehind records that the peer's branch has replaced this node's token.
func (c *Cluster) fallBehind(fork ledger.Fork) {
	chain := fork.Followed()
	removals := c.removalsIn(fork.Theirs)
	c.mu.Lock()
	c.history = c.currentHistory()
	c.history.Chain = chain
	c.mu.Unlock()
	c.dropUnlisted(chain.Head())
	c.mu.Lock()
	c.applyChain(chain, removals)
	c.unlockAndSave()
	c.announceHistory()
}

func (c *Cluster) noteConflict(conflict Conflict) {
	c.mu.Lock()
	defer c.unlockAndNotify()
	c.history.Conflict = conflict
}

// removalsIn returns who has removed whom in some rotations.
func (c *Cluster) removalsIn(chain ledger.Chain) (removals []storedRemoval) {
	for _, r := range chain {
		s, author, err := parseStatement(r.Statement)
		if err == nil && author == r.Author && slices.Contains(r.Removed, s.Removed) {
			removals = append(removals, c.storedRemovalOf(s, author, r.Statement))
		}
	}
	return removals
}
