package cluster_test

import (
	"fmt"
	"testing"
	"time"

	"caucus/sim"
)

// memberlist tries the members in a random order, and most of these have no session that could fail.
func TestACutIsNoticedAlsoIfOthersWereJustKilled(t *testing.T) {
	sim.Run(t, func(t *sim.T) {
		var hosts []*sim.Host
		var nodes []*node
		for i := range 12 {
			host := t.NewHost(fmt.Sprint("n", i))
			t.Local = host.Start()
			hosts = append(hosts, host)
			nodes = append(nodes, startAt(t, host.Address().String()+":5001", host.Home, host.Name))
			if i > 0 {
				nodes[i].join(nodes[0])
			}
		}
		time.Sleep(20 * time.Second)
		for _, n := range nodes[2:] {
			n.stop(n.Kill)
		}
		t.Cut(hosts[0], hosts[1])
		time.Sleep(time.Minute)
		for _, n := range nodes[:2] {
			if names := n.online(); names != "" {
				t.Errorf("%s still lists %s as online", n.Self().Name, names)
			}
		}
	})
}
