// Package team knows who can vote: which members there are, and what each of them predicts.
//
//	cluster, cards, features ──Update──> Facts ──Build──> View ──Now──> a question
//	                                                        └──Watch──> features
//
// A View never changes, so a question takes one and uses it to the end. This package knows no feature: features
// put plain values into the Facts.
package team

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
)

// Team keeps the view of one node up to date.
type Team struct {
	Cluster *cluster.Cluster
	Folder  *state.Folder
	Log     *slog.Logger

	view    atomic.Pointer[View]
	changed chan struct{}             // holds an item while the view is behind the facts
	last    atomic.Pointer[time.Time] // of a change
	ctx     context.Context           // ends with Close
	stop    context.CancelFunc
	working sync.WaitGroup
	written map[identity.ID]*Profile // only for keepCards

	heldOutFacts atomic.Pointer[ml.Facts] // what SetFacts was given; the model does not know them

	mu    sync.Mutex
	facts Facts
	table TableHashes
}

// New makes the team of a node that votes with this model. Call it before the cluster starts.
func New(c *cluster.Cluster, folder *state.Folder, log *slog.Logger, model ml.Model, own Card) *Team {
	t := &Team{Cluster: c, Folder: folder, Log: log, changed: make(chan struct{}, 1)}
	t.ctx, t.stop = context.WithCancel(context.Background())
	t.loadCards(model, own)
	t.Refresh()
	c.OnChange(t.Changed)
	c.Handle(topicVote, t.answerVote(false))
	c.Handle(topicPredict, t.answerVote(true))
	t.exchangeCards()
	t.working.Go(t.keepView)
	return t
}

// keepView builds a view when something has changed. Then it waits while changes keep coming, so that the next view
// is for many: a hundred members may come at once. A small team does not wait.
func (t *Team) keepView() {
	for {
		select {
		case <-t.ctx.Done():
			return
		case <-t.changed:
		}
		n := len(t.Refresh().Members)
		quiet := time.Duration(min(n/4*n*2, 400)) * time.Millisecond
		end := time.Now().Add(time.Duration(n/4) * quiet) // 10 s for a hundred
		for wait := quiet; wait > 0 && t.ctx.Err() == nil && time.Now().Before(end); wait = quiet - time.Since(*t.last.Load()) {
			t.pause(wait)
		}
	}
}

// Close ends all that watches the team.
func (t *Team) Close() error {
	t.stop()
	t.working.Wait()
	return t.keepCards()
}

// Now returns the newest view. It does not wait.
func (t *Team) Now() *View { return t.view.Load() }

// Update changes the facts. A new view follows in a moment.
func (t *Team) Update(change func(*Facts)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change(&t.facts)
	t.Changed()
}

// Changed asks for a new view, so that all features look at the team again.
func (t *Team) Changed() {
	t.last.Store(new(time.Now()))
	select {
	case t.changed <- struct{}{}:
	default:
	}
}

// Refresh builds a new view at once, for who has changed something and must see it.
func (t *Team) Refresh() *View {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.renewDigests()
	t.facts.Self = t.Cluster.Self()
	t.facts.Others, t.facts.Away = t.Cluster.MembersAndAway()
	maps.DeleteFunc(t.facts.Cards, func(id identity.ID, _ *Profile) bool { return id != t.facts.Self.ID && !t.Cluster.Knows(id) })
	v := Build(t.facts)
	if old := t.view.Swap(v); old != nil {
		close(old.replaced)
	}
	return v
}

// Await returns the first view that is good, or the newest one when ctx ends.
func (t *Team) Await(ctx context.Context, good func(*View) bool) *View {
	for {
		v := t.Now()
		if ctx.Err() != nil || good(v) {
			return v
		}
		select {
		case <-ctx.Done():
		case <-v.replaced:
		}
	}
}

// Context ends with Close.
func (t *Team) Context() context.Context { return t.ctx }

// Go does some work of a feature in the background. Its context ends with Close.
func (t *Team) Go(work func(context.Context)) { t.working.Go(func() { work(t.ctx) }) }

// Watch calls a feature with the view of now, and with each new one. It may take its time: then it misses some
// views, but never the newest.
func (t *Team) Watch(look func(context.Context, *View)) {
	t.working.Go(func() {
		t.Await(t.ctx, func(v *View) bool { look(t.ctx, v); return false })
	})
}

// Collect fetches something from each member that is online, whenever this node lacks it. A slow member keeps
// nobody else waiting. After an error, it tries again when the time of retry is over.
func (t *Team) Collect(retry time.Duration, lacks func(*Member) bool, fetch func(context.Context, *Member) error) {
	var busy sync.Map
	t.Watch(func(ctx context.Context, v *View) {
		for _, m := range v.Members[1:] {
			if _, is := busy.Load(m.ID); is || !m.Online || !lacks(m) {
				continue
			}
			busy.Store(m.ID, true)
			t.working.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
				defer cancel()
				if fetch(ctx, m) != nil {
					t.pause(retry)
				}
				busy.Delete(m.ID)
				t.Changed()
			})
		}
	})
}

func (t *Team) pause(d time.Duration) {
	select {
	case <-t.ctx.Done():
	case <-time.After(d):
	}
}
