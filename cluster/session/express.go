package session

import (
	"bufio"
	"encoding/binary"
	"errors"
	"net"
	"sync/atomic"
	"time"
)

// Most of a small vote's time goes to waking threads, as it passes from one goroutine of yamux to the next. So on a
// direct session, a lone question on a quick topic, and its answer, travel between yamux's frames:
//
//	yamux frame    0, type, flags (2 bytes), stream (4), length (4), and so many bytes if the type is data
//	express frame  1, how many bytes the sender has read on this connection (varint), a message as in request.go
//
// The peer then reads, answers and writes on one goroutine. That gives /consensus 15% more requests on one connection.
const (
	expressFrame = 1

	yamuxHeaderSize = 12
	yamuxData       = 0

	maxExpress = minDeflated - 1 // bytes in the body of an express message
	maxUnread  = 2 << 10         // so many bytes fit into any socket's buffer
)

// An expressConn is the connection under yamux. It takes the express frames out, and adds its own. It relies on yamux
// to pass each frame to Write in one piece.
type expressConn struct {
	net.Conn
	rpc atomic.Pointer[rpcStream] // gets the express messages; nil until the session has been admitted

	in        *bufio.Reader
	frameLeft int64 // unread bytes of the current yamux frame
	received  atomic.Uint64

	writing   chan struct{} // a lock. With a mutex, a simulated clock would stop while a writer waits
	sent      uint64        // guarded by writing
	confirmed atomic.Uint64 // how many of those the peer has read, by its last express frame
}

func newExpressConn(conn net.Conn) *expressConn {
	c := &expressConn{Conn: conn, writing: make(chan struct{}, 1)}
	c.in = bufio.NewReader(countingReader{conn, &c.received})
	return c
}

// Read returns the bytes of yamux's frames. It handles the express frames that come before them.
func (c *expressConn) Read(p []byte) (int, error) {
	for c.frameLeft == 0 {
		if err := c.nextFrame(); err != nil {
			return 0, err
		}
	}
	n, err := c.in.Read(p[:min(int64(len(p)), c.frameLeft)])
	c.frameLeft -= int64(n)
	return n, err
}

// nextFrame handles an express frame, or sets frameLeft for one of yamux.
func (c *expressConn) nextFrame() error {
	first, err := c.in.Peek(1)
	if err != nil {
		return err
	}
	if first[0] == expressFrame {
		return c.readExpress()
	}
	header, err := c.in.Peek(yamuxHeaderSize) // yamux checks it
	if err != nil {
		return err
	}
	c.frameLeft = yamuxHeaderSize
	if header[1] == yamuxData {
		c.frameLeft += int64(binary.BigEndian.Uint32(header[8:]))
	}
	return nil
}

func (c *expressConn) readExpress() error {
	rpc := c.rpc.Load()
	if rpc == nil {
		return errors.New("an express frame came before the session began")
	}
	_, _ = c.in.Discard(1) // cannot fail after Peek
	confirmed, err := binary.ReadUvarint(c.in)
	if err != nil {
		return err
	}
	c.confirmed.Store(confirmed)
	return rpc.read(c.in)
}

// SetWriteDeadline does nothing. yamux renews a deadline only for its own frames, so an express frame could miss it. A
// WebSocket ignores it as well, and Manager.Check ends a session that is stuck.
func (c *expressConn) SetWriteDeadline(time.Time) error { return nil }

// Write sends a whole frame.
func (c *expressConn) Write(frame []byte) (int, error) {
	c.writing <- struct{}{}
	defer func() { <-c.writing }()
	return c.writeLocked(frame)
}

func (c *expressConn) writeLocked(frame []byte) (int, error) {
	c.sent += uint64(len(frame))
	return c.Conn.Write(frame)
}

// frame returns the express frame for a message.
func (c *expressConn) frame(message []byte) []byte {
	frame := append(make([]byte, 0, 1+binary.MaxVarintLen64+len(message)), expressFrame)
	return append(binary.AppendUvarint(frame, c.received.Load()), message...)
}

// tryWrite sends a message in an express frame, unless that could block: if both sides' readers waited for the other
// to read, they would deadlock. It reports whether the message is dealt with. After an error, the session ends.
func (c *expressConn) tryWrite(message []byte) bool {
	select {
	case c.writing <- struct{}{}:
		defer func() { <-c.writing }()
	default:
		return false
	}
	if c.sent-c.confirmed.Load() > maxUnread {
		return false
	}
	if _, err := c.writeLocked(c.frame(message)); err != nil {
		c.Close()
	}
	return true
}

// fitsExpress reports whether a question may travel in an express frame, if it is the only one.
func (t *rpcStream) fitsExpress(topic string, body []byte) bool {
	isReady := t.express != nil && t.isHeard.Load()
	return isReady && t.manager.quick[topic] != nil && len(topic)+len(body) < maxExpress
}

// sendAnswer queues an answer. If the question came in an express frame, it tries to write another at once.
func (t *rpcStream) sendAnswer(id uint64, body []byte, isExpress bool) error {
	if isExpress && len(body) <= maxExpress {
		message := appendHeader(make([]byte, 0, maxExpress), answer, id, len(body))
		if t.express.tryWrite(append(message, body...)) {
			return nil
		}
	}
	return t.send(answer, id, "", body)
}

type countingReader struct {
	conn  net.Conn
	count *atomic.Uint64
}

func (r countingReader) Read(p []byte) (int, error) {
	n, err := r.conn.Read(p)
	r.count.Add(uint64(n))
	return n, err
}
