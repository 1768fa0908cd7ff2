package server

import (
	"io"

	"github.com/gin-gonic/gin"
)

// MaxUpload is the maximum size of one upload in bytes. The readers of tables and images have their own limits.
const MaxUpload = 2 << 30

// DiscardBody reads and drops the rest of the request body. If the node replies with an error before it has read the whole
// upload, Firefox and Safari show a broken connection instead of that error.
func DiscardBody(c *gin.Context) { _, _ = io.Copy(io.Discard, c.Request.Body) }
