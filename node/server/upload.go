package server

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
)

// MaxUpload is the maximum size of one upload in bytes. The readers of tables and images have their own limits.
const MaxUpload = 2 << 30

// DiscardBody reads and drops the rest of the request body. If the node replies with an error before it has read the whole
// upload, Firefox and Safari show a broken connection instead of that error.
func DiscardBody(c *gin.Context) { _, _ = io.Copy(io.Discard, c.Request.Body) }

// DecodeTest reads a body of api.TestContentType.
func DecodeTest(c *gin.Context) (table api.TestTable, err error) {
	var body strings.Builder
	body.Grow(int(min(max(0, c.Request.ContentLength), api.MaxTest)))
	_, err = io.Copy(&body, http.MaxBytesReader(c.Writer, c.Request.Body, api.MaxTest))
	if _, isTooLarge := errors.AsType[*http.MaxBytesError](err); isTooLarge {
		return table, api.TestTooLarge(api.MaxTest)
	} else if err != nil {
		return table, err
	}
	line, rows, _ := strings.Cut(body.String(), "\n")
	header := []byte(line)
	if err := checkJSONSize(header); err != nil {
		return table, err
	}
	err = api.ParseJSON(header, &table)
	table.CSV = rows
	return table, err
}

// idleLimited is a request body that fails if its client pauses for uploadIdleTimeout, or is not done at the time end.
type idleLimited struct {
	io.ReadCloser
	connection *http.ResponseController
	end        time.Time
	err        error
}

func (r *idleLimited) Read(p []byte) (n int, err error) {
	if r.err != nil { // a new deadline would extend the wait, or cancel a request that is complete
		return 0, r.err
	}
	timeout := min(uploadIdleTimeout, time.Until(r.end))
	_ = r.connection.SetReadDeadline(time.Now().Add(timeout)) // fails only for in-memory connections
	n, r.err = r.ReadCloser.Read(p)
	return n, r.err
}
