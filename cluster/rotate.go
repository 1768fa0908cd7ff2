package cluster

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/session"
)

// A tokenChange takes this node to a later token of its team.
type tokenChange struct {
	token    identity.Token
	number   uint64
	chain    ledger.Chain    // ends with token
	tags     []TeamTag       // of tokens that this node may have missed
	removals []storedRemoval // that are news
}

func (c *Cluster) newToken() identity.Token {
	if c.Admin().ID == c.self {
		return identity.NewTokenOf(c.self)
	}
	return identity.NewToken()
}

// rotate signs the replacement of this node's token, and changes nothing yet. The caller must hold c.tokenMu.
func (c *Cluster) rotate(token identity.Token, terms ledger.Terms) tokenChange {
	old, _ := c.config.Folder.Token()
	c.mu.Lock()
	defer c.mu.Unlock()
	terms.Seal = tagOf(token).seal()
	if pinned := c.teamPin(); pinned != nil {
		terms.Resignation = pinned.Resignation
	}
	rotation := ledger.Rotate(c.config.Folder.Key(), old, token, terms)
	chain := append(slices.Clone(c.history.of(old).Chain), rotation)
	return tokenChange{token: token, number: terms.Number, chain: chain.Trimmed()}
}

// changeToken sets the new token before it disconnects anybody, so that they cannot reconnect. The token takes effect
// even if saving it fails. The caller must hold c.tokenMu.
func (c *Cluster) changeToken(change tokenChange) error {
	old, _ := c.config.Folder.Token()
	c.mu.Lock()
	c.keepEntry(old)
	// Append the new tag before setting the token. teamTags discards a list that lacks the current token's tag.
	c.tags = withTags(c.teamTags(), change.tags, tagOf(change.token))
	c.history = c.history.of(old)
	c.history.Chain = change.chain
	c.history.Next = change.token[:]
	c.mu.Unlock()
	c.saveOrWarn() // after a crash, a token without its tag would seem to be another team's
	err := c.config.Folder.SetToken(change.token, change.number)
	c.dropUnlisted(change.chain.Head())
	c.mu.Lock()
	defer c.unlockAndSave()
	c.history.For = tagOf(change.token)
	c.history.Chain = change.chain
	c.history.Conflict = Conflict{}
	c.history.Next = nil
	c.applyChain(change.chain, change.removals)
	c.forgetRefusals()
	return err
}

// resumeTokenChange completes a changeToken that a crash has interrupted. Call it before the first session.
func (c *Cluster) resumeTokenChange() {
	h := c.currentHistory()
	if len(h.Next) != len(identity.Token{}) || len(h.Chain) == 0 {
		return
	}
	_ = c.changeToken(tokenChange{ // a failed write is retried
		token:    identity.Token(h.Next),
		number:   h.Chain.Head().Number,
		chain:    h.Chain,
		removals: c.removalsIn(h.Chain),
	})
}

// withTags returns the tags of both lists, and current as the last one.
func withTags(ours, theirs []TeamTag, current TeamTag) []TeamTag {
	for _, tag := range theirs[max(0, len(theirs)-session.MaxSessions/2):] {
		if len(tag) == len(current) && !slices.Contains(ours, tag) {
			ours = append(ours, tag)
		}
	}
	return append(slices.DeleteFunc(ours, func(tag TeamTag) bool { return tag == current }), current)
}

func (c *Cluster) dropUnlisted(r ledger.Rotation) {
	for id := range c.sessions.Peers() {
		if !r.Lists(id) || !r.Lists(c.self) {
			c.sessions.Drop(id)
		}
	}
}

// applyChain forgets the removed members, unless they were invited again. The caller must hold c.mu.
func (c *Cluster) applyChain(chain ledger.Chain, removals []storedRemoval) {
	head := chain.Head()
	var removed []identity.ID
	for _, r := range removals {
		c.addRemoval(r)
		removed = append(removed, r.ID)
	}
	for _, r := range chain {
		if len(r.Covers) > 0 {
			removed = append(removed, r.Removed...)
		}
	}
	for _, id := range removed {
		if id != c.self && !head.Lists(id) {
			c.remove(id)
		}
	}
	c.removed = slices.DeleteFunc(c.removed, head.Lists)
	c.takeResignationIn(chain)
}

// takeResignationIn learns from a chain that the administrator has left. The caller must hold c.mu.
func (c *Cluster) takeResignationIn(chain ledger.Chain) {
	tags := c.teamTags()
	for _, r := range chain {
		isNews := !slices.Contains(tags, c.admin.ResignedAt)
		if isNews && c.admin.takeResignation(r.Resignation, tags...) && !chain.Head().Lists(c.admin.ID) {
			delete(c.known, c.admin.ID)
		}
	}
}
