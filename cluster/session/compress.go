package session

import (
	"bytes"
	"compress/flate"
	"io"
	"net"
	"sync"
)

// deflated is a bit in a message's kind byte that marks its body as compressed. It is sent only with protocolDeflate. The
// header still has the uncompressed length, so the memory limits apply before anything is decompressed. Each message is
// compressed on its own, so its size reveals nothing about the content of other messages.
const deflated = 0x80

// minDeflated is the smallest body, in bytes, that is compressed. Liveness probes and votes on single rows are smaller.
const minDeflated = 512

// isSameMachine reports whether both ends of conn are on this machine, where compression would only cost time.
func isSameMachine(conn net.Conn) bool {
	own, _, _ := net.SplitHostPort(conn.LocalAddr().String())
	peer, _, _ := net.SplitHostPort(conn.RemoteAddr().String())
	return peer == own || net.ParseIP(peer).IsLoopback()
}

// compressors are reused, since each takes about 1 MB.
var compressors = sync.Pool{New: func() any {
	z, _ := flate.NewWriter(nil, flate.DefaultCompression) // cannot fail: the level is valid
	return z
}}

func deflate(topic string, body []byte) []byte {
	var packed bytes.Buffer
	z := compressors.Get().(*flate.Writer)
	defer compressors.Put(z)
	z.Reset(&packed)
	io.WriteString(z, topic) // writing to a buffer cannot fail
	z.Write(body)
	z.Close()
	return packed.Bytes()
}

// inflate calls read with the decompressed body of one message. It returns an error if read leaves any of the body unread.
func inflate(in flate.Reader, read func(io.Reader) error) error {
	z := flate.NewReader(in)
	if err := read(z); err != nil {
		return err
	}
	if n, err := z.Read(make([]byte, 1)); n > 0 || err != io.EOF {
		return io.ErrUnexpectedEOF
	}
	return nil
}
