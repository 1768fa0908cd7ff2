package upstream

import (
	"context"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"caucus/cluster/machine"
)

// A Client sends HTTP requests to one model server.
type Client struct{ http *http.Client }

// NewClient returns a client that does not follow redirects, which could send rows to a host that the user did not choose.
func NewClient(m *machine.Machine) Client {
	m = m.OrThis()
	dialer := &net.Dialer{Timeout: 10 * time.Second}
	transport := m.Transport(dialer)
	transport.MaxIdleConnsPerHost = maxConcurrent
	transport.DialContext = func(ctx context.Context, _, address string) (net.Conn, error) {
		// For localhost, try IPv4 first. On a Mac, AirPlay listens on [::1]:5000 and a Flask app on 127.0.0.1:5000.
		if port, ok := strings.CutPrefix(address, "localhost:"); ok {
			if c, err := m.Dial(ctx, dialer, "127.0.0.1:"+port); err == nil {
				return c, nil
			}
		}
		return m.Dial(ctx, dialer, address)
	}
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return Client{&http.Client{Transport: transport, CheckRedirect: stay}}
}

// An endpoint is a model server's URL together with the client that calls it.
type endpoint struct {
	*url.URL
	Client
}
