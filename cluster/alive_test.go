package cluster_test

import (
	"fmt"
	"testing"
	"time"

	"caucus/tests/simulation"
)

// startTeam starts the nodes n0, n1 and so on, each on a host of its own, and lets them meet.
func startTeam(t *simulation.T, size int) (nodes []*node, hosts []*simulation.Host) {
	for i := range size {
		host := t.NewHost(fmt.Sprint("n", i))
		t.Local = host.Start()
		hosts = append(hosts, host)
		nodes = append(nodes, startAt(t, host.Address().String()+":5001", host.Home, host.Name))
		if i > 0 {
			nodes[i].join(nodes[0])
		}
	}
	time.Sleep(20 * time.Second)
	return nodes, hosts
}

// memberlist tries the members in a random order, and most of these have no session that could fail.
func TestPartitionIsDetectedAfterOtherMembersCrash(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		nodes, hosts := startTeam(t, 12)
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

// After a cut, memberlist is slow for a while.
func TestRepeatedPartitionsAreEachDetectedWithinAMinute(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		nodes, hosts := startTeam(t, 6)
		for range 8 {
			for _, other := range hosts[1:] {
				t.Cut(hosts[0], other)
			}
			nodes[0].sees("")
			time.Sleep(10 * time.Second)
			for _, other := range hosts[1:] {
				t.Mend(hosts[0], other)
			}
			nodes[0].sees("n1 n2 n3 n4 n5")
			time.Sleep(3 * time.Second)
		}
	})
}
