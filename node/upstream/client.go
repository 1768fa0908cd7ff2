package upstream

import (
	"context"
	"net"
	"net/http"
	"strings"
	"time"

	"caucus/cluster/machine"
)

// NewClient returns the HTTP client for one model server. It follows no redirects: they would send the rows to a host
// that nobody typed.
func NewClient(m *machine.Machine) *http.Client {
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
	return &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

type clientKey struct{}

// Through returns a context whose calls use this client. So the formats need not pass it on.
func Through(ctx context.Context, client *http.Client) context.Context {
	return context.WithValue(ctx, clientKey{}, client)
}
