package cluster

import (
	"encoding/json"
	"errors"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// A member with another protocol gets no session. It stays a member and is dialled like an offline one, so it returns by
// itself once the versions fit. Member.Incompatible says why it is missing. A node learns that from a handshake, in which
// the member has proved its key, whoever has dialled. If neither can dial the other, it learns it from their relay.

// An incompatibility is what a relay tells a node that has asked it for a member with another protocol.
type incompatibility struct {
	ID      identity.ID   `json:"id"`
	Version string        `json:"version"`
	Age     time.Duration `json:"age"` // of the relay's last handshake with that member
}

func (m membership) Identified(peer identity.ID, incompatible *session.VersionError) {
	c := m.c
	c.mu.Lock()
	k := c.known[peer]
	if k == nil || k.lastSeen.IsZero() {
		c.mu.Unlock()
		return
	}
	k.lastHandshake = time.Now()
	c.unlockAndNotifyIf(k.setIncompatible(incompatible))
}

func (m membership) CannotRelay(from, to identity.ID) {
	c := m.c
	c.mu.Lock()
	k := c.known[to]
	if k == nil || k.Incompatible == nil || k.lastHandshake.IsZero() {
		c.mu.Unlock()
		return
	}
	news := incompatibility{ID: to, Version: k.Incompatible.Theirs, Age: time.Since(k.lastHandshake)}
	c.mu.Unlock()
	message, _ := json.Marshal(news) // cannot fail for this type
	c.sessions.Tell(from, topicIncompatible, message)
}

// onIncompatible takes a relay's news, unless this node has met the member since.
func (c *Cluster) onIncompatible(_ identity.ID, message []byte) {
	var news incompatibility
	if json.Unmarshal(message, &news) != nil || c.sessions.IsConnected(news.ID) {
		return
	}
	c.mu.Lock()
	k := c.known[news.ID]
	if k == nil || k.lastSeen.IsZero() || time.Since(k.lastHandshake) <= news.Age {
		c.mu.Unlock()
		return
	}
	c.unlockAndNotifyIf(k.setIncompatible(&session.VersionError{Peer: k.ID, Theirs: printable(news.Version)}))
}

// setIncompatible stores the reason, or nil, under the name that this node knows. It reports whether that is news.
func (k *peerState) setIncompatible(reason *session.VersionError) (hasChanged bool) {
	before := k.Incompatible
	if reason == nil {
		k.Incompatible = nil
		return before != nil
	}
	k.Incompatible = &session.VersionError{Peer: k.ID, Name: k.Name, Theirs: reason.Theirs}
	return before == nil || *before != *k.Incompatible
}

func (c *Cluster) unlockAndNotifyIf(hasChanged bool) {
	if hasChanged {
		c.unlockAndNotify()
		return
	}
	c.mu.Unlock()
}

// Incompatible returns the members that have another protocol.
func (c *Cluster) Incompatible() []Member {
	return c.others(func(m *Member, _ *peerState, _ bool) bool { return m.Incompatible != nil })
}

// isIncompatibleMember reports whether a dial has failed because it led to a known member with another protocol.
func (c *Cluster) isIncompatibleMember(err error) bool {
	reason, ok := errors.AsType[session.VersionError](err)
	return ok && c.IsKnownMember(reason.Peer)
}

func isVersionError(err error) bool {
	_, ok := errors.AsType[session.VersionError](err)
	return ok
}
