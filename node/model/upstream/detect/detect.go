// Package detect finds by trial the parts of an app's contract that its owner has not stated: the request format, the
// features' forms and order, and, with package sniff, how replies are read.
//
// [Detect] is the entry. A search goes through the candidates of package formats, and a probe sends the test rows for one
// of them. The probe of the format that works then verifies it, and leaves a [Detected]. The order of these requests
// decides votes, since an app may accept several and read them differently.
package detect

import (
	"context"
	"time"

	"caucus/ml"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/wire"
)

// An App is the server that gets the test rows.
type App struct {
	wire.Endpoint
	OnSend func(rows int) // is called before rows are sent
}

// A Job has all that a detection or an inspection starts from.
type Job struct {
	App        App
	Before     *Detected // from Known.With; it has a format if the app has worked before
	History    History   // from the latest detection
	Question   ml.Row    // a real row, which is sent if the app refuses made-up ones; may be nil
	Inspection *Run      // from NewInspection; nil for an app that is to vote
}

// Detect finds and verifies the request format of an app. If the app had one before, it fails unless the app still fits
// its model card. After a failure, the next job needs the returned History.
func Detect(ctx context.Context, job Job) (*Detected, History, error) {
	s := newSearch(job)
	var found *probe
	var err error
	switch {
	case s.known.Stated.Request != nil:
		found, err = s.findStated(ctx)
	case job.Before.IsFound():
		found, err = s.findAgain(ctx, job.Before)
	default:
		found, err = s.findFirst(ctx)
	}
	if err != nil {
		return nil, s.history, err
	}
	detected := found.Detected
	detected.outages = job.App.Outages()
	return &detected, History{}, nil
}

// History holds what failed detections leave for the next one, and for an inspection. The zero value means that there
// has been none.
type History struct {
	failure  *failure
	attempts *attemptLog // of the first search
}

// HasFailed reports whether the latest detection has reached the app, and found no format.
func (h History) HasFailed() bool { return h.failure != nil }

// Err returns the error of that detection, or nil if there is none, or the app has restarted since.
func (h History) Err(app App) error {
	if last := h.current(app); last != nil {
		return last.err
	}
	return nil
}

// current returns the failure, or nil if the app has restarted since.
func (h History) current(app App) *failure {
	if h.failure != nil && h.failure.outages != app.Outages() && !app.IsDown() {
		return nil
	}
	return h.failure
}

// A failure records a format detection in which the server was reachable, but refused every format.
type failure struct {
	err       error
	since, at time.Time           // times of the first and the latest failed detection
	retryable []formats.Candidate // formats that may have failed only because of the synthetic values
	realRows  int                 // number of real rows sent so far to detect the format
	outages   int64               // those of the app after the latest detection
	isFinal   bool                // only a restart of the server or the node can help
}

// inBackoff reports whether it is too early to repeat the detection, which takes over 40 requests. The delay is the time
// from the first failure to the latest, so it doubles with each attempt. It is at least 5 s and at most a minute.
func (f *failure) inBackoff() bool {
	return f.isFinal || time.Since(f.at) < min(max(f.at.Sub(f.since), 5*time.Second), time.Minute)
}
