package session

import (
	"context"
	"time"

	"caucus/cluster/identity"
)

// On a slow link, probes and replies queue behind bulk data, such as the rows of a file. A session that carries such data
// is busy, and timeouts do not count that time. The sender cannot see its data arrive, so the receiver sends receipts.
const (
	topicReceipt    = "r" // the body is empty, or has one byte if the link is congested
	receiptInterval = 500 * time.Millisecond
	minBulk         = 1 << 10 // bytes without a pause of receiptInterval; less than a TCP segment

	// A link is congested if data arrives while a ping has waited for congestedAfter. Connections that share such a link
	// starve each other, and TCP backs off after each loss. So the session stays busy for congestionGrace.
	congestedAfter  = time.Second
	congestionGrace = 30 * time.Second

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

// sinceBusy returns how long ago the session was last busy. That is 0 during the grace period of a congested link.
func (s *session) sinceBusy() time.Duration {
	until := s.conn.busyUntil.Load()
	if until == nil {
		return never
	}
	return max(0, time.Since(*until))
}

func (s *session) markBusy(isCongested bool) {
	until := time.Now()
	if isCongested {
		until = until.Add(congestionGrace)
	}
	if old := s.conn.busyUntil.Load(); old == nil || old.Before(until) {
		s.conn.busyUntil.Store(&until)
	}
}

// sendReceipts tells the peer that its bulk data is arriving, until the session ends.
func (s *session) sendReceipts() {
	pinging := make(chan struct{}, 1) // full while a ping waits for its reply
	var pinged time.Time
	for {
		select {
		case <-s.conn.bulk:
		case <-s.CloseChan():
			return
		}
		var receipt []byte
		select {
		case pinging <- struct{}{}:
			pinged = time.Now()
			go func() {
				s.Ping()
				<-pinging
			}()
		default:
			if time.Since(pinged) > congestedAfter {
				receipt = []byte{1}
			}
		}
		s.markBusy(len(receipt) > 0)
		s.rpc.send(question, 0, topicReceipt, receipt)
		time.Sleep(receiptInterval)
	}
}

func (m *Manager) takeReceipt(_ context.Context, from identity.ID, receipt []byte) ([]byte, error) {
	if s := m.session(from); s != nil {
		s.markBusy(len(receipt) > 0)
	}
	return nil, nil
}
