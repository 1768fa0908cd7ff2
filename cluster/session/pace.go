package session

import (
	"context"
	"net"
	"sync"
	"time"
)

// A tunnel puts all sessions of a node into one queue. If one of them filled it on a slow link, the others would seem dead,
// and the tunnel's server would miss its keep-alives. So bulk data is sent in pieces, each after the last has arrived.
const (
	minPiece  = 4 << 10 // bytes: half a second at 64 kbit/s
	maxGrowth = 8       // from one piece to the next
	pieceTime = 500 * time.Millisecond
	paceAge   = 10 * time.Second // after which the link may have changed
)

// A pace is the size of a piece that takes pieceTime, in addition to the latency.
type pace struct {
	mu       sync.Mutex
	piece    int
	measured time.Time
}

func (p *pace) get() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.measured) > paceAge {
		return minPiece
	}
	return p.piece
}

// update takes how long a piece of some size has taken, without the latency.
func (p *pace) update(size int, took time.Duration) {
	growth := float64(pieceTime) / float64(max(took, pieceTime/maxGrowth))
	p.mu.Lock()
	defer p.mu.Unlock()
	p.piece = max(minPiece, int(float64(size)*growth))
	p.measured = time.Now()
}

// A pacedStream is a stream of a session, which writes large data in pieces.
type pacedStream struct {
	net.Conn
	session *session
}

func (p pacedStream) Write(data []byte) (written int, err error) {
	s := p.session
	for len(data)-written > minPiece {
		size := s.pace.get()
		if len(data)-written <= size {
			break
		}
		start := time.Now()
		n, err := p.Conn.Write(data[written:][:size])
		written += n
		if err != nil {
			return written, err
		}
		s.flush()
		s.pace.update(size, time.Since(start)-s.RTT())
	}
	n, err := p.Conn.Write(data[written:])
	return written + n, err
}

// flush waits until the peer has received all that was written, or the session ends. A ping would overtake that data.
func (s *session) flush() {
	stream, err := s.OpenStream(context.Background())
	if err != nil {
		return
	}
	defer stream.Close()
	stream.Write([]byte{forFlush}) // if this fails, the read fails too
	stream.Read(make([]byte, 1))
}
