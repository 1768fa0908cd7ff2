package gossip_test

import (
	"bytes"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/memberlist"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
	"caucus/internal/must"
)

// A member can send messages that unpack to a thousand times their size. They do not reach
// memberlist.
func TestCompressedAndOversizedMessagesAreDropped(t *testing.T) {
	peer := identity.Generate().ID()
	transport := gossip.New(peer, line{})
	defer transport.Shutdown()
	const dead, pushPull, compound, compressed = 5, 6, 7, 9
	go func() {
		for _, packet := range [][]byte{
			{},
			{compressed, 1, 2, 3},
			{compound, 1, 0, 2, compressed, 1},
			{compound, 1, 0, 6, compound, 1, 0, 2, compressed, 1},
			{12, 0, 0, 0, 0, compressed, 1}, // behind a checksum
			{compound, 200},
			make([]byte, 1<<20),
			{dead, 1},
		} {
			transport.TakePacket(peer, packet)
		}
	}()
	if got := (<-transport.PacketCh()).Buf; got[0] != dead {
		t.Errorf("memberlist got a message of type %d", got[0])
	}

	here, there := net.Pipe()
	go transport.TakeStream(here)
	go func() {
		there.Write([]byte{pushPull})
		codec.NewEncoder(there, &codec.MsgpackHandle{}).Encode(map[string]any{"Nodes": 1_000_000})
		there.Close()
	}()
	if b, err := io.ReadAll(<-transport.StreamCh()); err == nil {
		t.Errorf("memberlist got a message about a million nodes: %q", b)
	}
}

// line records the packets for another node.
type line struct {
	gossip.Sessions
	sent      chan []byte
	congested identity.ID
}

func (l line) IsCongested(peer identity.ID) bool { return peer == l.congested }

func (l line) Tell(_ identity.ID, _ string, packet []byte) { l.sent <- bytes.Clone(packet) }

func TestPacketsAreDroppedOnACongestedRoute(t *testing.T) {
	wire := line{sent: make(chan []byte, 2), congested: "ben"}
	transport := gossip.New("ana", wire)
	for _, peer := range []string{"ben", "cy"} {
		if _, err := transport.WriteToAddress([]byte(peer), memberlist.Address{Name: peer}); err != nil {
			t.Fatal(err)
		}
	}
	if first := string(<-wire.sent); first != "cy" {
		t.Errorf("the packet for %s was sent", first)
	}
}

func next[T any](t *testing.T, what string, c <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-c:
	case <-time.After(time.Minute):
		t.Fatalf("no %s: memberlist's packets have changed, see wire.go", what)
	}
	return value
}

// A real memberlist understands the packets that we make.
func TestPrivatePackets(t *testing.T) {
	wire, events := line{sent: make(chan []byte, 10)}, make(chan memberlist.NodeEvent, 10)
	ana, config := gossip.New("ana", wire), memberlist.DefaultLANConfig()
	config.Name, config.Transport, config.Events = "ana", ana, &memberlist.ChannelEventDelegate{Ch: events}
	config.ProbeInterval, config.GossipInterval, config.PushPullInterval = 0, 0, 0 // memberlist sends nothing by itself
	config.RetransmitMult, config.ProbeTimeout, config.EnableCompression, config.LogOutput = 0, 1, false, io.Discard
	list, err := memberlist.Create(config)
	must.NoError(t, err)
	defer list.Shutdown()
	<-events // ana herself

	gossip.New("ben", wire).Introduce("ana", []byte("svm"))
	introduction := <-wire.sent
	ana.TakePacket("ben", introduction)
	ben := next(t, "introduction", events).Node
	list.Ping("ben", &net.UDPAddr{IP: ben.Addr, Port: 1})
	if got := string(next(t, "ping", wire.sent)); !strings.Contains(got, string(introduction)) { // news ride on it
		t.Errorf("memberlist passes on %q as %q", introduction, got)
	}
}
