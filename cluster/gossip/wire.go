package gossip

// Only this file depends on memberlist's private wire format. It needs the format for Introduce, and to reject
// messages that could exhaust memory. TestPrivatePackets fails if the format changes.

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/memberlist"

	"caucus/cluster/identity"
)

// Types of memberlist's messages: their first byte.
const (
	aliveType    = 4
	lastSimple   = 5 // types 0 to 5 each concern a single node
	pushPull     = 6 // a full member list; only sent on streams
	compound     = 7 // several messages in one
	userMessage  = 8 // from the replicated log
	nackResponse = 11
	withChecksum = 12
)

func withoutChecksum(packet []byte) []byte {
	if len(packet) > 5 && packet[0] == withChecksum {
		return packet[5:]
	}
	return packet
}

func encode(kind byte, message any) []byte {
	packet := bytes.NewBuffer([]byte{kind})
	codec.NewEncoder(packet, &codec.MsgpackHandle{}).Encode(message)
	return packet.Bytes()
}

// Introduce tells the node to that this node is online, by sending it memberlist's "alive" message. A receiver that knows
// this node ignores it. Without Introduce, each pair would have to exchange full member lists: 4,950 times in a team of 100.
func (t *Transport) Introduce(to identity.ID, metadata []byte) {
	t.sessions.Tell(to, Topic, encode(aliveType, alive{
		Incarnation: 1, Node: string(t.self), Addr: placeholder(t.self), Port: 1,
		Meta: metadata, Vsn: memberlist.DefaultLANConfig().BuildVsnArray(),
	}))
}

// alive is memberlist's message that a node is online.
type alive struct {
	Incarnation uint32
	Node        string
	Addr        []byte
	Port        uint16
	Meta        []byte
	Vsn         []byte
}

const (
	MaxPacket    = 4 << 10 // bytes; larger packets are dropped
	maxStream    = 1 << 20
	maxNodes     = 1000
	maxUserState = 1 << 10 // bytes of the replicated log in a push/pull
)

// isAllowed reports whether a packet has a type and size that Caucus nodes send. It rejects compressed messages (type 9),
// since a few of them can exhaust memory.
func isAllowed(packet []byte) bool {
	isOfOtherType := func(m []byte) bool { return m[0] > lastSimple && m[0] != nackResponse && m[0] != userMessage }
	messages := split(packet)
	return len(withoutChecksum(packet)) <= MaxPacket && len(messages) > 0 && !slices.ContainsFunc(messages, isOfOtherType)
}

// split returns the messages in a packet, none of which is empty. It returns nil for a malformed packet.
func split(packet []byte) (messages [][]byte) {
	switch packet = withoutChecksum(packet); {
	case len(packet) == 0:
		return nil
	case len(packet) == 1 || packet[0] != compound:
		return [][]byte{packet}
	}
	// After the type come the number of messages, the length of each (2 bytes), and the messages.
	n := int(packet[1])
	if len(packet) < 2+2*n {
		return nil
	}
	lengths, rest := packet[2:2+2*n], packet[2+2*n:]
	for ; len(lengths) > 0; lengths = lengths[2:] {
		length := int(binary.BigEndian.Uint16(lengths))
		if length == 0 || length > len(rest) {
			return nil
		}
		messages, rest = append(messages, rest[:length]), rest[length:]
	}
	return messages
}

// checkedStream validates the header of a stream, and limits its size. memberlist itself would believe a header that
// announces a million members, and allocate memory for them.
type checkedStream struct {
	net.Conn
	checked io.Reader
}

func (l *checkedStream) Read(p []byte) (int, error) {
	if l.checked == nil {
		var head bytes.Buffer
		if err := checkHead(io.TeeReader(l.Conn, &head)); err != nil {
			return 0, err
		}
		l.checked = io.MultiReader(&head, io.LimitReader(l.Conn, maxStream))
	}
	return l.checked.Read(p)
}

// pushPullHeader begins a push/pull, after its type. The nodes follow, and then the user state.
type pushPullHeader struct {
	Nodes        int
	UserStateLen int
	Join         bool
}

func checkHead(r io.Reader) error {
	var kind [1]byte
	if _, err := io.ReadFull(r, kind[:]); err != nil {
		return err
	}
	var head pushPullHeader
	if kind[0] != pushPull {
		return fmt.Errorf("gossip: a stream with a message of type %d", kind[0])
	}
	if err := codec.NewDecoder(r, &codec.MsgpackHandle{}).Decode(&head); err != nil {
		return err
	}
	if head.Nodes < 0 || head.Nodes > maxNodes || head.UserStateLen < 0 || head.UserStateLen > maxUserState {
		return fmt.Errorf("gossip: a message about %d nodes, with %d bytes of user state", head.Nodes, head.UserStateLen)
	}
	return nil
}
