package upstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"caucus/ml"
	"caucus/node/model/upstream/detect"
)

// health holds the mutable fields of a Server, which its copies share; see WithNames.
type health struct {
	found     atomic.Pointer[detect.Detected] // nil until a detection succeeds
	refused   atomic.Pointer[detect.Detected] // one whose route or method the server has refused since
	history   atomic.Pointer[detect.History]  // of the latest detection
	problem   atomic.Value                    // string: the error of the last request, or "" if it succeeded
	detection singleflight.Group
	retries   sync.Map // the *health for each teammate's features and classes; see withNamesOf
}

func (h *health) lastHistory() detect.History { return *cmp.Or(h.history.Load(), &detect.History{}) }

func (h *health) lastProblem() string {
	problem, _ := h.problem.Load().(string)
	return problem
}

// Probe tries to detect the format of a server that has been unreachable so far. Card may change as a result.
func (s *Server) Probe(ctx context.Context, timeout time.Duration) {
	if s.found.Load() != nil || s.lastHistory().Err(s.app) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	_, err := s.awaitDetection(ctx, nil)
	s.recordError(ctx, err)
}

// current returns the result of the latest successful detection. It returns nil if there is none, or if the server has
// since been down or refused its route, as when its owner edits and restarts an app.
func (s *Server) current() *detect.Detected {
	found := s.found.Load()
	if found == nil || s.refused.Load() == found || found.HasBeenDown(s.app) {
		return nil
	}
	return found
}

// awaitDetection returns the current result, or else waits for a new detection. question is a real row, or nil.
func (s *Server) awaitDetection(ctx context.Context, question ml.Row) (*detect.Detected, error) {
	if found := s.current(); found != nil {
		return found, nil
	}
	done := s.detection.DoChan("", func() (any, error) {
		if found := s.current(); found != nil { // another detection has just ended
			return found, nil
		}
		return s.runDetection(ctx, question)
	})
	select {
	case result := <-done:
		return result.Val.(*detect.Detected), result.Err
	case <-ctx.Done():
		return nil, fmt.Errorf("%s is slow: its request format is still being detected", s.app.Host)
	}
}

// runDetection detects the server, and stores the outcome. It continues if ctx ends, so that the next request can use it.
func (s *Server) runDetection(ctx context.Context, question ml.Row) (*detect.Detected, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Minute)
	defer cancel()
	found, history, err := detect.Detect(ctx, s.job(s.found.Load(), question))
	if err == nil {
		s.found.Store(found)
	}
	s.history.Store(&history)
	if s.found.Load() != nil {
		s.recordError(ctx, err) // the caller may have given up
	}
	return found, err
}

// job returns what package detect needs to know. found and question may be nil.
func (s *Server) job(found *detect.Detected, question ml.Row) detect.Job {
	return detect.Job{
		App:        s.app,
		Before:     s.known.With(found),
		History:    s.lastHistory(),
		Question:   question,
		Inspection: s.inspection,
	}
}

// Notes returns the server's current error, or else the warnings about its setup.
func (s *Server) Notes() []string {
	if problem := s.lastProblem(); problem != "" {
		return append([]string{problem}, s.known.Stated.Notes...)
	}
	return append(s.Detected().Warnings(), s.known.Stated.Notes...)
}

// recordError keeps the outcome of a request for Notes.
func (s *Server) recordError(ctx context.Context, err error) {
	switch {
	case err == nil:
		s.problem.Store("")
	case !errors.Is(ctx.Err(), context.Canceled): // a cancelled request does not count as a server failure
		s.problem.Store(s.known.Stated.Secrets.RedactMessage(err.Error()))
	}
}

// IsDown reports whether the server was unreachable at the last request. A server that rejects a request is up.
func (s *Server) IsDown() bool { return s.app.IsDown() }

// Monitor calls onChange whenever the server goes down or comes back, until ctx ends. It sends no rows.
func (s *Server) Monitor(ctx context.Context, onChange func(isDown bool)) {
	s.app.Monitor(ctx, onChange)
}

// ForgetOutage removes the last request's error from Notes, once a server that worked before is up again.
func (s *Server) ForgetOutage() {
	if s.found.Load() != nil && !s.lastHistory().HasFailed() {
		s.problem.Store("")
	}
}
