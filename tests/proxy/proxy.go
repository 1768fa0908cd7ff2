// Package proxy has the reverse proxy that stands in for a tunnel or a web server in tests.
package proxy

import (
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
)

// To returns a proxy that forwards requests to a base URL. It panics if that is invalid.
func To(baseURL string, transport http.RoundTripper) *httputil.ReverseProxy {
	target, err := url.Parse(baseURL)
	if err != nil {
		panic(err)
	}
	p := httputil.NewSingleHostReverseProxy(target)
	p.Transport = exactBody{transport}
	return p
}

// exactBody reads no further than a request's Content-Length. http.Transport reads once more after it has sent the
// body, and http.Server closes that body when the reply begins. If the reply comes first, the read fails, and the
// transport drops the connection in the middle of the reply.
type exactBody struct{ next http.RoundTripper }

func (e exactBody) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.ContentLength <= 0 {
		return e.next.RoundTrip(r)
	}
	limited := *r
	limited.Body = io.NopCloser(io.LimitReader(r.Body, r.ContentLength)) // ReverseProxy closes the body
	return e.next.RoundTrip(&limited)
}
