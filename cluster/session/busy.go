package session

import (
	"context"
	"sync/atomic"
	"time"

	"caucus/cluster/identity"
)

// On a slow link, probes and replies queue behind bulk data, such as the rows of a file. A session that carries such data
// is busy, and timeouts do not count that time. The sender cannot see its data arrive, so the receiver sends receipts.
const (
	topicReceipt    = "r" // the body is empty, or one of the congestion notices in congestion.go
	receiptInterval = 500 * time.Millisecond
	minBulk         = 1 << 10 // bytes without a pause of receiptInterval; less than a TCP segment

	maxExtension = time.Hour // other traffic can keep a session busy for ever
)

// WithTimeout is like context.WithTimeout, but the timeout starts again as long as the session with a peer is busy. When
// it expires, context.Cause returns context.DeadlineExceeded.
func (m *Manager) WithTimeout(ctx context.Context, peer identity.ID, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	start := time.Now()
	go func() {
		for wait := timeout; wait > 0 && time.Since(start) < timeout+maxExtension; wait = timeout - m.sinceBusy(peer) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(wait):
			}
		}
		cancel(context.DeadlineExceeded)
	}()
	return ctx, func() { cancel(nil) }
}

// sinceBusy returns how long ago the session with a peer, or with its relay, was last busy.
func (m *Manager) sinceBusy(peer identity.ID) time.Duration {
	s := m.session(peer)
	if s == nil && m.isReconnecting(peer) {
		return 0
	}
	if s == nil {
		return never
	}
	if relay := m.session(s.via); relay != nil {
		return min(s.sinceBusy(), relay.sinceBusy())
	}
	return s.sinceBusy()
}

// never is longer than any timeout.
const never = 24 * time.Hour

// sinceBusy returns how long ago the session was last busy. A congested session is busy.
func (s *session) sinceBusy() time.Duration {
	if s.isCongested() {
		return 0
	}
	if s.hasRecovered() {
		return s.conn.lastBulk.since()
	}
	return min(s.conn.lastBulk.since(), max(0, s.conn.lastCongested.since()-congestionGrace))
}

// sendReceipts tells the peer that its bulk data is arriving, until the session ends.
func (s *session) sendReceipts() {
	for {
		select {
		case <-s.conn.bulkIn:
		case <-s.CloseChan():
			return
		}
		s.conn.lastBulk.set()
		s.sendReceipt("")
		s.measureDelay()
		time.Sleep(receiptInterval)
	}
}

func (s *session) sendReceipt(notice string) { s.rpc.send(question, 0, topicReceipt, []byte(notice)) }

func (m *Manager) takeReceipt(_ context.Context, from identity.ID, notice []byte) ([]byte, error) {
	s := m.session(from)
	if s == nil {
		return nil, nil
	}
	switch string(notice) {
	case noticeLatePing:
		m.noteLatePing(s)
	case noticeCongestedLink:
		s.markCongested()
	default:
		s.conn.lastBulk.set()
	}
	return nil, nil
}

// A timestamp is the time of an event's last occurrence. It is safe for concurrent use.
type timestamp struct{ at atomic.Pointer[time.Time] }

func (t *timestamp) set() { t.at.Store(new(time.Now())) }

// since returns the time since the last call of set, or never.
func (t *timestamp) since() time.Duration {
	if at := t.at.Load(); at != nil {
		return time.Since(*at)
	}
	return never
}
