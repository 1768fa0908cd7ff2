package wire

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestARedirectBehindAProxyKeepsHTTPS(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"https://h/p", "http://h/p/", "https://h/p/"},
		{"https://h:8443/p", "http://h/p/", "https://h:8443/p/"},
		{"https://h/p", "http://other/p/", "http://other/p/"},
		{"http://h/p", "http://h/p/", "http://h/p/"},
	} {
		resp := &http.Response{Request: httptest.NewRequest("POST", c.from, nil), Header: http.Header{"Location": {c.to}}}
		if got, err := location(resp); err != nil || got.String() != c.want {
			t.Errorf("%+v: %v, %v", c, got, err)
		}
	}
}
