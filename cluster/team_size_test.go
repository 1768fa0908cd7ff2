//go:build bench

package cluster_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/cluster"
)

// TestMany counts what it takes until 59 nodes that join at once are a team, and what the 60th costs.
func TestMany(t *testing.T) {
	const many = 60
	root := t.TempDir()
	nodes := make([]*node, many)
	for i := range nodes {
		nodes[i] = start(t, root, fmt.Sprint("n", i), func(c *cluster.Config) { c.Pace = 0 })
	}
	join := func(from, to int) {
		var joining sync.WaitGroup
		for _, n := range nodes[from:to] {
			joining.Go(func() {
				if err := n.Joiner.Join(t.Context(), nodes[0].Link()); err != nil {
					t.Error(err)
				}
			})
		}
		joining.Wait()
		for _, n := range nodes[:to] {
			waitFor(t, "each lists all", func() bool {
				online := 0
				for _, m := range n.Members() {
					if m.Online {
						online++
					}
				}
				return online == to-1
			})
		}
	}
	join(1, many-1)
	pairs := (many - 1) * (many - 2) / 2
	goal.AtMost("handshakes of 59 nodes that join at once", float64(accepted.Load())/float64(pairs), "per pair", 1.13)

	const settled = 15 * time.Second // until what they have just learnt was told to all
	time.Sleep(settled)
	before := carried.Load()
	join(many-1, many)
	time.Sleep(settled)
	goal.AtMost("traffic until all know the 60th", float64(carried.Load()-before)/1e6, "MB", 0.2)
}

// TestRest counts the bytes of six nodes that nobody asks. Five can only call out, so all passes the sixth.
func TestRest(t *testing.T) {
	root, realPace := t.TempDir(), func(c *cluster.Config) { c.Pace = 0 }
	hub := start(t, root, "hub", realPace)
	for i := range 5 {
		start(t, root, fmt.Sprint(i), realPace, dialOut).join(hub)
	}
	hub.sees("0 1 2 3 4")
	time.Sleep(30 * time.Second)
	var changes atomic.Int32
	hub.OnChange(func() { changes.Add(1) })
	before := carried.Load()
	time.Sleep(50 * time.Second)
	goal.AtMost("a relay for five at rest", float64(changes.Load()), fmt.Sprintf("changes (%d bytes/s)", (carried.Load()-before)/50), 0)
}
