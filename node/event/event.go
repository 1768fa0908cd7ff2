// Package event is the stream of what happens in a node and its team.
//
//	                                     ┌──> the log (--log-format)
//	team, rounds, gossip ──Publish──> Stream ──Reader──> the terminal of "caucus serve"
//	                                     └─────Reader──> GET /monitor ──> "caucus monitor", the Team tab
//
// A notice changes the node or its team, and all three show it. Traffic is what ordinary use causes, such as votes.
// The terminal omits it, and the log has it at the level debug. No event has a secret or a feature value.
//
// Publishing never waits for a reader. The stream keeps the newest events, and tells a reader how many it has missed.
package event

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"caucus/node/api"
)

const (
	capacity = 2000 // of notices, and of traffic; apart, so that a flood of votes evicts no notice
	recalled = 50   // how many of each a new watcher gets
)

// A Stream holds the newest events of one process. It outlasts restarts of the node.
type Stream struct {
	log      *logger // nil without a log
	watchers atomic.Int32

	mu               sync.Mutex
	notices, traffic ring
	changed          chan struct{} // is closed by the next event
}

// A ring holds the newest events of a sequence.
type ring struct {
	events []api.Event
	total  int // how many were ever added
}

func (r *ring) add(e api.Event) {
	r.events = append(r.events[max(0, len(r.events)+1-capacity):], e)
	r.total++
}

// since returns the events after the first n, and how many of those are gone.
func (r *ring) since(n int) (events []api.Event, missed int) {
	wanted := r.total - n
	kept := min(wanted, len(r.events))
	return r.events[len(r.events)-kept:], wanted - kept
}

// NewStream returns an empty stream that writes its events to log, unless that is nil.
func NewStream(log *slog.Logger) *Stream {
	s := &Stream{changed: make(chan struct{})}
	if log != nil {
		s.log = &logger{to: log, lastFailure: map[string]time.Time{}}
	}
	return s
}

// Publish adds an event. It sets the fields Seq, Time, Level and Text.
func (s *Stream) Publish(e api.Event) {
	e = s.add(e)
	if s.log != nil {
		s.log.write(e)
	}
}

// End publishes api.EventStop, and gives the watchers a moment to pass it on and stop. By that event, their clients tell
// a shutdown from a crash.
func (s *Stream) End() {
	s.Publish(api.Event{Kind: api.EventStop})
	deadline := time.Now().Add(500 * time.Millisecond)
	for s.watchers.Load() > 0 && time.Now().Before(deadline) {
		time.Sleep(time.Millisecond)
	}
}

func (s *Stream) add(e api.Event) api.Event {
	e = complete(e)
	s.mu.Lock()
	defer s.mu.Unlock()
	e.Seq = uint64(s.notices.total + s.traffic.total + 1)
	if kinds[e.Kind].isTraffic() {
		s.traffic.add(e)
	} else {
		s.notices.add(e)
	}
	close(s.changed)
	s.changed = make(chan struct{})
	return e
}

func complete(e api.Event) api.Event {
	e.Time = time.Now()
	e.Level = strings.ToLower(levelOf(e).String())
	e.Text = Describe(e)
	return e
}

// IsWatched reports whether anybody reads the traffic. If not, a publisher may skip events that are costly to make.
func (s *Stream) IsWatched() bool {
	return s.watchers.Load() > 0 || s.IsLogged(slog.LevelDebug)
}

// IsLogged reports whether the log takes events of a level.
func (s *Stream) IsLogged(level slog.Level) bool {
	return s.log != nil && s.log.to.Enabled(context.Background(), level)
}

// A Reader follows a stream. It is for one goroutine.
type Reader struct {
	stream           *Stream
	notices, traffic int // how many of each it has passed
	readsTraffic     bool
	opened           uint64 // Seq of the last event before it was opened
}

// Notices returns a reader of all notices from now on.
func (s *Stream) Notices() *Reader {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &Reader{stream: s, notices: s.notices.total}
}

// Watch returns a reader of all events, beginning with the recent ones. Call stop when it is no longer read.
func (s *Stream) Watch() (r *Reader, stop func()) {
	s.watchers.Add(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	r = &Reader{
		stream:       s,
		notices:      max(0, s.notices.total-recalled),
		traffic:      max(0, s.traffic.total-recalled),
		readsTraffic: true,
		opened:       uint64(s.notices.total + s.traffic.total),
	}
	return r, func() { s.watchers.Add(-1) }
}

// Read returns the unread events in their order, and a channel that is closed when there may be more. It does not wait.
func (r *Reader) Read() (events []api.Event, more <-chan struct{}) {
	s := r.stream
	s.mu.Lock()
	notices, missed := s.notices.since(r.notices)
	r.notices = s.notices.total
	var traffic []api.Event
	if r.readsTraffic {
		var missedTraffic int
		traffic, missedTraffic = s.traffic.since(r.traffic)
		r.traffic = s.traffic.total
		missed += missedTraffic
	}
	more = s.changed
	s.mu.Unlock()

	events = slices.Concat(notices, traffic) // safe without the lock, since a ring never overwrites an event
	if missed > 0 {
		events = append(events, complete(api.Event{Kind: api.EventDropped, Count: missed}))
	}
	slices.SortFunc(events, func(a, b api.Event) int { return cmp.Compare(a.Seq, b.Seq) })
	for i, e := range events {
		events[i].Past = 0 < e.Seq && e.Seq <= r.opened
	}
	return events, more
}
