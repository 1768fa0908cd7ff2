package session

import (
	"maps"
	"net"
	"slices"
	"sync/atomic"
	"time"
)

// Check pings, in the background, each session that has received nothing for the duration idle, and closes it if nothing
// arrives within timeout. Any byte counts as a reply, because on a slow connection the ping can be queued behind other data.
func (m *Manager) Check(idle, timeout time.Duration) { m.check(idle, timeout, true) }

// CheckDirect is like Check, but skips relayed sessions. Those end anyway when the direct session with their relay ends.
func (m *Manager) CheckDirect(idle, timeout time.Duration) { m.check(idle, timeout, false) }

func (m *Manager) check(idle, timeout time.Duration, withRelayed bool) {
	m.mu.Lock()
	all := slices.Concat(slices.Collect(maps.Values(m.sessions))...)
	m.mu.Unlock()
	for _, s := range all {
		if s.conn.silence() < idle || s.via != "" && !withRelayed {
			continue
		}
		reads := s.conn.reads.Load()
		go s.Ping()
		time.AfterFunc(timeout, func() {
			if s.conn.reads.Load() == reads {
				s.Close()
			}
		})
	}
}

// isAlive pings the peer and reports whether it answered in time. If not, it closes the session.
func (s *session) isAlive(timeout time.Duration) bool {
	timer := time.AfterFunc(timeout, func() { s.Close() }) // closing makes Ping return
	defer timer.Stop()
	_, err := s.Ping()
	if err != nil { // Ping has a timeout of its own, which leaves the session open
		s.Close()
	}
	return err == nil
}

// A watchedConn notes when bytes come in.
type watchedConn struct {
	net.Conn
	opened   time.Time
	reads    atomic.Uint64 // counts the reads that brought bytes
	lastRead atomic.Int64  // nanoseconds after opened
}

func (c *watchedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.reads.Add(1)
		c.lastRead.Store(int64(time.Since(c.opened)))
	}
	return n, err
}

// silence returns how long ago the last byte came.
func (c *watchedConn) silence() time.Duration {
	return time.Since(c.opened) - time.Duration(c.lastRead.Load())
}
