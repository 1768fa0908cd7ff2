package wire

import (
	"context"
	"fmt"
	"sync"
	"time"

	"caucus/internal/clock"
	"caucus/node/queue"
)

const (
	rateWindow = time.Minute     // most servers count requests per minute
	maxPause   = 8 * time.Second // between retries, unless the server sends Retry-After

	// RateLimitWait is the time that a deadline must allow for one rate limit to end.
	RateLimitWait = rateWindow + maxPause
)

type patientKey struct{}

// WithRateLimitWait returns a context whose requests wait out a rate limit for a minute, as far as their deadline allows.
// onWait gets the server's host when it begins to refuse, at most twice a minute.
func WithRateLimitWait(ctx context.Context, onWait func(host string)) context.Context {
	return context.WithValue(ctx, patientKey{}, onWait)
}

// WaitsOutRateLimit reports whether ctx comes from WithRateLimitWait.
func WaitsOutRateLimit(ctx context.Context) bool { return ctx.Value(patientKey{}) != nil }

// WithRateLimitWaitIfTime applies WithRateLimitWait if the caller waits longer than any request does by default, as for
// a file. A batch without a deadline counts as a file.
func WithRateLimitWaitIfTime(ctx context.Context, rows int) context.Context {
	deadline := queue.Deadline(ctx)
	hasTime := time.Until(deadline) > rateWindow/2
	if deadline.IsZero() {
		hasTime = rows > 1
	}
	if !hasTime || WaitsOutRateLimit(ctx) {
		return ctx
	}
	return WithRateLimitWait(ctx, func(string) {})
}

// A rateLimit is shared by the patient requests to one server. So they wait for one minute together, and take turns to
// retry: some servers count refused requests, too.
type rateLimit struct {
	host string

	mu        sync.Mutex
	streak    streak
	announced time.Time
}

// A streak is an unbroken series of busy replies. The zero value means that there is none.
type streak struct {
	route   string // other routes may have no limit, so their replies do not end the streak
	refusal *Refusal
	since   time.Time
	retryAt time.Time
	gaveUp  bool
}

// retry calls ask, and again while the server is busy. ctx must have a deadline.
func (l *rateLimit) retry(ctx context.Context, route string, ask func() error) error {
	onWait, isPatient := ctx.Value(patientKey{}).(func(string))
	if !isPatient {
		return retryWhileBusy(ctx, ask)
	}
	for {
		s, isTurn := l.takeTurn()
		if !isTurn {
			if s.gaveUp || !sleep(ctx, time.Until(s.retryAt)) {
				return s.refusal
			}
			continue
		}
		err := ask()
		no := AsRefusal(err)
		if no == nil || !no.Busy {
			l.end(route)
			return err
		}
		if isNews := l.extend(route, *no); isNews {
			onWait(l.host)
		}
	}
}

// takeTurn returns the current streak, and whether the caller may send a request now.
func (l *rateLimit) takeTurn() (streak, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch overdue := time.Since(l.streak.retryAt); {
	case overdue < 0:
		return l.streak, false
	case overdue > rateWindow/2: // nobody has asked meanwhile
		l.streak = streak{}
	case !l.streak.gaveUp:
		l.streak.retryAt = time.Now().Add(time.Second)
	}
	return l.streak, true
}

func (l *rateLimit) end(route string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if route == l.streak.route {
		l.streak = streak{}
	}
}

// extend adds a busy reply to the streak, and reports whether to announce the wait.
func (l *rateLimit) extend(route string, no Refusal) (isNews bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, s := time.Now(), &l.streak
	if s.refusal == nil {
		s.since = now
	}
	waited := now.Sub(s.since)
	s.route = route
	s.refusal = &no
	s.gaveUp = no.wait > RateLimitWait || waited >= rateWindow
	pause := time.Second
	switch {
	case no.wait > RateLimitWait:
		no.advise(fmt.Sprintf("It asks to try again in %v", no.wait.Round(time.Second)))
	case s.gaveUp:
		no.advise("It still does after a minute of waiting. Try again later, or raise its rate limit")
	case no.wait > 0:
		pause = no.wait
	default:
		pause = min(waited+time.Second, maxPause)
	}
	s.retryAt = now.Add(pause)
	isNews = waited == 0 && !s.gaveUp && now.Sub(l.announced) > rateWindow/2
	if isNews {
		l.announced = now
	}
	return isNews
}

// sleep waits, and reports whether there is time left to retry. If there would be none, it returns at once.
func sleep(ctx context.Context, wait time.Duration) bool {
	if wait >= time.Until(queue.Deadline(ctx)) {
		return false
	}
	return clock.Sleep(ctx, wait)
}
