package wire

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
	"time"

	"caucus/cluster/machine"
	"caucus/cluster/reach"
)

// Limits for one server.
const (
	MaxReply      = 1 << 20 // bytes
	MaxConcurrent = 8       // requests at a time for one batch
	MaxCalls      = 32      // predictions at a time; a 50 ms model that answers in turn finishes them within 2 s
)

const skipNgrokWarning = "ngrok-skip-browser-warning" // without this header, ngrok returns an HTML warning page

// A Client sends HTTP requests to one model server.
type Client struct {
	http   *http.Client
	health *health
	limit  *rateLimit
}

// NewClient returns a client that does not follow redirects, which could send rows to a host that the user did not choose.
// server is the URL as the user gave it.
func NewClient(m *machine.Machine, server *url.URL) Client {
	m = m.OrThis()
	dialer := &net.Dialer{Timeout: 10 * time.Second}
	transport := m.Transport(dialer)
	transport.MaxIdleConnsPerHost = MaxCalls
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
	h := &health{transport: transport, machine: m}
	return Client{&http.Client{Transport: h, CheckRedirect: stay}, h, &rateLimit{host: server.Host}}
}

// An Endpoint is a model server's URL together with the client that calls it.
type Endpoint struct {
	*url.URL
	Client
}

// Call sends question to address (see Send) and decodes the JSON response into answer. key is an optional API key.
func (c Client) Call(ctx context.Context, address, key string, question, answer any) error {
	reply, err := c.Send(ctx, address, key, question)
	if err == nil && json.Unmarshal(WithoutNaN(reply), answer) != nil {
		return Refuse("the server's response is not the expected JSON: %.60q", redactKey(reply, key))
	}
	return err
}

// Send POSTs question and returns the response body. A rawBody is sent unchanged, any other value as JSON, and nil makes
// the request a GET. An error that is not a *Refusal means that the server is unreachable.
func (c Client) Send(ctx context.Context, address, key string, question any) (reply []byte, err error) {
	ctx, cancel := withDeadline(ctx)
	defer cancel()
	route, _, _ := strings.Cut(address, "?")
	if question != nil {
		route = "POST " + route
	}
	err = c.limit.retry(ctx, route, func() error {
		req, err := request(ctx, address, key, question)
		if err == nil {
			reply, err = c.sendOnce(req, key)
		}
		return err
	})
	return reply, err
}

// Post sends body once, and returns a response of up to limit bytes. It is for a server of our own: any other status
// than 200 is an error.
func (c Client) Post(ctx context.Context, address, contentType string, body []byte, limit int64) ([]byte, error) {
	req, err := request(ctx, address, "", rawBody{contentType, body})
	if err != nil {
		return nil, err
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, noAnswer(req, err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK || resp.ContentLength < 0 || resp.ContentLength > limit {
		return nil, Refuse("%s replies with %s and %d bytes", req.URL.Host, resp.Status, resp.ContentLength)
	}
	reply := make([]byte, resp.ContentLength)
	if _, err := io.ReadFull(resp.Body, reply); err != nil {
		return nil, noAnswer(req, err)
	}
	return reply, nil
}

func noAnswer(req *http.Request, err error) error {
	return fmt.Errorf("%s does not answer: %s", req.URL.Host, reach.NetworkProblem(err))
}

func request(ctx context.Context, address, key string, question any) (req *http.Request, err error) {
	method, contentType, body := http.MethodPost, "application/json", []byte(nil)
	switch question := question.(type) {
	case nil:
		method = http.MethodGet
	case rawBody:
		contentType, body = question.contentType, question.body
	default:
		if body, err = json.Marshal(question); err != nil {
			return nil, err
		}
	}
	if req, err = http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body)); err != nil {
		return nil, err
	}
	req.Header.Set("Accept", "application/json")
	if question != nil {
		req.Header.Set("Content-Type", contentType)
	}
	req.Header.Set(skipNgrokWarning, "1")
	req.Header["Idempotency-Key"] = nil // lets net/http retry a POST if an idle connection was closed
	if key != "" {
		req.Header.Set("Authorization", "Bearer "+key)
	}
	if key != "" && req.URL.Query().Has("api-version") {
		req.Header.Set("Api-Key", key) // Azure expects the key in this header
	}
	return req, nil
}

// withDeadline gives ctx a deadline if it has none.
func withDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, limited := ctx.Deadline(); limited {
		return ctx, func() {}
	}
	if WaitsOutRateLimit(ctx) {
		return context.WithTimeout(ctx, time.Minute+RateLimitWait)
	}
	return context.WithTimeout(ctx, time.Minute)
}

// do sends one request, and returns the response with its body. It fails if something else replies for the server.
func (c Client) do(req *http.Request) (*http.Response, []byte, error) {
	host := req.URL.Host
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, nil, noAnswer(req, err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, MaxReply+1))
	if err != nil {
		return nil, nil, noAnswer(req, err)
	}
	if trace := traceOf(req.Context()); trace != nil {
		trace.record(req, resp.StatusCode, body)
	}
	switch {
	case resp.StatusCode < 300 && len(body) > MaxReply:
		return nil, nil, RefusePublicly("the response of %s is larger than 1 MiB", host)
	case resp.StatusCode < 400:
	case reach.IsRateLimit(resp.Header, body):
		no := &Refusal{Status: http.StatusTooManyRequests, Kind: Explained, Busy: true, isPublic: true}
		no.Reason = host + " is over the rate limit of its ngrok tunnel"
		no.wait = retryAfter(resp.Header)
		return nil, nil, no
	case reach.TunnelProblem(resp.Header, body) != "":
		return nil, nil, fmt.Errorf("%s does not answer: %s", host, reach.TunnelProblem(resp.Header, body))
	case strings.HasPrefix(resp.Header.Get("Server"), "AirTunes"):
		return nil, nil, fmt.Errorf("%s is AirPlay of this Mac, not a model server; start your app on another port, such as 5001", host)
	}
	return resp, body, nil
}

func (c Client) sendOnce(req *http.Request, key string) ([]byte, error) {
	resp, body, err := c.do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode >= 400 {
		return nil, parseRefusal(resp, redactKey(body, key))
	}
	if to, _ := location(resp); to != nil {
		return nil, redirectRefusal(resp, *to)
	}
	return body, nil
}

// location returns the target of a redirect. An app behind an HTTPS proxy takes its own scheme for http, which is undone.
func location(resp *http.Response) (*url.URL, error) {
	to, err := resp.Location()
	if err != nil {
		return nil, err
	}
	from := resp.Request.URL
	isSameHost := strings.EqualFold(to.Host, from.Host) || strings.EqualFold(to.Host, from.Hostname())
	if from.Scheme == "https" && to.Scheme == "http" && isSameHost {
		to.Scheme = from.Scheme
		to.Host = from.Host
	}
	return to, nil
}

// originOf returns the scheme, host and port of u in a form that can be compared.
func originOf(u *url.URL) string {
	port := cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	return u.Scheme + "://" + net.JoinHostPort(strings.ToLower(u.Hostname()), port)
}

// isHTML reports whether a response body is HTML. Content-Type is no help, because Flask sends all text as text/html.
var isHTML = regexp.MustCompile(`^\x{feff}?\s*<[!a-zA-Z]`).Match

// redactKey hides the API key in a response that will be quoted in an error. Some servers echo a key that they reject.
func redactKey(reply []byte, key string) []byte {
	if key == "" {
		return reply
	}
	return bytes.ReplaceAll(reply, []byte(key), []byte("[key]"))
}

var textOrNaN = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|NaN|-?Infinity`)

// WithoutNaN replaces NaN and Infinity, which Python emits but JSON does not allow, with null.
func WithoutNaN(reply []byte) []byte {
	if json.Valid(reply) {
		return reply
	}
	return textOrNaN.ReplaceAllFunc(reply, func(found []byte) []byte {
		if found[0] == '"' {
			return found
		}
		return []byte("null")
	})
}

// WithPathSuffix returns u with the suffix appended to its path, unless it is already there. The query string is preserved.
func WithPathSuffix(u url.URL, end string) string {
	u.Path = strings.TrimSuffix(strings.TrimSuffix(u.Path, "/"), end) + end
	return u.String()
}

// ParseURL parses a server URL that a user typed. The scheme defaults to http.
func ParseURL(text string) (*url.URL, error) {
	text = strings.TrimSpace(text)
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" {
		if strings.ContainsAny(text, "@?\n") || strings.Count(text, " ") > 1 { // it may have credentials
			return nil, errors.New("this is neither a curl command nor the URL of a model server; write it like http://localhost:5000")
		}
		return nil, fmt.Errorf("%q is not the URL of a model server; write it like http://localhost:5000", text)
	}
	u.Fragment = ""
	if u.Path == "/" {
		u.Path = ""
	}
	return u, nil
}

// RemoteHost returns the host name of u, or "" if it is this machine.
func RemoteHost(u *url.URL) string {
	ip, _ := netip.ParseAddr(u.Hostname())
	if u.Hostname() == "localhost" || ip.IsLoopback() {
		return ""
	}
	return u.Hostname()
}

// fetch sends question (see Send) and returns the reply, whatever its shape.
func (c Client) fetch(ctx context.Context, address string, question any) (Reply, error) {
	body, err := c.Send(ctx, address, "", question)
	return NewReply(body), err
}

// A rawBody is a request body that is already encoded.
type rawBody struct {
	contentType string
	body        []byte
}
