package session

import "time"

// A frozen peer is noticed late on a congested session. So such a session keeps pinging, and has recovered once some
// replies in a row are prompt: the queue has drained, or the peer had only paused, or the bottleneck is on another route.
const (
	promptWithin  = congestedAfter / 4
	promptsInARow = 3
	slowPingPause = 2 * time.Second // after a reply that was not prompt, to add little to the congestion
)

// hasRecovered reports whether the session has had prompt replies since it was last taken for congested.
func (s *session) hasRecovered() bool {
	return s.conn.lastPrompt.since() < s.conn.lastCongested.since()
}

// watchRecovery looks for prompt replies whenever the session may be congested, until it ends.
func (s *session) watchRecovery() {
	for {
		select {
		case <-s.conn.doubt:
		case <-s.CloseChan():
			return
		}
		if s.repliesPromptly() {
			s.conn.lastPrompt.set()
		} else if s.isCongested() {
			time.AfterFunc(slowPingPause, s.conn.doubt.send)
		}
	}
}

func (s *session) repliesPromptly() bool {
	for range promptsInARow {
		time.Sleep(promptWithin)
		if delay, err := s.Ping(); err != nil || delay > promptWithin {
			return false
		}
	}
	return true
}
