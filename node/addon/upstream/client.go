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

// A Client asks one model server.
type Client struct{ http *http.Client }

// NewClient returns a client that follows no redirects: they would send the rows to a host that nobody typed.
func NewClient(m *machine.Machine) Client {
	m = m.OrThis()
	dialer := &net.Dialer{Timeout: 10 * time.Second}
	transport := m.Transport(dialer)
	transport.MaxIdleConnsPerHost = atOnce
	transport.DialContext = func(ctx context.Context, _, address string) (net.Conn, error) {
		// localhost is 127.0.0.1 if a program listens there. On a Mac, AirPlay has [::1]:5000, and a Flask app has
		// 127.0.0.1:5000.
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

// A site is the URL of a model server, with the client that leads there.
type site struct {
	*url.URL
	Client
}
