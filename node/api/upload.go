package api

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
)

// TestContentType marks an upload that its client has read already. The body is a TestTable as one line of JSON, and
// then the text of its field CSV, which so needs no escaping and no parsing.
const TestContentType = "application/vnd.caucus.test"

// MaxTest is the size in bytes of the largest such upload, and of any labelled file from another machine. A node holds
// it in memory. python/caucus/_upload.py has the same limit.
const MaxTest = 512 << 20

// TestTooLarge returns the refusal of labelled rows that exceed a limit in bytes.
func TestTooLarge(limit int) error {
	const text = "the labelled rows exceed the limit of %d MB: use a random sample"
	return NewProblem(http.StatusRequestEntityTooLarge, fmt.Sprintf(text, limit>>20))
}

// A testBody is the body of a request of TestContentType.
type testBody []byte

// upload is call for labelled rows. It has no timeout, because a large table takes long.
func upload[T any](ctx context.Context, c *Client, path string, t TestTable) (reply T, err error) {
	rows := t.CSV
	t.CSV = ""
	header, err := json.Marshal(t)
	if err != nil {
		return reply, err
	}
	header = append(header, '\n')
	if len(header)+len(rows) > MaxTest {
		return reply, TestTooLarge(MaxTest)
	}
	noTimeout := *c
	noTimeout.http.Timeout = 0
	return call[T](ctx, &noTimeout, http.MethodPost, path, testBody(append(header, rows...)))
}
