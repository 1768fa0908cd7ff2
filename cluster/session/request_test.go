package session

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/semaphore"
)

// A member that reads nothing, like a laptop that sleeps, holds up nobody and fills no memory.
func TestSendBufferIsBoundedWhenPeerStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, there := net.Pipe()
		s := &session{unsent: semaphore.NewWeighted(maxMemory)}
		talk := (&Manager{ctx: t.Context()}).newRPCStream(s, here)
		go talk.run()
		for i := range 40 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			want := context.DeadlineExceeded
			if i >= 31 {
				want = errBusy
			}
			if _, err := talk.ask(ctx, "vote", make([]byte, 1<<20)); !errors.Is(err, want) {
				t.Errorf("question %d: got %v, want %v", i, err, want)
			}
			cancel()
		}
		there.Close()
		if synctest.Wait(); !s.unsent.TryAcquire(maxMemory) {
			t.Error("the memory is not free when the stream has ended")
		}
	})
}
