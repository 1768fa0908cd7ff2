package gossip_test

import (
	"bytes"
	"cmp"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/memberlist"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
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
	go transport.TakeStream(peer, here)
	go func() {
		there.Write([]byte{pushPull})
		codec.NewEncoder(there, &codec.MsgpackHandle{}).Encode(map[string]any{"Nodes": 1_000_000})
		there.Close()
	}()
	if b, err := io.ReadAll(<-transport.StreamCh()); err == nil {
		t.Errorf("memberlist got a message about a million nodes: %q", b)
	}
}

// line leads to a node with some version.
type line struct {
	gossip.Sessions
	program string
	sent    chan []byte
}

func (l line) Program(identity.ID) string                  { return l.program }
func (l line) Tell(_ identity.ID, _ string, packet []byte) { l.sent <- bytes.Clone(packet) }

func next[T any](t *testing.T, what string, c <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-c:
	case <-time.After(time.Minute):
		t.Fatalf("no %s: memberlist's packets have changed, see wire.go", what)
	}
	return value
}

// userData is a memberlist.Delegate that always has something to gossip.
type userData struct{ memberlist.Delegate }

func (userData) NodeMeta(int) []byte             { return nil }
func (userData) GetBroadcasts(int, int) [][]byte { return [][]byte{[]byte("user message")} }
func (userData) LocalState(bool) []byte          { return []byte("user state") }

// Releases before 0.8.0 drop a packet or push/pull with user data, so the transport removes that data for them.
func TestUserDataReachesOnlyNewReleases(t *testing.T) {
	for program, getsUserData := range map[string]bool{"0.2.0": false, "0.7.0": false, "0.8.0": true, "1.0.0": true} {
		wire := line{program: program, sent: make(chan []byte, 10)}
		ana, config := gossip.New("ana", wire), memberlist.DefaultLANConfig()
		config.Name, config.Transport, config.Delegate = "ana", ana, userData{}
		config.ProbeInterval, config.GossipInterval, config.PushPullInterval = 0, 0, 0
		config.ProbeTimeout, config.EnableCompression, config.LogOutput = 1, false, io.Discard
		list, err := memberlist.Create(config)
		if err != nil {
			t.Fatal(err)
		}
		defer list.Shutdown()

		list.Ping("ben", &net.UDPAddr{IP: net.IPv6loopback, Port: 1})
		if ping := string(next(t, "ping", wire.sent)); strings.Contains(ping, "user message") != getsUserData || !strings.Contains(ping, "SeqNo") {
			t.Errorf("%s gets the ping %q", program, ping)
		}

		here, there := net.Pipe()
		go ana.TakeStream("ben", here)
		const pushPull = 6
		there.Write([]byte{pushPull})
		codec.NewEncoder(there, &codec.MsgpackHandle{}).Encode(map[string]any{"Nodes": 0})
		reply, _ := io.ReadAll(there)
		var header struct{ Nodes, UserStateLen int }
		var node struct{ Name string }
		decoder := codec.NewDecoderBytes(reply[1:], &codec.MsgpackHandle{})
		if err := cmp.Or(decoder.Decode(&header), decoder.Decode(&node)); err != nil || node.Name != "ana" {
			t.Fatalf("%s gets the push/pull %q: %v", program, reply, err)
		}
		if state := reply[1+decoder.NumBytesRead():]; len(state) != header.UserStateLen || (string(state) == "user state") != getsUserData {
			t.Errorf("%s gets the push/pull %q", program, reply)
		}
	}
}

// A real memberlist understands the packets that we make, and sends those that released nodes know.
func TestPrivatePackets(t *testing.T) {
	for program, short := range map[string]bool{"0.1.0": true, "0.2.0": true, "0.3.0": false} {
		wire, events := line{program: program, sent: make(chan []byte, 10)}, make(chan memberlist.NodeEvent, 10)
		ana, config := gossip.New("ana", wire), memberlist.DefaultLANConfig()
		config.Name, config.Transport, config.Events = "ana", ana, &memberlist.ChannelEventDelegate{Ch: events}
		config.ProbeInterval, config.GossipInterval, config.PushPullInterval = 0, 0, 0 // memberlist sends nothing by itself
		config.RetransmitMult, config.ProbeTimeout, config.EnableCompression, config.LogOutput = 0, 1, false, io.Discard
		list, err := memberlist.Create(config)
		if err != nil {
			t.Fatal(err)
		}
		defer list.Shutdown()
		<-events // ana herself

		gossip.New("ben", wire).Introduce("ana", []byte("svm"))
		introduction := <-wire.sent
		ana.TakePacket("ben", introduction)
		ben := next(t, "introduction", events).Node
		ping := func() string {
			list.Ping("ben", &net.UDPAddr{IP: ben.Addr, Port: 1})
			return string(next(t, "ping", wire.sent))
		}
		if got := ping(); !strings.Contains(got, string(introduction)) { // news ride on the first one
			t.Errorf("%s: memberlist passes on %q as %q", program, introduction, got)
		}
		if got := ping(); (got == "\x00\x00\x00\x00\x02") != short {
			t.Errorf("%s: the second ping is %q", program, got)
		}
		if short {
			ana.TakePacket("ben", []byte{0, 0, 0, 0, 7})
			if got := next(t, "answer to a short ping", wire.sent); string(got) != "\x02\x82\xa7Payload\xc0\xa5SeqNo\x07" {
				t.Errorf("%s: the answer to a ping is %q", program, got)
			}
		}
	}
}
