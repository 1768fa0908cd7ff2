package wire

import (
	"context"
	"encoding/base64"
	"io"
	"net/http"
	"strings"

	"caucus/ml/images"
	"caucus/node/model/upstream/curl"
)

// A Trace records the first request and the last response for one row. Only the app's owner may see it.
type Trace struct {
	Request  curl.Request // without the secrets of a CurlFormat request
	Status   int
	Reply    Reply
	Requests int // with redirects and retries
}

type traceKey struct{}

// WithTrace returns a context whose requests are recorded in t. They must not be concurrent.
func WithTrace(ctx context.Context, t *Trace) context.Context {
	return context.WithValue(ctx, traceKey{}, t)
}

func traceOf(ctx context.Context) *Trace {
	t, _ := ctx.Value(traceKey{}).(*Trace)
	return t
}

func (t *Trace) record(req *http.Request, status int, reply []byte) {
	t.Requests++
	t.Status = status
	t.Reply = NewReply(reply)
	if t.Request.URL != "" {
		return
	}
	address := *req.URL
	address.User = nil
	t.Request = curl.Request{Method: req.Method, URL: address.String()}
	if body, err := req.GetBody(); err == nil {
		text, _ := io.ReadAll(body) // it is in memory
		t.Request.Body = string(text)
	}
}

// hideImage replaces the image of b, if it has one, by a word. t may be nil.
func (t *Trace) hideImage(b Batch) {
	cell, _ := b.Rows[0][0].(string)
	if t == nil || !strings.HasPrefix(cell, "data:") {
		return
	}
	if file, err := images.Content(cell); err == nil {
		inWords := strings.NewReplacer(string(file), "(image)", base64.StdEncoding.EncodeToString(file), "(image in base64)")
		t.Request.Body = inWords.Replace(t.Request.Body)
	}
}
