package cluster

import (
	"context"
	"fmt"
	"time"
)

// Start starts the background tasks, which join the wanted team and keep it connected. They run until ctx ends or Close
// is called.
func (c *Cluster) Start(ctx context.Context) error {
	if err := c.save(); err != nil {
		return fmt.Errorf("writing to the state directory: %w", err)
	}
	context.AfterFunc(ctx, c.cancel)
	c.mu.Lock()
	c.announced = true
	c.mu.Unlock()
	c.wake()
	c.watch(c.announceTask())
	c.watch(c.reconcile)
	c.watch(c.checkSessions)
	c.watch(c.persistContacts)
	if c.config.Sources.Multicast {
		c.watch(c.advertise)
	}
	return nil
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
	c.running.Go(func() {
		for c.ctx.Err() == nil {
			due := time.After(task())
			c.pause(time.Duration(len(c.sessions.Peers())) * c.config.Pace / 250)
			select {
			case <-c.ctx.Done():
			case <-changed:
			case <-due:
			}
		}
	})
}

func (c *Cluster) pause(d time.Duration) {
	if d <= 0 { // under synctest, timers that are due at once can crash the race detector
		return
	}
	select {
	case <-c.ctx.Done():
	case <-time.After(d):
	}
}
