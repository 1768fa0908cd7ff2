package session

import (
	"bytes"
	"compress/flate"
	"io"
	"sync"
)

// deflated is a flag in the kind of a message, sent only with protocolDeflate. The length is that of the plain body, so the
// limits on memory apply before anything is unpacked. Messages are compressed one by one, so the size of one tells nothing
// about the content of another.
const deflated = 0x80

// minDeflated is the size from which a body is compressed. It leaves out probes and votes on single rows.
const minDeflated = 512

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

// inflate lets read consume a compressed body, and checks that the body ends there.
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
