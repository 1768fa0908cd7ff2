package cluster

import (
	"fmt"
	"math"
	"testing"

	"github.com/hashicorp/memberlist"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

func TestStaleModelVersionIsIgnored(t *testing.T) {
	var k peer
	for _, update := range []struct {
		what          string
		version, want uint32
	}{
		{"the first", 5000, 5000},
		{"after two changes", 5002, 5002},
		{"late", 5001, 5002},
		{"after a new start", 1234, 1234},
		{"after another start", math.MaxUint32, math.MaxUint32},
		{"after a change", 0, 0},
		{"late again", math.MaxUint32, 0},
	} {
		if k.applyMetadata(Member{Version: update.version}); k.Version != update.want {
			t.Errorf("%s: the version is %d, want %d", update.what, k.Version, update.want)
		}
	}
}

func rosterThatMetBo() *Roster {
	peers := map[identity.ID]*peer{"bo": {met: true}}
	return &Roster{sessions: &session.Manager{}, alive: map[identity.ID]Member{}, peers: peers}
}

// Teammates can still gossip what a member said before its restart. A node that has just started must not believe them.
func TestGossipFromBeforeRestartIsIgnored(t *testing.T) {
	c := rosterThatMetBo()
	gossip := func(version int) func() {
		meta := fmt.Appendf(nil, `{"version":%d}`, version)
		return func() { delegate{roster: c}.NotifyUpdate(&memberlist.Node{Name: "bo", Meta: meta}) }
	}
	for _, step := range []struct {
		what string
		do   func()
		want uint32
	}{
		{"gossip alone", gossip(5000), 5000},
		{"its own word", func() { c.onMetadata("bo", []byte(`{"version":1234}`)) }, 1234},
		{"gossip of its last start", gossip(5000), 1234},
		{"gossip of a change", gossip(1235), 1235},
		{"the end of its session", func() { c.sessionEnded("bo") }, 1235},
		{"gossip of its next start", gossip(9000), 9000},
	} {
		if step.do(); c.peers["bo"].Version != step.want {
			t.Errorf("after %s, the version is %d, want %d", step.what, c.peers["bo"].Version, step.want)
		}
	}
}

func TestStaleLabelsDigestIsIgnored(t *testing.T) {
	var k peer
	for _, update := range []struct {
		what          string
		version, turn uint32
		labels, want  int
	}{
		{"the first", 1234, 3, 2, 2},
		{"late", 1234, 2, 7, 2},
		{"after a new start", 9000, 1, 4, 4},
	} {
		if k.applyMetadata(Member{Version: update.version, LabelsDigest: LabelsDigest{Rows: update.labels, Sequence: update.turn}}); k.LabelsDigest.Rows != update.want {
			t.Errorf("%s: it has %d labelled rows, want %d", update.what, k.LabelsDigest.Rows, update.want)
		}
	}
}

func TestLateGossipBringsBackNoOldURL(t *testing.T) {
	c := rosterThatMetBo()
	c.onMetadata("bo", []byte(`{"version":1,"url":"https://bo.tunnel.test"}`))
	delegate{roster: c}.NotifyUpdate(&memberlist.Node{Name: "bo", Meta: []byte(`{"version":1,"url":"http://10.0.0.2:5001"}`)})
	if url := c.peers["bo"].URL; url != "https://bo.tunnel.test" {
		t.Errorf("its URL is %s", url)
	}
}
