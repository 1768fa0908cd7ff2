package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"runtime/debug"
	"strings"

	"github.com/gin-gonic/gin"

	"caucus/internal/advice"
	"caucus/node/api"
)

// reply adapts a Handler to Gin. It encodes the whole body first, so that an error cannot leave half a reply.
func reply(handle Handler, sendError func(*gin.Context, error)) gin.HandlerFunc {
	return func(c *gin.Context) {
		body, err := handle(c)
		if err != nil {
			sendError(c, err)
			return
		}
		if body == nil { // the handler has replied
			return
		}
		text, err := json.Marshal(body)
		if err != nil {
			sendError(c, internalError(err))
			return
		}
		c.Data(http.StatusOK, "application/json; charset=utf-8", text)
	}
}

func sendProblem(c *gin.Context, err error) {
	problem := asProblem(err)
	c.Header("Content-Type", errorType(c))
	if problem.Status == http.StatusServiceUnavailable {
		c.Header("Retry-After", "1")
	}
	c.AbortWithStatusJSON(problem.Status, problem)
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
		return problem(http.StatusRequestEntityTooLarge, fmt.Sprintf("the question is larger than %d MB: send fewer rows at once", tooLarge.Limit>>20))
	}
	return problem(http.StatusBadRequest, err.Error(), advice.In(err)...)
}

func diskProblem(err error) *api.Problem {
	return problem(http.StatusInternalServerError, "this node cannot use its own files: "+err.Error())
}

func internalError(err error) *api.Problem {
	return problem(http.StatusInternalServerError, "this node made a mistake: "+err.Error())
}

var problem = api.NewProblem

// crashed reports a panic. Gin's own report would have the URL's query, and so feature values.
func (s *Server) crashed(c *gin.Context, reason any) {
	s.Team.Log.Error("a request crashed; please report this", "path", c.Request.URL.Path, "reason", reason, "stack", string(debug.Stack()))
	sendProblem(c, problem(http.StatusInternalServerError, "this node made a mistake; its log says more"))
}
