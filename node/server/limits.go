package server

import (
	"cmp"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"
)

// What one question may have. Its rows and answers take up to 200 times the size of its JSON, by estimate.
const (
	maxBody             = 64 << 20
	maxTableReply       = 1 << 30 // for a table
	maxPublicBody       = 1 << 20
	maxPublicTableReply = 16 << 20
	maxPublicRows       = 20_000
	smallBody           = 512             // bytes; smaller questions are always let in
	maxLargeRequests    = 2               // of strangers, at a time
	slotTimeout         = 5 * time.Second // the next ones wait so long
	bodyTimeout         = 10 * time.Second
	replyTimeout        = 3 * time.Minute // with the time to ask all members
)

// limit bounds what people without the password can send, all together, and how many pictures arrive at a time.
func (s *Server) limit(c *gin.Context) {
	size, maxBytes, timeout := c.Request.ContentLength, int64(maxBody), replyTimeout
	var slots chan struct{} // nil: it needs none
	wait := slotTimeout
	if !s.HasPassword(c.Request) {
		maxBytes, timeout = maxPublicBody, bodyTimeout
		mayBePicture := (size > 0 || isQuestion(c)) && s.Team.Now().Form.IsPictures() // forty bytes can be millions of pixels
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
			sendProblem(c, problem(http.StatusServiceUnavailable, "too many large questions from outside at the moment: try again in a second"))
			return
		}
	}
	if size == 0 {
		c.Next() // while the place is held
		return
	}
	// Not every connection knows deadlines. Where there are none, nobody is slow either.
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

// NewHTTP returns a server with limits for those who send slowly. There is none for writing: /events and
// sessions stay open.
func NewHTTP(h http.Handler) *http.Server {
	return &http.Server{Handler: h, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10}
}
