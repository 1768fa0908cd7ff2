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
	"strconv"
	"time"

	"github.com/libp2p/go-yamux/v5"
	"golang.org/x/sync/semaphore"

	"caucus"
	"caucus/cluster/identity"
)

// Why there is no session.
var (
	ErrToken   = identity.ErrToken
	ErrNewer   = fmt.Errorf("%w: it has got a new one", ErrToken)
	ErrOlder   = errors.New(`it has an old link, or is in another team now. "caucus invite" prints the new link`)
	ErrFull    = fmt.Errorf("the team is full: %d members are online, and it can have no more", MaxSessions+1)
	ErrSelf    = errors.New("this is the address of the node itself")
	ErrSameKey = errors.New("another running node has the same key: it uses a copy of this node's state folder. Start one of the two with another name")
)

// What two nodes speak is negotiated in TLS. 0.1.0 names no protocol, and speaks the first one. If a
// later release changes what follows the handshake, it gets a new name, and the old one stays as long
// as that is easy. Two nodes without a common protocol still agree on hello: the certificates
// have told each other's names and versions, so each side can say who must update.
const (
	protocol = "caucus-1"
	hello    = "caucus-hello"
	unnamed  = "0.1.0" // the program that says no version
)

// A VersionError says that two nodes are too different to talk.
type VersionError struct{ Name, Theirs string }

func (e VersionError) Error() string {
	who := "This node must be updated"
	if caucus.CompareVersions(e.Theirs, caucus.Version) < 0 {
		who = e.Name + " must update"
	}
	return fmt.Sprintf("%s has Caucus %s, and this node has %s. %s", e.Name, e.Theirs, caucus.Version, who)
}

// welcome is what the side that was called says first.
type welcome struct {
	Refusal uint8  // 0, or why there is no session
	Number  uint64 // of the token
}

// Refusals. Releases before 0.7.0 take each for the first.
const (
	refusedSameKey = 1 // another node with the key of the caller is here already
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

// greet says whether the caller may have a session.
func (m *Manager) greet(conn net.Conn, s *session, number uint64) error {
	first := welcome{Number: number}
	switch {
	case m.runsTwice(s):
		first.Refusal = refusedSameKey
	case m.hasRoomFor(s.peer):
	case caucus.CompareVersions(s.program, "0.7.0") < 0:
		return ErrFull
	default:
		first.Refusal = refusedFull
	}
	return cmp.Or(binary.Write(conn, binary.BigEndian, first), first.err())
}

// awaitWelcome returns the number of the token, or why the called side refuses a session.
func awaitWelcome(conn net.Conn) (number uint64, err error) {
	var first welcome
	if err := binary.Read(conn, binary.BigEndian, &first); err != nil {
		return 0, err
	}
	return first.Number, first.err()
}

// Patience is how long a node waits for another one that is there, but busy: when a hundred start at once on
// one machine, each answers late. To give up and call again would keep them busier.
const Patience = 20 * time.Second

// start makes a session of a connection, whatever carries it. It returns the number of the token.
func (m *Manager) start(ctx context.Context, raw net.Conn, s *session) (number uint64, err error) {
	token, number := m.config.Folder.Token()
	if !s.joins {
		s.token = token
	}
	ctx, cancel := context.WithTimeout(ctx, Patience)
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
	if conn.ConnectionState().NegotiatedProtocol == hello {
		return 0, VersionError{s.name, s.program}
	}
	if s.dialled {
		number, err = awaitWelcome(conn)
	} else {
		err = m.greet(conn, s, number)
	}
	if err != nil {
		return 0, err
	}
	if err := m.multiplex(ctx, conn, s); err != nil {
		return 0, err
	}
	return number, m.add(s)
}

// certificate returns this node's certificate for a token. It keeps the last one, since making it is a fifth of
// a handshake.
func (m *Manager) certificate(token identity.Token) (tls.Certificate, error) {
	_, number := m.config.Folder.Token()
	if last := m.signed.Load(); last != nil && last.token == token && last.number == number {
		return last.certificate, nil
	}
	certificate, err := m.config.Folder.Key().Certificate(token, number, m.config.Folder.Name(), caucus.Version, m.process)
	if err == nil {
		m.signed.Store(&signed{token, number, certificate})
	}
	return certificate, err
}

type signed struct {
	token       identity.Token
	number      uint64
	certificate tls.Certificate
}

// otherToken says who has missed a removal, if a known member shows a certificate with another token. It is ErrToken
// if the member has a release before 0.6.0, which does not tell.
func (m *Manager) otherToken(c *x509.Certificate) error {
	_, own := m.config.Folder.Token()
	theirs, err := strconv.ParseUint(c.Subject.SerialNumber, 10, 64)
	switch {
	case err != nil:
		return ErrToken
	case theirs > own:
		return ErrNewer
	}
	return ErrOlder
}

// secure encrypts the connection and learns who is at the other end.
func (m *Manager) secure(ctx context.Context, raw net.Conn, s *session) (*tls.Conn, error) {
	certificate, err := m.certificate(s.token)
	if err != nil {
		return nil, err
	}
	config := &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{certificate},
		ClientAuth:             tls.RequireAnyClientCert,
		InsecureSkipVerify:     true, // VerifyConnection does it
		SessionTicketsDisabled: true,
		NextProtos:             []string{protocol, hello},
		VerifyConnection: func(state tls.ConnectionState) error {
			peer, process, err := identity.OfCertificate(state.PeerCertificates[0], s.token)
			switch {
			case err != nil && s.peer != "" && s.peer != peer:
				return errors.New("a node of another team has this address now")
			case err != nil && s.peer != "":
				return m.otherToken(state.PeerCertificates[0])
			case err != nil:
				return err
			case peer == m.self && process == m.process:
				return ErrSelf
			case peer == m.self:
				return ErrSameKey
			case s.peer != "" && s.peer != peer && (s.via != "" || m.session(peer) != nil):
				return errors.New("another node answered, which is here already")
			}
			s.peer, s.process = peer, process
			subject := state.PeerCertificates[0].Subject
			s.name, s.program = subject.CommonName, unnamed
			if len(subject.Organization) > 0 {
				s.program = subject.Organization[0]
			}
			return nil
		},
	}
	conn := tls.Server(raw, config)
	if s.dialled {
		conn = tls.Client(raw, config)
	}
	return conn, conn.HandshakeContext(ctx)
}

// runsTwice reports whether there is a session with another running node that has the same key.
// If the other side of that session is gone, it makes room for the new one.
func (m *Manager) runsTwice(s *session) bool {
	old := m.session(s.peer)
	return old != nil && old.answers(2*time.Second) && old.process != s.process
}

// multiplex makes many streams of one connection, and begins to talk on the first.
func (m *Manager) multiplex(ctx context.Context, conn net.Conn, s *session) (err error) {
	config := yamux.DefaultConfig()
	config.LogOutput = io.Discard
	config.MeasureRTTInterval = time.Hour // it would be traffic at rest
	config.EnableKeepAlive = s.dialled    // one side is enough
	config.KeepAliveInterval = 50 * time.Second
	config.MaxIncomingStreams = MaxSessions + 16 // enough to relay to everybody
	config.MaxStreamWindowSize = config.InitialStreamWindowSize
	s.answering, s.unsent = semaphore.NewWeighted(maxMemory), semaphore.NewWeighted(maxMemory)
	if m.config.Tap != nil {
		conn = tapped{conn, m.config.Tap()}
	}
	var first net.Conn
	if s.dialled {
		s.Session, _ = yamux.Client(conn, config, nil) // the config is valid
		first, err = s.OpenStream(ctx)
	} else {
		s.Session, _ = yamux.Server(conn, config, nil)
		first, err = s.AcceptStream()
	}
	if err == nil {
		s.talk = m.newTalk(s, first)
	}
	return err
}

// tapped is a connection that also writes to a tap.
type tapped struct {
	net.Conn
	tap io.Writer
}

func (t tapped) Write(p []byte) (int, error) { return io.MultiWriter(t.tap, t.Conn).Write(p) }
