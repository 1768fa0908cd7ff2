package server

import (
	"cmp"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"
)

// Limits of a request. The "public" ones are for clients without the password. In memory, a request takes up to about 200
// times its JSON size.
const (
	maxBody             = 64 << 20
	maxTableReply       = 1 << 30
	maxPublicBody       = 1 << 20
	maxPublicTableReply = 16 << 20
	maxPublicRows       = 20_000
	smallBody           = 512             // bytes; a request up to this size needs no slot, unless it may be an image
	maxLargeRequests    = 2               // large requests served at once, for each of Server.publicSlots and pictureSlots
	slotTimeout         = 5 * time.Second // how long a large request without the password waits for its turn
	bodyTimeout         = 10 * time.Second
	replyTimeout        = 3 * time.Minute // includes the time to ask all members
)

// limit is the middleware that bounds the size and duration of a request, and the number of concurrent large ones.
func (s *Server) limit(c *gin.Context) {
	size, maxBytes, timeout := c.Request.ContentLength, int64(maxBody), replyTimeout
	var slots chan struct{} // the semaphore to acquire; nil for none
	wait := slotTimeout
	if !s.HasPassword(c.Request) {
		maxBytes, timeout = maxPublicBody, bodyTimeout
		mayBePicture := (size > 0 || isQuestion(c)) && s.Team.Now().Schema.IsPictures() // a 40-byte image can have millions of pixels
		if size < 0 || size+int64(len(c.Request.URL.RawQuery)) > smallBody || mayBePicture {
			slots = s.publicSlots
		}
	} else if maxUpload := s.maxUpload(c); maxUpload > 0 && s.IsLocal(c.Request) {
		maxBytes, timeout = maxUpload, time.Hour
	}
	if size != 0 && s.isPictureForm(c) {
		maxBytes, timeout, wait, slots = maxPictureBody, pictureTimeout, replyTimeout, cmp.Or(slots, s.pictureSlots)
	}
	if slots != nil {
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
		case <-time.After(wait):
			sendProblem(c, problem(http.StatusServiceUnavailable, "too many large requests without the password: try again in a second"))
			return
		}
	}
	if size == 0 {
		c.Next() // run the handler before the semaphore is released
		return
	}
	// Ignore the errors: setting a deadline fails only for in-memory connections.
	connection := http.NewResponseController(c.Writer)
	_ = connection.SetReadDeadline(time.Now().Add(timeout))
	_ = connection.SetWriteDeadline(time.Now().Add(replyTimeout))
	defer connection.SetWriteDeadline(time.Time{})
	c.Request.Body = http.MaxBytesReader(c.Writer, c.Request.Body, maxBytes)
	c.Next()
}

// maxUpload returns the limit that the request's route has set with [Route.Upload], or 0.
func (s *Server) maxUpload(c *gin.Context) int64 {
	for _, r := range s.routes {
		if r.matches(c) {
			return r.maxUpload
		}
	}
	return 0
}

// ClearReplyTimeout lets a handler take as long as it needs.
func ClearReplyTimeout(c *gin.Context) {
	_ = http.NewResponseController(c.Writer).SetWriteDeadline(time.Time{})
}

// NewHTTP returns a server with timeouts for slow clients. It has no write timeout, because /events and /gossip stay open.
func NewHTTP(h http.Handler) *http.Server {
	return &http.Server{Handler: h, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10}
}
