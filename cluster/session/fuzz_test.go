package session

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/semaphore"

	"caucus/cluster/identity"
)

// Whatever a member sends inside TLS, every goroutine ends with the stream, and all reserved memory is released. The target
// builds and compresses the first frame itself, so that mutations get past deflate. Arbitrary bytes follow.
func FuzzFrames(f *testing.F) {
	for _, kind := range []byte{question, cancel, answer, failure} {
		f.Add(kind, uint64(1), uint64(7), []byte("echo\nhi"), []byte("\x01\x02\x05wait\n\x02\x02\x00"))
		f.Add(kind|deflated, uint64(1), uint64(7), []byte("echo\nhi"), []byte("\x01\x00\x01?"))
		f.Add(kind|deflated, uint64(1), uint64(100), []byte("too short"), []byte{})
		f.Add(kind, uint64(1), uint64(maxBody+1), []byte{}, []byte{})
	}
	handlers := map[string]Handler{
		"echo": func(_ context.Context, _ identity.ID, body []byte) ([]byte, error) { return body, nil },
		"wait": func(ctx context.Context, _ identity.ID, _ []byte) ([]byte, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		},
	}
	f.Fuzz(func(t *testing.T, kind byte, id, length uint64, body, rest []byte) {
		if kind&deflated != 0 {
			body = deflate("", body)
		}
		head := binary.AppendUvarint(binary.AppendUvarint([]byte{kind}, id), length)
		synctest.Test(t, func(t *testing.T) {
			here, there := net.Pipe()
			s := &session{compresses: true, answering: semaphore.NewWeighted(maxMemory), unsent: semaphore.NewWeighted(maxMemory)}
			stream := (&Manager{ctx: t.Context(), questions: handlers}).newRPCStream(s, here)
			go stream.run()
			go io.Copy(io.Discard, there)
			go stream.ask(context.Background(), "pending", nil) // has id 1, so that an answer is read
			synctest.Wait()
			there.Write(append(append(head, body...), rest...))
			synctest.Wait()
			there.Close()
			synctest.Wait()
			if !s.answering.TryAcquire(maxMemory) || !s.unsent.TryAcquire(maxMemory) {
				t.Error("memory is still reserved after the stream has ended")
			}
		})
	})
}
