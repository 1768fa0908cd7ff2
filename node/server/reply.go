package server

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"runtime/debug"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/internal/advice"
	"caucus/node/api"
)

// adapt turns a Handler into one of Gin. It encodes the whole body first, so that an error cannot leave half a reply.
func adapt(handle Handler, sendError func(*gin.Context, error)) gin.HandlerFunc {
	return func(c *gin.Context) {
		body, err := handle(c)
		if err != nil {
			sendError(c, err)
			return
		}
		if body == nil { // the handler has replied
			return
		}
		if err := sendJSON(c, http.StatusOK, "application/json; charset=utf-8", body); err != nil {
			sendError(c, internalError(err))
		}
	}
}

// sendJSON writes a reply, or nothing if body cannot be encoded.
func sendJSON(c *gin.Context, status int, contentType string, body any) error {
	text, err := api.EncodeJSON(body)
	if err != nil {
		return err
	}
	header := c.Writer.Header()
	header["Content-Type"] = []string{contentType} // replaces the type that a failed handler may have set
	header["Date"] = dateHeader()
	header["Content-Length"] = []string{strconv.Itoa(len(text))}
	header["X-Content-Type-Options"] = noSniff // replies quote their input with < and > unescaped
	if status == http.StatusServiceUnavailable {
		c.Header("Retry-After", "1")
	}
	c.Status(status)
	_, _ = c.Writer.Write(text) // it fails only if the client has gone
	return nil
}

var noSniff = []string{"nosniff"}

type formattedDate struct {
	second int64
	header []string
}

var lastDate atomic.Pointer[formattedDate]

// dateHeader formats the time once a second. net/http would do it for each reply, which is 1% of /predict.
func dateHeader() []string {
	now, date := time.Now(), lastDate.Load()
	if date == nil || date.second != now.Unix() {
		date = &formattedDate{now.Unix(), []string{now.UTC().Format(http.TimeFormat)}}
		lastDate.Store(date)
	}
	return date.header
}

func sendProblem(c *gin.Context, err error) {
	problem := asProblem(err)
	c.Abort()
	if sendJSON(c, problem.Status, errorType(c), problem) != nil { // a vote has a number that JSON lacks
		c.Status(problem.Status)
	}
}

// errorType returns the content type of an error. KServe's client drops the message unless it is exactly application/json.
func errorType(c *gin.Context) string {
	if strings.HasPrefix(c.Request.URL.Path+"/", "/v2/") {
		return "application/json"
	}
	return "application/problem+json"
}

// asProblem gives an error its HTTP status. The default is 400.
func asProblem(err error) *api.Problem {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return p
	}
	if _, ok := errors.AsType[*fs.PathError](err); ok {
		return diskProblem(err)
	}
	if tooLarge, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return problem(http.StatusRequestEntityTooLarge, fmt.Sprintf("the request is larger than %d MB: send fewer rows at once", tooLarge.Limit>>20))
	}
	return problem(http.StatusBadRequest, err.Error(), advice.In(err)...)
}

func diskProblem(err error) *api.Problem {
	return problem(http.StatusInternalServerError, "file error on this node: "+err.Error())
}

func internalError(err error) *api.Problem {
	return problem(http.StatusInternalServerError, "internal error: "+err.Error())
}

var problem = api.NewProblem

// crashed reports a panic. Gin's own report would have the URL's query, and so feature values.
func (s *Server) crashed(c *gin.Context, reason any) {
	s.Team.Log.Error("a request crashed; please report this", "path", c.Request.URL.Path, "reason", reason, "stack", string(debug.Stack()))
	sendProblem(c, problem(http.StatusInternalServerError, "internal error: see the node's log"))
}
