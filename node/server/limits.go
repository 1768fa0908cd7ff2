package server

import (
	"context"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"
	"golang.org/x/sync/semaphore"

	"caucus/node/queue"
)

// Limits of a request. The "public" ones are for clients without the password. In memory, a request takes up to about 200
// times its JSON size.
const (
	maxBody             = 64 << 20
	maxTableReply       = 1 << 30
	maxPublicBody       = 1 << 20
	maxPublicTableReply = 16 << 20
	maxPublicRows       = 20_000
	smallBody           = 512             // bytes; a request up to this size is always admitted, unless it may be an image
	slot                = 256 << 10       // the most that a request counts for; an image or an unknown length always does
	maxBytesInProgress  = 2 * slot        // for each of Server.guestBytes and imageBytes
	admissionTimeout    = 5 * time.Second // how long a larger request without the password waits for its turn
	bodyTimeout         = 10 * time.Second
	uploadTimeout       = time.Hour
	uploadIdleTimeout   = 30 * time.Second // for a guest's upload that sends nothing
	replyTimeout        = 3 * time.Minute  // includes the time to ask all members
)

// limit is the middleware that bounds the size and duration of a request, and the bytes of all requests in progress.
func (s *Server) limit(c *gin.Context) {
	size, maxBytes, timeout := c.Request.ContentLength, int64(maxBody), replyTimeout
	budget, wait := s.imageBytes, admissionTimeout
	var cost int64
	isGuest := !s.HasPassword(c.Request)
	if isGuest {
		maxBytes, timeout = maxPublicBody, bodyTimeout
		if v := s.Team.CurrentView(); v.MayBeBusy() || v.TakesPersons() { // else spare the copy of the request
			c.Request = c.Request.WithContext(queue.AsGuest(c.Request.Context()))
		}
		budget = s.guestBytes
		cost = s.guestCost(c)
		defer s.releaseRows(c)
	}
	maxUpload := s.maxUpload(c, isGuest)
	if maxUpload > 0 {
		maxBytes, timeout = maxUpload, uploadTimeout
		cost = 0
	}
	if size != 0 && s.isImageForm(c) {
		maxBytes, timeout, wait = maxImageBody, imageTimeout, replyTimeout
		cost = slot
	}
	if cost > 0 {
		if !acquire(c.Request.Context(), budget, cost, wait) {
			sendProblem(c, tooManyLargeRequests())
			return
		}
		defer budget.Release(cost)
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
	body := c.Request.Body
	c.Request.Body = http.MaxBytesReader(c.Writer, body, maxBytes)
	if isGuest && maxUpload > 0 {
		c.Request.Body = &idleLimited{ReadCloser: c.Request.Body, connection: connection, end: time.Now().Add(timeout)}
	}
	c.Next()
	c.Request.Body = body // only if its own body is unread does net/http wait before it closes, so that a refusal arrives
}

// guestCost returns how many bytes of Server.guestBytes a request takes.
func (s *Server) guestCost(c *gin.Context) int64 {
	size := c.Request.ContentLength
	mayBePicture := (size > 0 || isQuestion(c)) && s.Team.CurrentView().Schema.IsImageModel()
	if size < 0 || size >= slot || mayBePicture { // a 40-byte image can have millions of pixels
		return slot
	}
	size += int64(len(c.Request.URL.RawQuery))
	switch {
	case size <= smallBody:
		return 0
	case c.FullPath() == "/consensus/table": // it is parsed in parts, so reserveRows cannot know its width
		return slot
	}
	return size
}

func tooManyLargeRequests() error {
	return problem(http.StatusServiceUnavailable, "too many large requests without the password: try again in a second")
}

// reservedKey is the key, in a gin.Context, of the bytes that the request has taken from Server.tableBytes.
const reservedKey = "reserved bytes"

// reserveRows waits until the memory for predicting a guest's rows is free, and holds it until the request ends. The size of
// the request does not bound that memory: each row gets all columns and classes, and an explanation makes up rows. A
// request that needs more than maxPublicTableBytes runs alone. Call it at most once for a request.
func (s *Server) reserveRows(c *gin.Context, rows, bytesEach int) error {
	if s.HasPassword(c.Request) {
		return nil
	}
	size := min(int64(rows)*int64(bytesEach), maxPublicTableBytes)
	if !acquire(c.Request.Context(), s.tableBytes, size, admissionTimeout) {
		return tooManyLargeRequests()
	}
	c.Set(reservedKey, size)
	return nil
}

func (s *Server) releaseRows(c *gin.Context) {
	if size := c.GetInt64(reservedKey); size > 0 {
		s.tableBytes.Release(size)
	}
}

// acquire takes cost from budget, and reports whether it got that in time.
func acquire(ctx context.Context, budget *semaphore.Weighted, cost int64, wait time.Duration) bool {
	if budget.TryAcquire(cost) {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	return budget.Acquire(ctx, cost) == nil
}

// maxUpload returns the limit that the request's route has set with [Route.Upload] and the like, or 0.
func (s *Server) maxUpload(c *gin.Context, isGuest bool) int64 {
	if c.Request.ContentLength == 0 {
		return 0
	}
	for _, r := range s.uploadRoutes {
		switch {
		case !r.matches(c):
		case isGuest:
			return r.maxGuest
		case s.IsLocal(c.Request):
			return r.maxUpload
		default:
			return r.maxRemote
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
