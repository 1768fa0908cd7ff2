package session

import (
	"time"

	"caucus/cluster/identity"
)

// A session is congested if data arrives while a ping is overdue: the peer is alive, but its replies wait in a queue.
// Connections that share such a link starve each other, and TCP backs off after each loss. A starved session carries
// nothing, so it cannot detect the congestion itself. Instead, a node that has late pings on half of its direct sessions
// takes its own link for congested, and tells all their peers. Prompt pings end the congestion early; see recovery.go.
const (
	congestedAfter  = time.Second      // a ping that waits longer is late
	congestionGrace = 30 * time.Second // how long a late ping or a notice counts
	noticeInterval  = 10 * time.Second // between two notices of one kind

	maxCongestedSilence = 2 * time.Minute // TCP's longest pause between two retransmissions
)

// Congestion notices, which are sent as receipts. Only a late ping leads to further notices, so they cannot circulate.
const (
	noticeLatePing      = "p" // on this session
	noticeCongestedLink = "l" // the sender's own
)

// IsCongested reports whether the session with a peer, or with its relay, is congested.
func (m *Manager) IsCongested(peer identity.ID) bool {
	s := m.session(peer)
	if s == nil {
		return false
	}
	relay := m.session(s.via)
	return s.isCongested() || relay != nil && relay.isCongested()
}

// isCongested reports whether congestion can explain the session's silence. The grace period only has to reach the last
// byte, because no notice arrives on a starved session.
func (s *session) isCongested() bool {
	silence := s.conn.silence()
	return silence < maxCongestedSilence && s.conn.lastCongested.since() < silence+congestionGrace && !s.hasRecovered()
}

// measureDelay pings the peer in the background, unless a ping is pending or a recent one was late.
func (s *session) measureDelay() {
	if s.conn.lastLatePing.since() < noticeInterval || !s.conn.pinged.CompareAndSwap(nil, new(time.Now())) {
		return
	}
	go func() {
		s.Ping()
		s.conn.pinged.Store(nil)
	}()
}

// watchDelay measures the delay while the session sends bulk data, and records late pings on both ends, until the session
// ends.
func (m *Manager) watchDelay(s *session) {
	for {
		select {
		case <-s.conn.bulkOut:
			s.measureDelay()
		case <-s.conn.late:
			if s.conn.lastLatePing.since() >= noticeInterval {
				s.sendReceipt(noticeLatePing)
				m.noteLatePing(s)
			}
		case <-s.CloseChan():
			return
		}
		time.Sleep(receiptInterval)
	}
}

// noteLatePing marks a session as congested, and all direct sessions if the bottleneck is this node's own link.
func (m *Manager) noteLatePing(late *session) {
	late.conn.lastLatePing.set()
	late.markCongested()
	if m.lastNotice.since() < noticeInterval {
		return
	}
	direct := m.directSessions()
	lates, prompts := countDelays(direct)
	if lates < 2 || 2*lates < len(direct) { // that points to the links of those peers
		return
	}
	if prompts >= lates { // so does this, as long as it holds
		for _, s := range direct {
			s.conn.doubt.send()
		}
		return
	}
	m.lastNotice.set()
	for _, s := range direct {
		s.announceCongestedLink()
	}
}

func (s *session) markCongested() {
	s.conn.lastCongested.set()
	s.conn.doubt.send()
}

func (s *session) announceCongestedLink() {
	s.markCongested()
	s.sendReceipt(noticeCongestedLink)
}

// isLinkCongested reports whether this node has recently found its own link congested.
func (m *Manager) isLinkCongested() bool { return m.lastNotice.since() < congestionGrace }

// countDelays returns how many sessions have recently had a late ping, and how many prompt ones instead.
func countDelays(sessions []*session) (lates, prompts int) {
	for _, s := range sessions {
		late, prompt := s.conn.lastLatePing.since(), s.conn.lastPrompt.since()
		switch {
		case min(late, prompt) >= congestionGrace:
		case late < prompt:
			lates++
		default:
			prompts++
		}
	}
	return lates, prompts
}
