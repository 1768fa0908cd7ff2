package cluster

import (
	"cmp"
	"errors"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/state"
)

// history is the content of membership.json.
type history struct {
	For        TeamTag           `json:"for"` // this node's token; under any other, Chain and Conflict are void
	Chain      ledger.Chain      `json:"rotations,omitempty"`
	Conflict   Conflict          `json:"conflict,omitzero"`
	Disputes   disputes          `json:"disputes,omitempty"`
	Departures ledger.Departures `json:"departures,omitempty"`
	// Next is the chain's last token until secret.json has it, so that a crash cannot leave a chain without its token.
	Next []byte `json:"next,omitempty"`
}

// A Conflict is a concurrent removal that could not be merged with this node's chain.
type Conflict struct {
	By      identity.ID `json:"by"`
	ByName  string      `json:"by_name"`
	IsSplit bool        `json:"split,omitempty"` // its followers are a team of their own; otherwise it was undone here
}

// ErrDiverged is the Problem of a member that has followed a removal which does not count for this node.
var ErrDiverged = errors.New(`it has followed a removal that does not count. Your invitation brings it back ("caucus invite" prints it)`)

// of returns the history as it applies to a node with this token.
func (h history) of(token identity.Token) history {
	if h.For == tagOf(token) || slices.Equal(h.Next, token[:]) {
		return h
	}
	return history{For: tagOf(token), Disputes: h.Disputes.settled(""), Departures: h.Departures}
}

// currentHistory returns the history for this node's token. The caller must hold c.mu.
func (c *Cluster) currentHistory() history {
	token, _ := c.config.Folder.Token()
	return c.history.of(token)
}

// A RemovalStatus is what the signed records say about this node.
type RemovalStatus struct {
	IsBehind    bool   // a valid removal has replaced its token
	IsLockedOut bool   // it is behind and not listed, so it needs the current link
	Remover     string // name of the author of the last rotation
	Conflict    Conflict
	Disputes    []Dispute // the open ones
}

// RemovalStatus returns what the signed records say about this node.
func (c *Cluster) RemovalStatus() RemovalStatus {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.removalStatus()
}

func (c *Cluster) removalStatus() RemovalStatus {
	if len(c.history.Chain)+len(c.history.Disputes) == 0 {
		return RemovalStatus{}
	}
	token, _ := c.config.Folder.Token()
	h := c.history.of(token)
	head := h.Chain.Head()
	isBehind := len(h.Chain) > 0 && h.Next == nil && head.Token != ledger.IDOf(token)
	return RemovalStatus{
		IsBehind:    isBehind,
		IsLockedOut: isBehind && !head.Lists(c.self),
		Remover:     authorName(head),
		Conflict:    h.Conflict,
		Disputes:    h.Disputes.open(),
	}
}

func authorName(r ledger.Rotation) string {
	return cmp.Or(printable(r.Stays[r.Author]), r.Author.Short())
}

// mayConnect reports whether a peer with this node's token may have a session. The caller must hold c.mu.
func (c *Cluster) mayConnect(peer identity.ID) bool {
	if c.isBarred(peer) {
		return false
	}
	if s := c.removalStatus(); s.IsBehind {
		return !s.IsLockedOut && c.history.Chain.Head().Lists(peer)
	}
	i := slices.IndexFunc(c.removals, c.isOwnRemoval)
	return i < 0 || c.removals[i].By == peer // a remover that still has this token has not gone through with it
}

// isBarred reports whether an open Dispute is about a peer. The caller must hold c.mu.
func (c *Cluster) isBarred(peer identity.ID) bool {
	return len(c.history.Disputes) > 0 && c.currentHistory().Disputes.bars(peer)
}

// isApart reports whether a member has a token from a removal that this node has refused. The caller must hold c.mu.
func (c *Cluster) isApart(k *peerState) bool {
	_, number := c.config.Folder.Token()
	return k.isApart || slices.ContainsFunc(c.removals, func(r storedRemoval) bool {
		return r.IsRefused && r.By == k.ID && r.Number > number
	})
}

// teamTokens returns the IDs of the team's tokens, as far as this node knows them.
func (c *Cluster) teamTokens() (ids []string) {
	token, _ := c.config.Folder.Token()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range append(c.history.of(token).Chain.Tokens(), ledger.IDOf(token)) {
		ids = append(ids, string(id))
	}
	return slices.Compact(ids)
}

// IsOutdated reports whether a valid removal has replaced the token of a link, according to a state directory. The
// node's own token is never outdated: its link may lead to a member that has the current one.
func IsOutdated(folder *state.Folder, link identity.Link) bool {
	own, _ := folder.Token()
	if link.Token == nil || *link.Token == own {
		return false
	}
	chain := readSaved[history](folder, historyFile).of(own).Chain
	isReplaced := HasHadToken(folder, *link.Token) || chain.HasReplaced(ledger.IDOf(*link.Token))
	return isReplaced && !isStillAdmins(folder, *link.Token)
}

// isStillAdmins reports whether an administrator has made a token, and only somebody else has replaced it.
func isStillAdmins(folder *state.Folder, token identity.Token) bool {
	pinned := readSaved[adminState](folder, adminFile)
	members := append(readSaved[[]identity.ID](folder, removedFile), pinned.ID) // the node may never have got her pin
	for _, saved := range savedContacts(folder) {
		members = append(members, saved.ID)
	}
	i := slices.IndexFunc(members, token.IsOf)
	if i < 0 {
		return false
	}
	admin := members[i]
	own, _ := folder.Token()
	hasResigned := pinned.ID == admin && pinned.Resignation != nil
	hasReplaced := slices.ContainsFunc(readSaved[[]storedRemoval](folder, removalsFile), func(r storedRemoval) bool {
		return r.By == admin && r.Replaces == tagOf(token).seal()
	})
	return !own.IsOf(admin) && !hasResigned && !hasReplaced
}

// noteReunion drops what a new session with a peer disproves: that it has removed this node, or has split off. The
// caller must hold c.mu.
func (c *Cluster) noteReunion(peer identity.ID) {
	c.removals = slices.DeleteFunc(c.removals, func(r storedRemoval) bool {
		return r.By == peer && r.Signed == nil && c.isOwnRemoval(r)
	})
	c.history.Disputes = c.history.Disputes.settled(peer)
	if c.history.Conflict.By == peer {
		c.history.Conflict = Conflict{}
	}
}
