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
	maxHave = 1 << 20 // size limit in bytes for the have argument of Fetch
	// chunkSize keeps a download from delaying votes on the same connection. The receiver acknowledges each chunk with one
	// byte, and at most two chunks are in flight. So a vote waits behind 64 KB at most: half a second at 1 Mbit/s.
	chunkSize = 32 << 10
)

// A FetchHandler answers a Fetch. If it returns an error, the requester learns that the data is incomplete.
type FetchHandler = func(from identity.ID, have []byte, w io.Writer) error

// HandleFetch registers the handler for Fetch requests on a topic. Call it before the first session.
func (m *Manager) HandleFetch(topic string, h FetchHandler) { m.fetches[topic] = h }

// Fetch downloads something large from a peer's FetchHandler, on a separate stream so as not to delay votes. The have
// argument tells the handler which parts it may skip. The caller must close the reader.
func (m *Manager) Fetch(ctx context.Context, peer identity.ID, topic string, have []byte) (io.ReadCloser, error) {
	if len(have) > maxHave {
		return nil, fmt.Errorf("the list of parts to skip has %d bytes, and the limit is %d", len(have), maxHave)
	}
	if err := m.Connect(ctx, peer); err != nil {
		return nil, err
	}
	stream, err := m.open(ctx, peer, forFetch)
	if err != nil {
		return nil, err
	}
	request := append([]byte(topic+"\n"), have...)
	f := &fetchReader{stream, 0, context.AfterFunc(ctx, func() { reset(stream) })}
	if _, err := stream.Write(append(binary.AppendUvarint(nil, uint64(len(request))), request...)); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// fetchReader reads the reply to a Fetch, and acknowledges each chunk. Its stream is aborted when the context of Fetch ends.
type fetchReader struct {
	net.Conn
	unconfirmed  int
	stopWatching func() bool
}

func (f *fetchReader) Read(p []byte) (int, error) {
	n, err := f.Conn.Read(p)
	for f.unconfirmed += n; f.unconfirmed >= chunkSize; f.unconfirmed -= chunkSize {
		f.Conn.Write([]byte{0}) // acknowledge a chunk; if this fails, the next read fails too
	}
	return n, err
}

func (f *fetchReader) Close() error {
	f.stopWatching()
	return reset(f.Conn)
}

// reset aborts a stream in both directions. After a plain Close, the sender could stay blocked by flow control.
func reset(stream net.Conn) error { return stream.(*yamux.Stream).Reset() }

// fetchWriter writes the reply to a Fetch. It blocks while two chunks are unacknowledged.
type fetchWriter struct {
	net.Conn
	unconfirmed int
}

func (p *fetchWriter) Write(b []byte) (n int, err error) {
	for n < len(b) && err == nil {
		if p.unconfirmed >= 2*chunkSize {
			_, err = io.ReadFull(p.Conn, make([]byte, 1))
			p.unconfirmed -= chunkSize
			continue
		}
		var sent int
		sent, err = p.Conn.Write(b[n:min(len(b), n+2*chunkSize-p.unconfirmed)])
		n, p.unconfirmed = n+sent, p.unconfirmed+sent
	}
	return n, err
}

// serveFetch answers a peer's Fetch request.
func (m *Manager) serveFetch(s *session, stream net.Conn) {
	in := bufio.NewReader(stream)
	length, err := binary.ReadUvarint(in)
	if err != nil || length > maxHave+100 {
		reset(stream)
		return
	}
	request := make([]byte, length)
	_, err = io.ReadFull(in, request)
	topic, have, _ := bytes.Cut(request, []byte("\n"))
	reply := &fetchWriter{Conn: pacedStream{stream, s}}
	if handle := m.fetches[string(topic)]; err != nil || handle == nil || handle(s.peer, have, reply) != nil {
		reset(stream) // tells the peer that the data is incomplete
	}
	stream.Close()
}
