package cluster

import (
	"encoding/json"
	"errors"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/membership"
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

// noteHandshake records that a member has proved its key. incompatible is nil if it has this node's protocol.
func (r *Roster) noteHandshake(id identity.ID, incompatible *session.VersionError) (hasChanged bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[id]
	if p == nil || !p.wasSeen() {
		return false
	}
	p.lastHandshake = time.Now()
	return p.setIncompatible(r.state.Members[id].Name, incompatible)
}

// incompatibilityOf returns what this node has found out itself about a member with another protocol.
func (r *Roster) incompatibilityOf(id identity.ID) (_ incompatibility, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[id]
	if p == nil || p.Incompatible == nil || p.lastHandshake.IsZero() {
		return incompatibility{}, false
	}
	return incompatibility{ID: id, Version: p.Incompatible.Theirs, Age: time.Since(p.lastHandshake)}, true
}

// onIncompatible handles a relay's topicIncompatible message.
func (r *Roster) onIncompatible(_ identity.ID, message []byte) {
	var news incompatibility
	if json.Unmarshal(message, &news) != nil || r.sessions.IsConnected(news.ID) {
		return
	}
	if r.takeIncompatibility(news) {
		r.Changed()
	}
}

// takeIncompatibility takes a relay's news, unless this node has met the member since.
func (r *Roster) takeIncompatibility(news incompatibility) (hasChanged bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[news.ID]
	if p == nil || !p.wasSeen() || time.Since(p.lastHandshake) <= news.Age {
		return false
	}
	return p.setIncompatible(r.state.Members[news.ID].Name, &session.VersionError{Theirs: membership.Printable(news.Version)})
}

// setIncompatible stores the reason, or nil, under the name that this node knows. It reports whether that is news.
func (p *peer) setIncompatible(name string, reason *session.VersionError) (hasChanged bool) {
	before := p.Incompatible
	if reason == nil {
		p.Incompatible = nil
		return before != nil
	}
	p.Incompatible = &session.VersionError{Peer: p.ID, Name: name, Theirs: reason.Theirs}
	return before == nil || *before != *p.Incompatible
}

// Incompatible returns the members that have another protocol.
func (r *Roster) Incompatible() []Member {
	return r.others(func(m *Member, _ *peer, _ bool) bool { return m.Incompatible != nil })
}

// isIncompatibleMember reports whether a dial has failed because it led to a known member with another protocol.
func (r *Roster) isIncompatibleMember(err error) bool {
	reason, ok := errors.AsType[session.VersionError](err)
	return ok && r.IsKnownMember(reason.Peer)
}

func isVersionError(err error) bool {
	_, ok := errors.AsType[session.VersionError](err)
	return ok
}
