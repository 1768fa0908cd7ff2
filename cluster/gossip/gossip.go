// Package gossip implements a memberlist transport on top of sessions. memberlist sends packets, which may get lost as in
// UDP, and sometimes opens a stream on which two nodes exchange their member lists.
package gossip

import (
	"context"
	"crypto/sha256"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"caucus/cluster/identity"
)

// Topic is the session topic for memberlist's packets.
const Topic = "g"

// Sessions is the subset of session.Manager that the transport uses.
type Sessions interface {
	Tell(peer identity.ID, topic string, packet []byte) // copies the packet, and does not wait
	Open(ctx context.Context, peer identity.ID) (net.Conn, error)
	IsCongested(peer identity.ID) bool
}

// Transport implements memberlist.NodeAwareTransport, with node ids as member names. It never opens a session. Packets to a
// node without one are dropped, so memberlist takes that node for dead.
type Transport struct {
	self     identity.ID
	sessions Sessions
	packets  chan *memberlist.Packet
	streams  chan net.Conn
	done     chan struct{}
	end      sync.Once
}

// New returns the transport of the node self.
func New(self identity.ID, sessions Sessions) *Transport {
	return &Transport{
		self:     self,
		sessions: sessions,
		packets:  make(chan *memberlist.Packet),
		streams:  make(chan net.Conn),
		done:     make(chan struct{}),
	}
}

// Address returns a node's address in the form that memberlist's Join expects: name/host:port.
func Address(id identity.ID) string {
	return string(id) + "/" + net.JoinHostPort(placeholder(id).String(), "1")
}

// placeholder returns a fake IP address for a node. memberlist requires one, but it is never dialled.
func placeholder(id identity.ID) net.IP {
	sum := sha256.Sum256([]byte(id))
	return append(net.IP{0xfd}, sum[:15]...)
}

func (t *Transport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return placeholder(t.self), 1, nil
}

func (t *Transport) PacketCh() <-chan *memberlist.Packet { return t.packets }
func (t *Transport) StreamCh() <-chan net.Conn           { return t.streams }

func (t *Transport) Shutdown() error {
	t.end.Do(func() { close(t.done) })
	return nil
}

var errNoName = errors.New("gossip: an address without a node id")

func (t *Transport) WriteTo([]byte, string) (time.Time, error)           { return time.Time{}, errNoName }
func (t *Transport) DialTimeout(string, time.Duration) (net.Conn, error) { return nil, errNoName }

// WriteToAddress sends a packet, or drops it if there is no session. It never returns an error: memberlist would take that
// for a fault of this node, and would not mark the receiver as dead.
//
// It also drops packets on a congested route, as a router would with UDP. Queued, the probes would all fail, and the
// suspicions and refutations that follow would keep the link congested for good.
func (t *Transport) WriteToAddress(packet []byte, to memberlist.Address) (time.Time, error) {
	if peer := identity.ID(to.Name); !t.sessions.IsCongested(peer) {
		t.sessions.Tell(peer, Topic, packet)
	}
	return time.Now(), nil
}

func (t *Transport) DialAddressTimeout(to memberlist.Address, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	stream, err := t.sessions.Open(ctx, identity.ID(to.Name))
	if err != nil {
		return nil, err
	}
	return &checkedStream{Conn: stream}, nil
}

// TakePacket gives memberlist a packet that another node sent.
func (t *Transport) TakePacket(from identity.ID, packet []byte) {
	if !isAllowed(packet) {
		return
	}
	address := &net.UDPAddr{IP: placeholder(from), Port: 1}
	select {
	case t.packets <- &memberlist.Packet{Buf: packet, From: address, Timestamp: time.Now()}:
	case <-t.done:
	}
}

// TakeStream gives memberlist a stream that another node opened.
func (t *Transport) TakeStream(stream net.Conn) {
	select {
	case t.streams <- &checkedStream{Conn: stream}:
	case <-t.done:
		stream.Close()
	}
}
