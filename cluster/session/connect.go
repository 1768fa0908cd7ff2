package session

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http/httptrace"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/reach"
)

// Accept starts a session on an incoming connection. It returns when the handshake has succeeded or failed.
func (m *Manager) Accept(conn net.Conn) { m.start(m.ctx, conn, &session{}) }

// A Credential is what a node joins with.
type Credential struct {
	Token     identity.Token // may differ from the node's current one
	IsOwn     bool           // Token was the current one, so a removal that replaces it meanwhile also replaces it here
	MinNumber uint64         // refuse a peer whose team has replaced its token less often
}

// Join starts a session with the node at url. It returns the peer's id, and the sequence number that orders the team's
// successive tokens.
func (m *Manager) Join(ctx context.Context, url string, with Credential) (identity.ID, uint64, error) {
	own, _ := m.config.Folder.Token()
	s := &session{dialled: true, joins: !with.IsOwn && with.Token != own, token: with.Token, minNumber: with.MinNumber}
	return m.dial(ctx, url, s)
}

// DialURL starts a session with whichever teammate is at url.
func (m *Manager) DialURL(ctx context.Context, url string) (identity.ID, error) {
	id, _, err := m.dial(ctx, url, &session{dialled: true})
	return id, err
}

// dial starts a session at url. It dials again if either side gets a new token meanwhile.
func (m *Manager) dial(ctx context.Context, url string, s *session) (peer identity.ID, number uint64, err error) {
	for range 3 { // after concurrent removals, each side may need a turn
		before, _ := m.config.Folder.Token()
		peer, number, err = m.dialOnce(ctx, url, new(*s))
		after, afterNumber := m.config.Folder.Token()
		hasRotated := after != before && afterNumber > 0 // leaving resets the number
		hasNewToken := hasRotated || errors.Is(err, errCaughtUp)
		if err == nil || s.joins || !hasNewToken {
			break
		}
	}
	return peer, number, err
}

func (m *Manager) dialOnce(ctx context.Context, url string, s *session) (identity.ID, uint64, error) {
	conn, err := m.config.Dial(ctx, url)
	if err != nil {
		return "", 0, err
	}
	s.compresses = reach.IsTunnel(url) || !isSameMachine(conn)
	number, err := m.start(ctx, conn, s)
	if err != nil {
		err = fmt.Errorf("no session with the node at %s: %w", url, err)
	}
	return s.peer, number, err
}

// Connect makes sure that there is a session with a node. Callers that want the same node at
// the same time share one attempt, which continues even if their contexts end.
func (m *Manager) Connect(ctx context.Context, peer identity.ID) error {
	if m.session(peer) != nil {
		return nil
	}
	done := m.connecting.DoChan(string(peer), func() (any, error) { return nil, m.connectOrRetry(peer) })
	select {
	case result := <-done:
		if m.session(peer) != nil { // the peer may have dialled this node meanwhile
			return nil
		}
		return result.Err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// connect dials a peer directly. It also tries relays in three cases: the dial fails, there is no TCP connection after 1 s,
// or there is no session after 5 s. If the direct dial succeeds later, its session replaces the relayed one.
func (m *Manager) connect(peer identity.ID) error {
	free := func() {}
	// Wait for a dial slot, unless the peer has a tunnel: such a peer may be the only relay to all the others.
	if !slices.ContainsFunc(m.config.URLs(peer), reach.IsTunnel) {
		m.dialSlots <- struct{}{}
		free = sync.OnceFunc(func() { <-m.dialSlots })
	}
	defer free()
	if m.session(peer) != nil { // the peer has dialled this node meanwhile
		return nil
	}
	var hasTCP atomic.Bool
	ctx := httptrace.WithClientTrace(m.ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { hasTCP.Store(true) }})
	direct := make(chan error, 1)
	go func() { direct <- m.DialDirect(ctx, peer) }()
	// Count ticks instead of time. A busy machine drops ticks, and so waits longer before it tries a relay.
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	for ticks := 0; ticks < 10 || ticks < 50 && hasTCP.Load(); ticks++ {
		select {
		case <-ticker.C:
		case err := <-direct:
			if err == nil || m.connectVia(peer) {
				return nil
			}
			return err
		}
	}
	free()
	if m.connectVia(peer) {
		return nil
	}
	return <-direct
}

// DialDirect dials a node directly, trying each of its URLs. The new session replaces a relayed one.
func (m *Manager) DialDirect(ctx context.Context, peer identity.ID) error {
	err := errors.New("it has no URL, and no member can relay to it")
	for _, url := range m.config.URLs(peer) {
		var met identity.ID
		met, _, err = m.dial(ctx, url, &session{peer: peer, dialled: true})
		_, isIncompatible := errors.AsType[VersionError](err)
		if (err == nil || isIncompatible) && met != peer {
			err = fmt.Errorf("another node responds at %s", url)
			continue
		}
		if err == nil || isIncompatible || errors.Is(err, ErrToken) { // the peer has answered, so its other URLs are no better
			return err
		}
	}
	return err
}

// connectVia tries up to two directly connected peers as relays, and reports success. Two are enough, since each has
// sessions with all reachable members.
func (m *Manager) connectVia(peer identity.ID) bool {
	relays := 0
	for relay, via := range m.Peers() { // map order picks the relays at random
		if via != "" || relay == peer {
			continue
		}
		if relays++; relays > 2 {
			break
		}
		stream, err := m.open(m.ctx, relay, toRelay)
		if err != nil {
			continue
		}
		stream.Write([]byte(peer))
		if _, err := m.start(m.ctx, stream, &session{peer: peer, via: relay, dialled: true, compresses: true}); err == nil {
			return true
		}
	}
	return false
}

// relay reads a node id from the stream, opens a stream to that node, and copies bytes in both directions.
func (m *Manager) relay(asker identity.ID, from net.Conn) {
	defer from.Close()
	id := make([]byte, len(m.self))
	if _, err := io.ReadFull(from, id); err != nil {
		return
	}
	to, err := m.open(m.ctx, identity.ID(id), fromRelay)
	if err != nil {
		if m.config.Membership != nil {
			m.config.Membership.CannotRelay(asker, identity.ID(id))
		}
		return
	}
	defer to.Close()
	m.countRelayed(1)
	defer m.countRelayed(-1)
	go func() {
		io.Copy(to, from)
		to.Close()
		from.Close()
	}()
	io.Copy(from, to)
}

func (m *Manager) countRelayed(change int32) {
	if m.relayed.Add(change) <= 1 && m.config.Relaying != nil {
		m.config.Relaying()
	}
}

// IsRelaying reports whether this node carries a session between two others.
func (m *Manager) IsRelaying() bool { return m.relayed.Load() > 0 }

// CheckJoin checks whether the peer on conn would accept this node with a token. It closes conn before a session begins, so
// the peer learns only this node's name.
func (m *Manager) CheckJoin(ctx context.Context, conn net.Conn, token identity.Token) error {
	ctx, cancel := context.WithTimeout(ctx, HandshakeTimeout)
	defer cancel()
	context.AfterFunc(ctx, func() { conn.Close() })
	secured, err := m.secure(ctx, conn, &session{dialled: true, joins: true, token: token})
	if err == nil {
		_, err = awaitWelcome(secured)
	}
	return err
}
