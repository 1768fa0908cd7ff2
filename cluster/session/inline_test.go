package session

import (
	"context"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/semaphore"

	"caucus/cluster/identity"
)

// A handler that claims to be quick, but is not or gets a flood, delays the message behind its questions only briefly.
func TestInlineAnswersLeaveNoBacklog(t *testing.T) {
	for name, c := range map[string]struct {
		questions      int
		took, maxDelay time.Duration
	}{
		"a slow model": {10, time.Second, time.Second},
		"a flood":      {300, maxInlineTime, maxInlineTime},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start, gossiped := time.Now(), make(chan time.Duration, 1)
				m := &Manager{ctx: t.Context(), questions: map[string]Handler{}, quick: map[string]func([]byte) bool{}}
				m.Handle("vote", func(context.Context, identity.ID, []byte) ([]byte, error) {
					time.Sleep(c.took)
					return nil, nil
				})
				m.Handle("gossip", func(context.Context, identity.ID, []byte) ([]byte, error) {
					gossiped <- time.Since(start)
					return nil, nil
				})
				m.AnswerInline("vote", func([]byte) bool { return true })
				here, there := net.Pipe()
				s := &session{answering: semaphore.NewWeighted(maxMemory), unsent: semaphore.NewWeighted(maxMemory)}
				go m.newRPCStream(s, here).run()
				go io.Copy(io.Discard, there)
				var messages []byte
				for i := range c.questions {
					messages = append(appendHeader(messages, question, uint64(1+i), 64), "vote\n"...)
					messages = append(messages, make([]byte, 64-len("vote\n"))...)
				}
				there.Write(append(appendHeader(messages, question, 0, len("gossip")), "gossip"...))
				if delay := <-gossiped; delay > c.maxDelay {
					t.Errorf("gossip waits %v, want at most %v", delay, c.maxDelay)
				}
				there.Close()
				time.Sleep(c.took) // until the workers are done
			})
		})
	}
}
