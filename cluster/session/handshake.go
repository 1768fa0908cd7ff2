package session

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/libp2p/go-yamux/v5"
	"golang.org/x/sync/semaphore"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/reach"
)

// Errors of a failed handshake.
var (
	ErrToken   = identity.ErrToken
	ErrNewer   = fmt.Errorf("%w: the team has replaced it", ErrToken)
	ErrOlder   = errors.New(`it has an old token, or is in another team now. It needs the new join link ("caucus invite" prints it)`)
	ErrFull    = fmt.Errorf("the team is full: %d members are online, which is the limit", MaxSessions+1)
	ErrRefused = errors.New(`it refuses this node. "caucus doctor" there may say why`)
	ErrSelf    = errors.New("this is the address of the node itself")
	ErrSameKey = errors.New("another running node has the same key: it uses a copy of this node's state directory. Start one of the two with another name")
)

// ErrOtherTeam is an ErrToken for a peer whose team still has its first token. This node's token cannot be an outdated one
// of that team, so the peer belongs to another team.
var ErrOtherTeam = fmt.Errorf("%w", ErrToken)

// Protocol names, negotiated in TLS (ALPN). Nodes connect only if their protocol number is equal, so a release that
// changes a message, or a rule that all members must obey, raises it. Other nodes agree on caucus-hello, which only lets
// them read each other's name and version in the certificates, and say who must update.
const (
	protocol        = "caucus-3"
	protocolDeflate = protocol + "-deflate" // offered when dialling another machine
	hello           = "caucus-hello"
)

// A VersionError reports that a peer has another protocol.
type VersionError struct {
	Peer   identity.ID
	Name   string
	Theirs string // the peer's version; "" if its certificate has none
}

// IsPeerOlder reports whether it is the peer that must update, and not this node.
func (e VersionError) IsPeerOlder() bool { return caucus.CompareVersions(e.Theirs, caucus.Version) < 0 }

func (e VersionError) Error() string {
	theirs := "Caucus " + e.Theirs
	if e.Theirs == "" {
		theirs = "an older Caucus"
	}
	who := "This node must be updated"
	if e.IsPeerOlder() {
		who = e.Name + " must update"
	}
	return fmt.Sprintf("%s has %s, and this node has %s. %s", e.Name, theirs, caucus.Version, who)
}

// welcome is the first message after the TLS handshake. The accepting side sends it.
type welcome struct {
	Refusal uint8  // 0 if the session is accepted, or one of the refused constants
	Number  uint64 // sequence number of the token
}

// Values of welcome.Refusal.
const (
	refusedSameKey = 1 // another node with the caller's key is already connected
	refusedFull    = 2
)

func (w welcome) err() error {
	switch w.Refusal {
	case 0:
		return nil
	case refusedFull:
		return ErrFull
	}
	return ErrSameKey
}

// greet sends the welcome message, which accepts or refuses the caller. It returns an error if it refuses.
func (m *Manager) greet(conn net.Conn, s *session, number uint64) error {
	first := welcome{Number: number}
	switch {
	case m.runsTwice(s):
		first.Refusal = refusedSameKey
	case !m.hasRoomFor(s.peer):
		first.Refusal = refusedFull
	}
	return cmp.Or(binary.Write(conn, binary.BigEndian, first), first.err())
}

// awaitWelcome reads the welcome message. It returns the token's sequence number, and an error if the peer refuses.
func awaitWelcome(conn net.Conn) (number uint64, err error) {
	var first welcome
	err = binary.Read(conn, binary.BigEndian, &first)
	if alert, ok := errors.AsType[*net.OpError](err); ok && alert.Op == "remote error" { // from the peer's verify
		return 0, ErrRefused
	}
	if err != nil {
		return 0, err
	}
	return first.Number, first.err()
}

// HandshakeTimeout is how long to wait for a peer that is reachable but busy. It is long because a hundred nodes that start
// on one machine all answer late, and redialling would add to their load.
const HandshakeTimeout = 20 * time.Second

// withHandshakeTimeout limits a handshake. A relayed one can wait behind the data of others, and that time does not count.
func (m *Manager) withHandshakeTimeout(ctx context.Context, s *session) (context.Context, context.CancelFunc) {
	if s.via != "" {
		return m.WithTimeout(ctx, s.via, HandshakeTimeout)
	}
	return context.WithTimeout(ctx, HandshakeTimeout)
}

// start runs the handshake on a direct or relayed connection, and registers the session. number is how often the team has
// replaced its token, according to the accepting side.
func (m *Manager) start(ctx context.Context, raw net.Conn, s *session) (number uint64, err error) {
	token, number := m.config.Folder.Token()
	if m.isLockedOut() {
		token = m.decoy
	}
	if !s.joins {
		s.token = token
	}
	ctx, cancel := m.withHandshakeTimeout(ctx, s)
	defer cancel()
	defer context.AfterFunc(ctx, func() { raw.Close() })()
	defer func() {
		if err != nil {
			raw.Close()
		}
	}()
	s.conn = &watchedConn{Conn: raw, opened: time.Now()}
	conn, err := m.secure(ctx, s.conn, s)
	if err != nil {
		return 0, err
	}
	if s.mismatch != nil {
		return 0, m.catchUp(conn, s)
	}
	if s.dialled {
		number, err = awaitWelcome(conn)
	} else {
		err = m.greet(conn, s, number)
	}
	if err != nil {
		return 0, err
	}
	if number < s.minNumber {
		return 0, ErrToken
	}
	s.conn.startSignals()
	if err := m.multiplex(ctx, conn, s); err != nil {
		return 0, err
	}
	return number, m.add(s)
}

// certificate returns this node's certificate for a token. It caches the last one, which saves a fifth of a handshake's time.
func (m *Manager) certificate(token identity.Token) (tls.Certificate, error) {
	number := m.tokenNumber(token)
	if last := m.lastCert.Load(); last != nil && last.token == token && last.number == number {
		return last.certificate, nil
	}
	certificate, err := m.config.Folder.Key().Certificate(token, number, m.config.Folder.Name(), caucus.Version, m.process)
	if err == nil {
		m.lastCert.Store(&cachedCert{token, number, certificate})
	}
	return certificate, err
}

type cachedCert struct {
	token       identity.Token
	number      uint64
	certificate tls.Certificate
}

// tokenMismatch returns the error for a known member whose certificate was signed with a different token: ErrNewer if that
// token has a higher sequence number than this node's, else ErrOlder.
func (m *Manager) tokenMismatch(c *x509.Certificate) error {
	if _, own := m.config.Folder.Token(); numberOf(c) > own {
		return ErrNewer
	}
	return ErrOlder
}

// secure runs the TLS handshake, and stores the peer's identity in s. It returns a VersionError if the peer has
// another protocol. Nothing but the certificate has been sent by then.
func (m *Manager) secure(ctx context.Context, raw net.Conn, s *session) (*tls.Conn, error) {
	certificate, err := m.certificate(s.token)
	if err != nil {
		return nil, err
	}
	config := &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{certificate},
		ClientAuth:             tls.RequireAnyClientCert,
		InsecureSkipVerify:     true, // VerifyConnection checks the certificate instead
		SessionTicketsDisabled: true,
		NextProtos:             s.protocols(),
		VerifyConnection:       func(state tls.ConnectionState) error { return m.verify(s, state.PeerCertificates[0]) },
	}
	conn := tls.Server(raw, config)
	if s.dialled {
		conn = tls.Client(raw, config)
	}
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	agreed := conn.ConnectionState().NegotiatedProtocol
	if agreed != protocol && agreed != protocolDeflate {
		incompatible := VersionError{Peer: s.peer, Name: reach.Printable(s.name, 64), Theirs: reach.Printable(s.program, 64)}
		m.identified(s.peer, &incompatible)
		return nil, incompatible
	}
	m.identified(s.peer, nil)
	s.compresses = agreed == protocolDeflate
	return conn, nil
}

// verify checks the peer's certificate, and stores its content in s. The peer proves its key only afterwards.
func (m *Manager) verify(s *session, theirs *x509.Certificate) error {
	peer, process, err := identity.VerifyCertificate(theirs, s.token)
	isUnexpected := s.peer != "" && s.peer != peer
	switch {
	case err != nil && isUnexpected:
		s.mismatch = errors.New("a node of another team has this address now")
	case err != nil && s.peer != "":
		s.mismatch = m.tokenMismatch(theirs)
	case err != nil && theirs.Subject.SerialNumber == "0":
		s.mismatch = ErrOtherTeam
	case err != nil:
		s.mismatch = err
	case peer == m.self && process == m.process:
		return ErrSelf
	case peer == m.self:
		return ErrSameKey
	case isUnexpected && (s.via != "" || m.session(peer) != nil):
		return errors.New("another node responded, which is already connected")
	case !m.admits(s, peer):
		return ErrNotAdmitted
	}
	if s.mismatch != nil && !m.canCatchUp(s, peer, theirs) {
		return s.mismatch
	}
	s.peer = peer
	s.process = process
	s.name = theirs.Subject.CommonName
	s.number = numberOf(theirs)
	if len(theirs.Subject.Organization) > 0 {
		s.program = theirs.Subject.Organization[0]
	}
	return nil
}

// protocols returns the protocol names that this side offers, the preferred one first.
func (s *session) protocols() []string {
	if s.dialled && !s.compresses {
		return []string{protocol, hello}
	}
	return []string{protocolDeflate, protocol, hello}
}

// runsTwice reports whether another process with the same key as s.peer is already connected. It pings the existing
// session, and closes it if it is dead.
func (m *Manager) runsTwice(s *session) bool {
	old := m.session(s.peer)
	timeout := 2*time.Second + time.Since(s.conn.opened) // the handshake so far shows how slow the link is
	return old != nil && old.isAlive(timeout) && old.process != s.process
}

// multiplex starts yamux on conn, and sets up the first stream for questions and answers.
func (m *Manager) multiplex(ctx context.Context, conn net.Conn, s *session) (err error) {
	config := yamux.DefaultConfig()
	config.LogOutput = io.Discard
	config.MeasureRTTInterval = time.Hour // rarely, to avoid idle traffic
	// yamux cannot tell a slow link from a dead one, so check.go decides.
	config.EnableKeepAlive = false
	config.ConnectionWriteTimeout = never
	config.WriteCoalesceDelay = 0                // expressConn needs one Write for each frame
	config.MaxIncomingStreams = MaxSessions + 16 // enough to relay to everybody
	config.MaxStreamWindowSize = config.InitialStreamWindowSize
	s.answering, s.unsent = semaphore.NewWeighted(maxMemory), semaphore.NewWeighted(maxMemory)
	s.pace = &pace{}
	if m.config.Tap != nil {
		conn = tapped{conn, m.config.Tap()}
	}
	var express *expressConn
	if s.via == "" { // a write to a relay may block although the peer has read everything
		express = newExpressConn(conn)
		conn = express
		config.ReadBufSize = 0 // it has a buffer
	}
	var first net.Conn
	if s.dialled {
		s.Session, _ = yamux.Client(conn, config, nil) // cannot fail: the config is valid
		first, err = s.OpenStream(ctx)
	} else {
		s.Session, _ = yamux.Server(conn, config, nil)
		first, err = s.AcceptStream()
	}
	if err == nil {
		s.rpc = m.newRPCStream(s, pacedStream{first, s})
		s.rpc.express = express
	}
	return err
}

// tapped is a connection that copies all writes to tap.
type tapped struct {
	net.Conn
	tap io.Writer
}

func (t tapped) Write(p []byte) (int, error) { return io.MultiWriter(t.tap, t.Conn).Write(p) }
