package session

import (
	"maps"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"caucus/cluster/identity"
)

// Only a direct session is closed for its silence. A relayed one is also silent while it waits behind the data of others,
// so the relay decides: the session ends when either connection to the relay does.

const (
	keepAliveIdle    = 50 * time.Second // proxies close a connection after a minute of silence
	keepAliveTimeout = 10 * time.Second
)

// Check pings, in the background, each direct session that has received nothing for the duration idle, and closes it if
// nothing arrives within timeout.
func (m *Manager) Check(idle, timeout time.Duration) {
	for _, s := range m.directSessions() {
		if s.conn.silence() >= idle {
			s.probe(timeout)
		}
	}
}

// CheckAfterMove is Check for a node with a new address. It spares no congested session: that was on another network.
func (m *Manager) CheckAfterMove(timeout time.Duration) {
	for _, s := range m.directSessions() {
		go s.isAlive(timeout)
	}
}

// CheckPeer pings a direct peer in the background, and closes the session if nothing arrives within timeout. It waits
// longer if the session has received something within the duration idle, so that the silence lasts idle + timeout.
//
// Congestion may be why the peer is in doubt, so it also measures the delay to the peer, or to its relay.
func (m *Manager) CheckPeer(peer identity.ID, idle, timeout time.Duration) {
	s := m.session(peer)
	if s == nil {
		return
	}
	if s.via == "" {
		s.measureDelay()
		s.probe(timeout + max(0, idle-s.conn.silence()))
	} else if relay := m.session(s.via); relay != nil {
		relay.measureDelay()
	}
}

func (m *Manager) directSessions() []*session {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := slices.Concat(slices.Collect(maps.Values(m.sessions))...)
	return slices.DeleteFunc(all, func(s *session) bool { return s.via != "" })
}

// probe pings the peer, and closes the session if nothing arrives within timeout, unless it is congested. Any byte counts
// as a reply, because on a slow connection the ping can be queued behind other data.
func (s *session) probe(timeout time.Duration) {
	reads := s.conn.reads.Load()
	go s.Ping()
	time.AfterFunc(timeout, func() {
		if s.conn.reads.Load() == reads && !s.isCongested() {
			s.Close()
		}
	})
}

// keepAlive probes the session whenever it is idle, until it ends. yamux's own keep-alive accepts only the ping's reply.
func (s *session) keepAlive() {
	for {
		wait := keepAliveIdle - s.conn.silence()
		if wait <= 0 {
			s.probe(keepAliveTimeout)
			wait = keepAliveTimeout
		}
		select {
		case <-time.After(wait):
		case <-s.CloseChan():
			return
		}
	}
}

// isAlive pings the peer and reports whether it has answered. It closes the session if nothing arrives within timeout.
func (s *session) isAlive(timeout time.Duration) bool {
	reads := s.conn.reads.Load()
	timer := time.AfterFunc(timeout, func() {
		if s.conn.reads.Load() == reads {
			s.Close() // which makes Ping return
		}
	})
	defer timer.Stop()
	_, err := s.Ping()
	return err == nil
}

// A watchedConn notes when bytes come in and go out.
type watchedConn struct {
	net.Conn
	opened   time.Time
	reads    atomic.Uint64             // counts the reads that brought bytes
	lastRead atomic.Int64              // nanoseconds after opened
	burst    int                       // bytes since the last signal, or the last pause of receiptInterval
	pinged   atomic.Pointer[time.Time] // when measureDelay sent its pending ping, or nil

	bulkIn, bulkOut signal // bulk data has come in, or is going out
	late            signal // data has come in while a ping was overdue
	doubt           signal // the session may be congested; see recovery.go

	lastBulk      timestamp // when bulk data last arrived at either end; see busy.go
	lastLatePing  timestamp // of either end; see congestion.go
	lastCongested timestamp // the last late ping, or the last time that either end's own link was found congested
	lastPrompt    timestamp // when several pings in a row last had a prompt reply
}

// startSignals enables the signals. Call it after the handshake, which is not bulk data.
func (c *watchedConn) startSignals() {
	c.burst = 0
	c.bulkIn = make(signal, 1)
	c.bulkOut = make(signal, 1)
	c.late = make(signal, 1)
	c.doubt = make(signal, 1)
}

// A signal wakes a goroutine. Sending never blocks, and does nothing on a nil signal.
type signal chan struct{}

func (s signal) send() {
	select {
	case s <- struct{}{}:
	default:
	}
}

func (c *watchedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n == 0 {
		return n, err
	}
	c.reads.Add(1)
	now := time.Since(c.opened)
	if before := time.Duration(c.lastRead.Swap(int64(now))); now-before > receiptInterval {
		c.burst = 0
	}
	if c.burst += n; c.burst >= minBulk {
		c.burst = 0
		c.bulkIn.send()
	}
	if pinged := c.pinged.Load(); pinged != nil && time.Since(*pinged) > congestedAfter {
		c.late.send()
	}
	return n, err
}

func (c *watchedConn) Write(p []byte) (int, error) {
	if len(p) >= minBulk {
		c.bulkOut.send()
	}
	return c.Conn.Write(p)
}

// silence returns how long ago the last byte came.
func (c *watchedConn) silence() time.Duration {
	return time.Since(c.opened) - time.Duration(c.lastRead.Load())
}
