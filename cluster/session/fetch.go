package session

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"

	"github.com/libp2p/go-yamux/v5"

	"caucus/cluster/identity"
)

const (
	maxHave = 1 << 20 // bytes that say what a node has already
	// At most two pieces are on the way, so that a vote behind them waits for 64 KB: half a second on
	// a line of 1 Mbit/s. The receiver confirms each piece with one byte.
	piece = 32 << 10
)

// A FetchHandler answers a Fetch. An error tells the other side that this is not all.
type FetchHandler = func(from identity.ID, have []byte, w io.Writer) error

// HandleFetch says what writes the large answers about a topic. Call it before there is a session.
func (m *Manager) HandleFetch(topic string, h FetchHandler) { m.fetches[topic] = h }

// Fetch asks a node for something large, which a FetchHandler writes there. It travels on a stream of
// its own, so questions and answers need not wait for it. The caller closes what it returns.
func (m *Manager) Fetch(ctx context.Context, peer identity.ID, topic string, have []byte) (io.ReadCloser, error) {
	if len(have) > maxHave {
		return nil, fmt.Errorf("%d bytes say what this node has already, and %d are the most", len(have), maxHave)
	}
	if err := m.Connect(ctx, peer); err != nil {
		return nil, err
	}
	if m.Program(peer) == unnamed {
		answer, err := m.Ask(ctx, peer, topic, nil)
		return io.NopCloser(bytes.NewReader(answer)), err
	}
	stream, err := m.open(ctx, peer, forFetch)
	if err != nil {
		return nil, err
	}
	request := append([]byte(topic+"\n"), have...)
	f := &fetched{stream, 0, context.AfterFunc(ctx, func() { reset(stream) })}
	if _, err := stream.Write(append(binary.AppendUvarint(nil, uint64(len(request))), request...)); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// fetched is a stream that ends with the context of Fetch.
type fetched struct {
	net.Conn
	unconfirmed int
	forget      func() bool
}

func (f *fetched) Read(p []byte) (int, error) {
	n, err := f.Conn.Read(p)
	for f.unconfirmed += n; f.unconfirmed >= piece; f.unconfirmed -= piece {
		f.Conn.Write([]byte{0}) // if this fails, so does reading
	}
	return n, err
}

func (f *fetched) Close() error {
	f.forget()
	return reset(f.Conn)
}

// reset ends a stream for both sides at once: one that was only closed lets the other side wait until
// it may send more.
func reset(stream net.Conn) error { return stream.(*yamux.Stream).Reset() }

// patient waits while two pieces are on the way.
type patient struct {
	net.Conn
	unconfirmed int
}

func (p *patient) Write(b []byte) (n int, err error) {
	for n < len(b) && err == nil {
		if p.unconfirmed >= 2*piece {
			_, err = io.ReadFull(p.Conn, make([]byte, 1))
			p.unconfirmed -= piece
			continue
		}
		var sent int
		sent, err = p.Conn.Write(b[n:min(len(b), n+2*piece-p.unconfirmed)])
		n, p.unconfirmed = n+sent, p.unconfirmed+sent
	}
	return n, err
}

// send answers a Fetch of the other side.
func (m *Manager) send(peer identity.ID, stream net.Conn) {
	in := bufio.NewReader(stream)
	length, err := binary.ReadUvarint(in)
	if err != nil || length > maxHave+100 {
		reset(stream)
		return
	}
	request := make([]byte, length)
	_, err = io.ReadFull(in, request)
	topic, have, _ := bytes.Cut(request, []byte("\n"))
	if handle := m.fetches[string(topic)]; err != nil || handle == nil || handle(peer, have, &patient{Conn: stream}) != nil {
		reset(stream) // so that the other side knows that this is not all
	}
	stream.Close()
}
