package session

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/semaphore"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/must"
)

// A peer is a Manager that echoes the topic "vote", inline unless the question is "slow".
type peer struct {
	*Manager
	slowStarted, endSlow chan struct{}
}

func newPeer(t *testing.T, token identity.Token) *peer {
	folder, err := state.OpenFolder(t.TempDir(), "node")
	if err != nil || folder.SetToken(token, 0) != nil {
		t.Fatal(err)
	}
	p := &peer{slowStarted: make(chan struct{}), endSlow: make(chan struct{})}
	p.Manager = New(Config{
		Folder: folder, Met: func(identity.ID, string, string, identity.Token) {}, Lost: func(identity.ID) {},
		Dial: func(ctx context.Context, url string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", url)
		},
	})
	p.Handle("vote", func(_ context.Context, _ identity.ID, body []byte) ([]byte, error) {
		if string(body) == "slow" {
			close(p.slowStarted)
			<-p.endSlow
		}
		return body, nil
	})
	p.AnswerInline("vote", func(body []byte) bool { return string(body) != "slow" })
	t.Cleanup(func() {
		p.Close()
		folder.Close()
	})
	return p
}

// connectedPeers uses real TCP, since a simulated connection never blocks a writer.
func connectedPeers(t *testing.T) (ana, bo *peer) {
	token := identity.NewToken()
	ana, bo = newPeer(t, token), newPeer(t, token)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must.NoError(t, err)
	defer l.Close()
	var accepting sync.WaitGroup
	accepting.Go(func() {
		if conn, err := l.Accept(); err == nil {
			bo.Accept(conn)
		}
	})
	if _, _, err := ana.Join(t.Context(), l.Addr().String(), Credential{Token: token}); err != nil {
		t.Fatal(err)
	}
	accepting.Wait()
	return ana, bo
}

func (p *peer) echo(t *testing.T, to *peer, body []byte) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if got, err := p.Ask(ctx, to.self, "vote", body); err != nil || !bytes.Equal(got, body) {
		t.Errorf("a question of %d bytes gets %d bytes, %v", len(body), len(got), err)
	}
}

func TestALoneVoteTravelsInExpressFrames(t *testing.T) {
	ana, bo := connectedPeers(t)
	hasGotFrame := func(p, from *peer) bool { return p.session(from.self).rpc.express.confirmed.Load() > 0 }
	// A message goes through yamux if it is the first, or if the writer of the one before has yet to release the connection.
	for start := time.Now(); !hasGotFrame(ana, bo) || !hasGotFrame(bo, ana); {
		if time.Since(start) > time.Minute {
			t.Fatal("one side has got no express frame")
		}
		ana.echo(t, bo, []byte("row"))
	}
}

func TestExpressFramesAndLargeMessagesShareAConnection(t *testing.T) {
	ana, bo := connectedPeers(t)
	large := bytes.Repeat([]byte{expressFrame, 0, 7}, 1<<20)
	var all sync.WaitGroup
	for _, pair := range [][2]*peer{{ana, bo}, {bo, ana}} {
		all.Go(func() {
			for range 5 {
				pair[0].echo(t, pair[1], large)
			}
		})
		all.Go(func() {
			for size := range 2 * maxExpress {
				pair[0].echo(t, pair[1], large[:size])
			}
		})
	}
	all.Wait()
}

func TestASlowAnswerDelaysNoOther(t *testing.T) {
	ana, bo := connectedPeers(t)
	ana.echo(t, bo, []byte("row"))
	var slow sync.WaitGroup
	slow.Go(func() { ana.echo(t, bo, []byte("slow")) })
	<-bo.slowStarted
	ana.echo(t, bo, []byte("row"))
	bo.echo(t, ana, []byte("row"))
	close(bo.endSlow)
	slow.Wait()
}

// discarding takes all writes, like a socket whose buffer still has room.
type discarding struct{ net.Conn }

func (discarding) Write(p []byte) (int, error) { return len(p), nil }

func TestTryWriteDeclinesWhereItCouldBlock(t *testing.T) {
	t.Run("the peer has not read enough", func(t *testing.T) {
		c := newExpressConn(discarding{})
		c.Write(make([]byte, maxUnread+1))
		if c.tryWrite([]byte("vote")) {
			t.Error("it writes behind unread data")
		}
		c.confirmed.Store(1)
		if !c.tryWrite([]byte("vote")) {
			t.Error("it declines although the peer has caught up")
		}
	})
	t.Run("another write is blocked", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			here, there := net.Pipe()
			defer there.Close()
			c := newExpressConn(here)
			go c.Write([]byte("frame"))
			synctest.Wait()
			if c.tryWrite([]byte("vote")) {
				t.Error("it has written")
			}
		})
	})
}

// Whatever follows an express frame, yamux gets its own frames unchanged, and all reserved memory is released.
func FuzzExpressFrames(f *testing.F) {
	f.Add([]byte("payload"), []byte("\x01\x00\x01\x02\x05vote\n"))
	f.Add([]byte{expressFrame}, []byte("\x01\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"))
	f.Add([]byte{}, []byte("\x00\x00\x00\x00\x00\x00\x00\x01\xff\xff\xff\xff"))
	handlers := map[string]Handler{"vote": func(context.Context, identity.ID, []byte) ([]byte, error) { return nil, nil }}
	f.Fuzz(func(t *testing.T, payload, rest []byte) {
		frame := append(binary.BigEndian.AppendUint32(make([]byte, 8), uint32(len(payload))), payload...)
		synctest.Test(t, func(t *testing.T) {
			here, there := net.Pipe()
			first, _ := net.Pipe()
			s := &session{answering: semaphore.NewWeighted(maxMemory), unsent: semaphore.NewWeighted(maxMemory)}
			stream := (&Manager{ctx: t.Context(), questions: handlers}).newRPCStream(s, first)
			stream.express = newExpressConn(here)
			go stream.run()
			synctest.Wait()
			go io.Copy(io.Discard, there)
			go func() {
				there.Write(bytes.Join([][]byte{[]byte("\x01\x00\x01\x01\x05vote\n"), frame, rest}, nil))
				there.Close()
			}()
			if got, _ := io.ReadAll(stream.express); !bytes.HasPrefix(got, frame) {
				t.Errorf("yamux gets %q, want %q first", got, frame)
			}
			here.Close()
			first.Close()
			synctest.Wait()
			if !s.answering.TryAcquire(maxMemory) || !s.unsent.TryAcquire(maxMemory) {
				t.Error("memory is still reserved after the stream has ended")
			}
		})
	})
}
