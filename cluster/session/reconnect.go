package session

import (
	"errors"
	"maps"
	"slices"
	"time"

	"caucus/cluster/identity"
)

// A peer that is starved before any congestion notice has reached it cannot tell that from a frozen node, and closes its
// session. So a peer that is lost on a congested route has as much time to reconnect as its session had to stay silent.
// Meanwhile it counts as online, and requests wait for it.

const reconnectInterval = 4 * time.Second

// Reconnecting returns the peers that were lost on a congested route, and may still come back in time.
func (m *Manager) Reconnecting() []identity.ID {
	m.mu.Lock()
	peers := slices.Collect(maps.Keys(m.lost))
	m.mu.Unlock()
	return slices.DeleteFunc(peers, func(peer identity.ID) bool { return !m.isReconnecting(peer) })
}

// ExpectEnd notes that a peer's sessions are about to end on purpose, so that nobody waits for it to reconnect.
func (m *Manager) ExpectEnd(peer identity.ID) { m.markDropped(peer) }

// markDropped is ExpectEnd, and returns the peer's sessions.
func (m *Manager) markDropped(peer identity.ID) []*session {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.sessions[peer] {
		s.isDropped = true
	}
	delete(m.lost, peer)
	return slices.Clone(m.sessions[peer])
}

// isReconnecting reports whether a lost peer may still come back in time. An attempt that has begun in time may finish.
func (m *Manager) isReconnecting(peer identity.ID) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.lost[peer]; s != nil && !s.isRedialling && !m.mayBeStarved(s) {
		delete(m.lost, peer)
	}
	return m.lost[peer] != nil
}

func (m *Manager) setRedialling(peer identity.ID, isRedialling bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.lost[peer]; s != nil {
		s.isRedialling = isRedialling
	}
}

// mayBeStarved reports whether congestion can explain why a session has ended. The caller must hold m.mu.
func (m *Manager) mayBeStarved(s *session) bool {
	if s.isDropped || s.hasRecovered() || s.conn.silence() >= maxCongestedSilence {
		return false
	}
	if s.conn.lastCongested.since() < congestionGrace || m.isLinkCongested() {
		return true
	}
	return slices.ContainsFunc(m.sessions[s.via], (*session).isCongested)
}

// connectOrRetry connects to a peer. It retries while the peer is reconnecting, unless that has answered with another token.
func (m *Manager) connectOrRetry(peer identity.ID) error {
	for {
		m.setRedialling(peer, true)
		err := m.connect(peer)
		m.setRedialling(peer, false)
		if err == nil || errors.Is(err, ErrToken) || !m.isReconnecting(peer) {
			return err
		}
		select {
		case <-time.After(reconnectInterval):
		case <-m.ctx.Done():
			return err
		}
	}
}
