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
	m.mu.Lock()
	all := slices.Concat(slices.Collect(maps.Values(m.sessions))...)
	m.mu.Unlock()
	for _, s := range all {
		if s.via == "" && s.conn.silence() >= idle {
			s.probe(timeout)
		}
	}
}

// DropUnlessBusy ends a direct session whose peer has missed a timeout, unless bulk data may have been the cause.
func (m *Manager) DropUnlessBusy(peer identity.ID, timeout time.Duration) {
	if s := m.session(peer); s != nil && s.via == "" && s.sinceBusy() >= timeout {
		m.Drop(peer)
	}
}

// probe pings the peer, and closes the session if nothing arrives within timeout. Any byte counts as a reply, because on
// a slow connection the ping can be queued behind other data.
func (s *session) probe(timeout time.Duration) {
	reads := s.conn.reads.Load()
	go s.Ping()
	time.AfterFunc(timeout, func() {
		if s.conn.reads.Load() == reads && s.sinceBusy() > 0 {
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

// isAlive pings the peer and reports whether it answered in time. If not, it closes the session.
func (s *session) isAlive(timeout time.Duration) bool {
	timer := time.AfterFunc(timeout, func() { s.Close() }) // closing makes Ping return
	defer timer.Stop()
	_, err := s.Ping()
	return err == nil
}

// A watchedConn notes when bytes come in.
type watchedConn struct {
	net.Conn
	opened   time.Time
	reads    atomic.Uint64 // counts the reads that brought bytes
	lastRead atomic.Int64  // nanoseconds after opened
	burst    int           // bytes since the last signal, or the last pause of receiptInterval
	bulk     chan struct{} // signals that bulk data has come in

	busyUntil atomic.Pointer[time.Time] // see busy.go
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
		select {
		case c.bulk <- struct{}{}:
		default:
		}
	}
	return n, err
}

// silence returns how long ago the last byte came.
func (c *watchedConn) silence() time.Duration {
	return time.Since(c.opened) - time.Duration(c.lastRead.Load())
}
