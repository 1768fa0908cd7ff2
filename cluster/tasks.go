package cluster

import (
	"context"
	"sync"
	"time"
)

// tasks are the goroutines of a Cluster.
type tasks struct {
	sync.WaitGroup
	ctx    context.Context // ends with the cluster
	cancel context.CancelFunc
}

func newTasks() *tasks {
	ctx, cancel := context.WithCancel(context.Background())
	return &tasks{ctx: ctx, cancel: cancel}
}

// pause sleeps, unless the cluster stops meanwhile.
func (t *tasks) pause(d time.Duration) {
	if d <= 0 { // under synctest, timers that are due at once can crash the race detector
		return
	}
	select {
	case <-t.ctx.Done():
	case <-time.After(d):
	}
}

// idleInterval is the delay that a background task returns when it has nothing scheduled.
const idleInterval = time.Hour

// watch runs task in the background: now, after each change of the roster, and after the delay that task returns. In a
// large team it pauses between runs, so that one run handles many changes.
func (c *Cluster) watch(task func() (next time.Duration)) {
	changed := make(chan struct{}, 1)
	c.OnChange(func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	})
	c.tasks.Go(func() {
		for c.tasks.ctx.Err() == nil {
			due := time.After(task())
			c.tasks.pause(time.Duration(len(c.sessions.Peers())) * c.config.Pace / 250)
			select {
			case <-c.tasks.ctx.Done():
			case <-changed:
			case <-due:
			}
		}
	})
}

// persistContacts is the background task that saves the contacts, so that a slow disk does not delay dialling. It saves
// the first contact at once, so a killed node finds its team again. Later changes are batched for a few seconds.
func (c *Cluster) persistContacts() time.Duration {
	peers := time.Duration(len(c.sessions.Peers()))
	c.Keeper.store.saveOrWarn()
	c.tasks.pause(min(peers, 1+peers/10) * c.config.Pace)
	return idleInterval
}
