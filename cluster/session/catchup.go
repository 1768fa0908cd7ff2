package session

import (
	"crypto/x509"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"strconv"

	"caucus/cluster/identity"
)

// Two nodes with different tokens get no session, but one may have missed a removal. So they finish the TLS
// handshake, which proves their keys. The caller sends one message, gets one back, and hangs up.

// Membership decides about peers beyond the token. Its methods IsLockedOut and Admits must not call the Manager.
type Membership interface {
	// IsLockedOut reports whether this node must not use its token.
	IsLockedOut() bool
	// Admits reports whether a peer with this node's token may have a session.
	Admits(peer identity.ID) bool
	// Offer returns the message for a peer with another token. Anybody can be that peer.
	Offer(peer identity.ID) []byte
	// Receive takes such a message, and reports whether both nodes have the same token now.
	Receive(peer identity.ID, tokenNumber uint64, offer []byte) bool
	// Identified is called when a peer has proved its key, whatever its token. incompatible is nil if it has this protocol.
	Identified(peer identity.ID, incompatible *VersionError)
	// CannotRelay is called when a peer has asked for a relay to a node with which there is no session.
	CannotRelay(from, to identity.ID)
}

const maxOfferBytes = 192 << 10

var errCaughtUp = errors.New("the team's token has just changed")

// ErrNotAdmitted is returned for a peer that has this node's token, if Membership.Admits refuses it.
var ErrNotAdmitted = errors.New("a removal has separated the two nodes")

func (m *Manager) identified(peer identity.ID, incompatible *VersionError) {
	if m.config.Membership != nil {
		m.config.Membership.Identified(peer, incompatible)
	}
}

func (m *Manager) isLockedOut() bool {
	return m.config.Membership != nil && m.config.Membership.IsLockedOut()
}

func (m *Manager) admits(s *session, peer identity.ID) bool {
	return s.joins || m.config.Membership == nil || m.config.Membership.Admits(peer)
}

// canCatchUp reports whether to exchange offers with a peer whose certificate has another token.
func (m *Manager) canCatchUp(s *session, peer identity.ID, theirs *x509.Certificate) bool {
	if m.config.Membership == nil || s.joins {
		return false
	}
	hasRotated := m.tokenNumber(s.token) > 0 || numberOf(theirs) > 0
	return hasRotated && peer != "" && peer != m.self
}

// tokenNumber returns the number for this node's certificate. That of the decoy tells peers that the real token
// was replaced.
func (m *Manager) tokenNumber(token identity.Token) uint64 {
	_, number := m.config.Folder.Token()
	if token == m.decoy {
		return number + 1
	}
	return number
}

func numberOf(c *x509.Certificate) uint64 {
	number, _ := strconv.ParseUint(c.Subject.SerialNumber, 10, 64) // a certificate without one counts as 0
	return number
}

// catchUp exchanges offers. It returns errCaughtUp if another handshake would succeed, and otherwise s.mismatch.
func (m *Manager) catchUp(conn net.Conn, s *session) error {
	send := func() {
		offer := m.config.Membership.Offer(s.peer)
		length := binary.BigEndian.AppendUint32(nil, uint32(len(offer)))
		_, _ = conn.Write(append(length, offer...)) // the next dial tries again
	}
	if s.dialled {
		send()
	}
	var length uint32
	if err := binary.Read(conn, binary.BigEndian, &length); err != nil || length > maxOfferBytes {
		return s.mismatch
	}
	offer, err := io.ReadAll(io.LimitReader(conn, int64(length)))
	if err != nil {
		return s.mismatch
	}
	agrees := m.config.Membership.Receive(s.peer, s.number, offer)
	if !s.dialled {
		send()
	}
	if agrees {
		return errCaughtUp
	}
	return s.mismatch
}
