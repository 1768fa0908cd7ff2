package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"caucus/cluster/machine"
	"caucus/cluster/reach"
	"caucus/node/api"
)

const (
	localCheckInterval  = 2 * time.Second
	remoteCheckInterval = 30 * time.Minute // 1,440 requests in 30 days, of the 20,000 that free ngrok allows
	minRemoteRetry      = 10 * time.Second
	checkTimeout        = time.Minute     // long, since a single-threaded server may be busy
	stallTimeout        = 5 * time.Minute // a prediction fails if the server replies to nothing for this long
)

// health is an http.RoundTripper that infers from ordinary requests whether a server is up.
type health struct {
	transport *http.Transport
	machine   *machine.Machine
	outages   atomic.Int64 // requests that found no server; a dropped connection may be the fault of one row

	mu     sync.Mutex
	status healthStatus
}

type healthStatus struct {
	observed  time.Time // when a request last showed the server to be up or down
	replied   time.Time // when the server last replied
	downSince time.Time // zero while the server is up
	abandoned bool      // a caller has stopped waiting since the last observation, so the server may hang
}

func (h *health) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := h.transport.RoundTrip(req)
	if err != nil && req.Context().Err() != nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.status.abandoned = true
		return nil, err
	}
	isUp := err == nil && !isGatewayError(resp)
	op, _ := errors.AsType[*net.OpError](err)
	if !isUp && (err == nil || req.Method == http.MethodOptions || op != nil && op.Op == "dial") {
		h.outages.Add(1)
	}
	h.observe(isUp)
	return resp, err
}

// isGatewayError reports whether a proxy or tunnel replies in place of a server that it cannot reach.
func isGatewayError(resp *http.Response) bool {
	const cloudflareTunnelDown = 530
	if reach.IsRateLimit(resp.Header, nil) {
		return false
	}
	switch resp.StatusCode {
	case http.StatusBadGateway, cloudflareTunnelDown:
		return true
	case http.StatusServiceUnavailable:
		return retryAfter(resp.Header) == 0
	}
	return reach.TunnelProblem(resp.Header, nil) != ""
}

func (h *health) observe(isUp bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	if isUp {
		h.status = healthStatus{observed: now, replied: now}
		return
	}
	h.status = healthStatus{observed: now, replied: h.status.replied, downSince: cmp.Or(h.status.downSince, now)}
}

func (h *health) current() healthStatus {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.status
}

// WhileResponsive returns a context for one prediction, which may take many slow requests. It is cancelled if the server hangs.
func (c Client) WhileResponsive(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := context.WithTimeout(ctx, api.MaxWait)
	ctx, fail := context.WithCancelCause(ctx)
	go func() {
		for wait := stallTimeout; wait > 0; wait = stallTimeout - time.Since(c.health.current().replied) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(wait):
			}
		}
		c.health.observe(false)
		fail(fmt.Errorf("no reply for %.0f minutes", stallTimeout.Minutes()))
	}()
	return ctx, stop
}

// IsDown reports whether the server was unreachable at the last request. A server that rejects a request is up.
func (e Endpoint) IsDown() bool { return !e.health.current().downSince.IsZero() }

// Monitor calls onChange whenever the server goes down or comes back, until ctx ends. It sends no rows.
func (e Endpoint) Monitor(ctx context.Context, onChange func(isDown bool)) {
	wasDown := false
	report := func() {
		if e.IsDown() != wasDown {
			wasDown = !wasDown
			onChange(wasDown)
		}
	}
	for {
		report()
		if e.needsCheck() {
			e.Check(ctx)
			report()
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(localCheckInterval):
		}
	}
}

// needsCheck reports whether to spend a request on a health check. A local server that accepts connections gets none.
func (e Endpoint) needsCheck() bool {
	h := e.health
	status := h.current()
	age := time.Since(status.observed)
	switch {
	case status.abandoned && age >= checkTimeout:
		return true
	case e.IsLocal():
		address := net.JoinHostPort(e.Hostname(), cmp.Or(e.Port(), "80"))
		return age >= localCheckInterval && (e.IsDown() || !h.machine.Listens(address, time.Second))
	case e.IsDown():
		return age >= min(max(time.Since(status.downSince)/4, minRemoteRetry), remoteCheckInterval)
	}
	return age >= remoteCheckInterval
}

// IsLocal reports whether the server is reached directly on this machine or its network, where requests cost nothing.
func (e Endpoint) IsLocal() bool {
	if proxy := e.health.transport.Proxy; proxy != nil {
		if via, _ := proxy(&http.Request{URL: e.URL}); via != nil {
			return false
		}
	}
	host := e.Hostname()
	ip, _ := netip.ParseAddr(host) // a name gives the zero address
	isLocalName := !strings.ContainsAny(host, ".:") || strings.HasSuffix(host, ".local")
	return e.Scheme == "http" && (ip.IsLoopback() || ip.IsPrivate() || isLocalName)
}

// Check sends an OPTIONS request, which web frameworks answer without running the model. RoundTrip records the result.
func (e Endpoint) Check(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	req, err := request(limited, e.Scheme+"://"+e.Host+e.EscapedPath(), "", nil)
	if err != nil {
		return
	}
	req.Method = http.MethodOptions
	resp, err := e.http.Do(req)
	if err == nil {
		resp.Body.Close()
	} else if ctx.Err() == nil && time.Since(e.health.current().replied) >= checkTimeout {
		e.health.observe(false)
	}
}

// Outages counts the requests that have found no server.
func (c Client) Outages() int64 { return c.health.outages.Load() }
