package simulation

import (
	"bytes"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"syscall"
	"time"
)

// A conn is one end of a TCP connection. Unlike net.Pipe, it has a buffer without a limit, so a write never waits.
// The lock of the world guards its fields.
type conn struct {
	host    *Host
	process *Process // the process that opened or accepted the connection
	local   netip.AddrPort
	peer    *conn
	line    *line // the network path from the peer to this end

	incoming []segment
	wake     chan struct{} // signals a blocked Read to check again
	err      error         // returned by Read and Write once this end is closed or has timed out

	readDeadline, writeDeadline time.Time
}

// segmentSize is the size of the pieces in which a Write arrives on a throttled line.
const segmentSize = 1448

// A segment is the data of one Write, or a piece of it. nil data means that the other end has closed.
type segment struct {
	data    []byte
	arrives time.Time
}

func (c *conn) Read(p []byte) (int, error) {
	for {
		c.host.world.mu.Lock()
		n, err := c.take(p)
		next := c.nextEvent()
		c.host.world.mu.Unlock()
		if n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
		if next.IsZero() {
			<-c.wake
			continue
		}
		select {
		case <-c.wake:
		case <-time.After(time.Until(next)):
		}
	}
}

// take is a non-blocking Read: it returns 0, nil if nothing has arrived.
func (c *conn) take(p []byte) (n int, err error) {
	switch {
	case c.err != nil:
		return 0, c.err
	case isOver(c.readDeadline):
		return 0, os.ErrDeadlineExceeded
	case len(c.incoming) == 0 || c.line.cut != nil || time.Now().Before(c.incoming[0].arrives):
		return 0, nil
	case c.incoming[0].data == nil:
		return 0, io.EOF
	}
	first := &c.incoming[0]
	n = copy(p, first.data)
	if first.data = first.data[n:]; len(first.data) == 0 {
		first.data, c.incoming = nil, c.incoming[1:]
	}
	if c.host != c.peer.host {
		c.host.traffic.Received += int64(n)
	}
	return n, nil
}

// nextEvent returns when a blocked Read must wake: at the next arrival of data or at its deadline. It is zero if there is
// neither.
func (c *conn) nextEvent() time.Time {
	if len(c.incoming) == 0 || c.line.cut != nil {
		return c.readDeadline
	}
	if arrives := c.incoming[0].arrives; c.readDeadline.IsZero() || arrives.Before(c.readDeadline) {
		return arrives
	}
	return c.readDeadline
}

func isOver(deadline time.Time) bool { return !deadline.IsZero() && !time.Now().Before(deadline) }

func (c *conn) Write(p []byte) (int, error) {
	c.host.world.mu.Lock()
	defer c.host.world.mu.Unlock()
	switch {
	case c.err != nil:
		return 0, c.err
	case isOver(c.writeDeadline):
		return 0, os.ErrDeadlineExceeded
	case len(p) == 0:
		return 0, nil
	}
	if c.host != c.peer.host {
		c.host.traffic.Sent += int64(len(p))
		c.process.capture(c, p)
	}
	size := len(p)
	if c.peer.line.queue != nil {
		size = segmentSize
	}
	for data := range slices.Chunk(bytes.Clone(p), size) {
		c.send(data)
	}
	return len(p), nil
}

func (c *conn) send(data []byte) {
	if to := c.peer; to.err == nil {
		to.incoming = append(to.incoming, segment{data, to.line.arrival(len(data))})
		to.wakeReader()
	}
}

func (c *conn) wakeReader() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func (c *conn) Close() error {
	c.host.world.mu.Lock()
	defer c.host.world.mu.Unlock()
	c.close()
	return nil
}

func (c *conn) close() {
	if c.err == nil {
		c.send(nil)
		c.end(net.ErrClosed)
	}
}

func (c *conn) timeOut() { c.end(&net.OpError{Op: "read", Net: "tcp", Err: syscall.ETIMEDOUT}) }

func (c *conn) end(err error) {
	c.err, c.incoming = err, nil
	delete(c.host.conns, c)
	c.wakeReader()
}

func (c *conn) LocalAddr() net.Addr  { return net.TCPAddrFromAddrPort(c.local) }
func (c *conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.peer.local) }

func (c *conn) SetDeadline(t time.Time) error {
	c.SetWriteDeadline(t)
	return c.SetReadDeadline(t)
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.host.world.mu.Lock()
	defer c.host.world.mu.Unlock()
	c.readDeadline = t
	c.wakeReader()
	return nil
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.host.world.mu.Lock()
	defer c.host.world.mu.Unlock()
	c.writeDeadline = t
	return nil
}
