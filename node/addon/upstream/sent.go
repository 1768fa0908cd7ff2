package upstream

import "sync"

// A Counted model says how many rows it sends to another program.
type Counted interface{ OnSend(func(rows int)) }

// Sent implements Counted. Its zero value is ready.
type Sent struct {
	mu     sync.Mutex
	report func(rows int)
	before int // rows that were sent before anybody listened
}

// OnSend has report called for all rows that are sent, and at once for those until now.
func (s *Sent) OnSend(report func(rows int)) {
	s.mu.Lock()
	s.report = report
	s.mu.Unlock()
	s.Add(0)
}

// Add counts rows that are about to be sent.
func (s *Sent) Add(rows int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.before += rows; s.report != nil {
		s.report(s.before)
		s.before = 0
	}
}
