package server

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/server/web"
)

// A Feed produces server-sent events by calling send, until ctx ends. send skips an event whose body equals that of the
// previous event with the same name, and reports whether it sent the event.
type Feed func(ctx context.Context, send func(name string, body any) bool)

// Polled returns, for each request, a feed that looks at a value a few times a second. That must be cheap.
func Polled(name string, value func(*gin.Context) any) func(*gin.Context) Feed {
	return func(c *gin.Context) Feed {
		return func(ctx context.Context, send func(string, any) bool) {
			Repeat(ctx, Often, func() { send(name, value(c)) })
		}
	}
}

// Often is the pause of a feed whose changes a user waits for.
const Often = 250 * time.Millisecond

// Repeat calls look now, and then after each pause until ctx ends.
func Repeat(ctx context.Context, pause time.Duration, look func()) {
	for tick := time.Tick(pause); ctx.Err() == nil; {
		look()
		select {
		case <-ctx.Done():
		case <-tick:
		}
	}
}

// MaxGuestStreams limits the open streams of clients without the password. Each needs a compressor of about 1 MB.
const MaxGuestStreams = 64

// isFeedKey marks the gin.Context of a request that ServeFeeds has answered.
const isFeedKey = "feed"

// ServeFeeds sends the events of all feeds as one stream, until the first feed returns, or the client goes or stops reading.
// That also ends the request's context. The first feed runs on the caller's goroutine.
func (s *Server) ServeFeeds(c *gin.Context, feeds ...Feed) {
	c.Set(isFeedKey, true)
	ctx, cancel := context.WithCancel(c.Request.Context())
	c.Request = c.Request.WithContext(ctx)
	events := make(chan string)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() {
		defer cancel()
		s.writeEvents(c, events)
	})
	for _, feed := range feeds[1:] {
		running.Go(func() { feed(ctx, sendChanges(ctx, events)) })
	}
	feeds[0](ctx, sendChanges(ctx, events))
}

// sendChanges returns the send function for one Feed.
func sendChanges(ctx context.Context, events chan<- string) func(string, any) bool {
	last := map[string]string{}
	return func(name string, body any) bool {
		event, err := formatEvent(name, body)
		if err != nil || event == last[name] {
			return false
		}
		last[name] = event
		select {
		case events <- event:
			return true
		case <-ctx.Done():
			return false
		}
	}
}

// formatEvent returns a server-sent event with body as its JSON data.
func formatEvent(name string, body any) (string, error) {
	line, err := api.EncodeJSON(body)
	return fmt.Sprintf("event:%s\ndata:%s\n", name, line), err
}

// writeEvents writes the events to the client. For a remote client, all events share one gzip stream, so an event that
// resembles an earlier one compresses to a few bytes.
func (s *Server) writeEvents(c *gin.Context, events <-chan string) {
	setStreamHeaders(c)
	out, flush := io.Writer(c.Writer), func() error { return nil }
	if web.AcceptsGzip(c.Request) && !s.IsLocal(c.Request) {
		c.Header("Content-Encoding", "gzip")
		z := gzip.NewWriter(c.Writer)
		defer z.Close()
		out, flush = z, z.Flush
	}
	defer ClearReplyTimeout(c)
	isOwner := s.HasPassword(c.Request)
	const comment = ": still here\n\n"
	for event := comment; isOwner == s.HasPassword(c.Request); { // rotating the password ends the streams that used it
		_ = http.NewResponseController(c.Writer).SetWriteDeadline(time.Now().Add(replyTimeout)) // fails only for in-memory connections
		if _, err := io.WriteString(out, event); err != nil || flush() != nil {
			return
		}
		c.Writer.Flush()
		select {
		case <-c.Request.Context().Done():
			return
		case event = <-events:
		case <-time.After(api.KeepAlive):
			event = comment
		}
	}
}

func setStreamHeaders(c *gin.Context) {
	c.Header("Content-Type", "text/event-stream")
	c.Header("X-Content-Type-Options", "nosniff")
	c.Header("Cache-Control", "no-store, no-transform")
	c.Header("X-Accel-Buffering", "no") // turn off nginx's buffering
}
