package cluster

import (
	"context"
	"sync"
	"time"

	"caucus/cluster/identity"
)

// wanted describes the team that this node wants to be in, beyond its saved members, and how far it has got. Leaving
// replaces it.
type wanted struct {
	tokenFile func() *identity.Token // see Sources.TokenFile
	ctx       context.Context        // ends the attempts
	cancel    context.CancelFunc
	attempts  sync.WaitGroup
	found     chan struct{} // signals that a teammate is online while a link of its team is pending

	mu sync.Mutex // guards the fields below; take it before the Roster's
	JoinState
	links      []identity.Link // after the join, only those that can lead to further members
	seeds      []*seed
	redirected time.Time // when a link's team was last searched for nearby

	hasNewer         bool      // the token file has a token that this node has never had
	tokenFileChanged time.Time // when hasNewer did; zero after the warning

	joining, lookingUp, dialling, searching job
	nextJoin                                time.Time
}

// A job is one kind of attempt. Only one of each runs at a time.
type job struct {
	isRunning bool
	last      time.Time // when it last began
}

// A JoinState says whether a node has followed its join links.
type JoinState struct {
	IsPending bool        // no link has worked yet
	Failures  []LinkError // of the last attempt; nil during the first
	OwnName   string      // a host name in the links that led only to this node itself
}

// IsFirstAttempt reports whether the first attempt to join is still under way.
func (s JoinState) IsFirstAttempt() bool { return s.IsPending && s.Failures == nil }

// A LinkError says why a join link did not work.
type LinkError struct {
	Link identity.Link
	Err  error
}

func newWanted(ctx context.Context, links []identity.Link, tokenFile func() *identity.Token) *wanted {
	w := &wanted{links: links, tokenFile: tokenFile, found: make(chan struct{}, 1)}
	w.IsPending = len(links) > 0
	w.ctx, w.cancel = context.WithCancel(ctx)
	return w
}

func (w *wanted) currentLinks() []identity.Link {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.links
}

// start runs an attempt in the background, unless the last one of its job still runs. It reports whether it did. The
// caller must hold w.mu.
func (w *wanted) start(tasks *tasks, j *job, attempt func(*wanted)) bool {
	if j.isRunning || w.ctx.Err() != nil {
		return false
	}
	j.isRunning = true
	j.last = time.Now()
	w.attempts.Add(1)
	tasks.Go(func() {
		defer w.attempts.Done()
		attempt(w)
		w.mu.Lock()
		defer w.mu.Unlock()
		j.isRunning = false
	})
	return true
}

// stop cancels the attempts, and waits for them.
func (w *wanted) stop() {
	w.mu.Lock()
	w.cancel() // under the lock, so that start adds none while Wait runs
	w.mu.Unlock()
	w.attempts.Wait()
}

// wake makes the links and the seeds due.
func (w *wanted) wake() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nextJoin = time.Time{}
	for _, s := range w.seeds {
		s.nextDial = time.Time{}
	}
}
