package upstream

import "sync"

// SendCounter provides the method of ml.SendReporter. Its zero value is ready to use.
type SendCounter struct {
	mu         sync.Mutex
	report     func(rows int)
	unreported int // number of rows sent but not yet reported
}

// OnSend registers report to be called whenever rows are sent. Rows sent earlier are reported immediately.
func (s *SendCounter) OnSend(report func(rows int)) {
	s.mu.Lock()
	s.report = report
	s.mu.Unlock()
	s.Add(0)
}

// Add counts rows that are about to be sent.
func (s *SendCounter) Add(rows int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unreported += rows; s.report != nil {
		s.report(s.unreported)
		s.unreported = 0
	}
}
