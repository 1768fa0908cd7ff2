package upstream

import (
	"bytes"
	"context"
	"encoding/json"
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

const maxAnswer = 1 << 20 // bytes

// A Client sends HTTP requests to one model server.
type Client struct {
	http    *http.Client
	health  *health
	secrets []*regexp.Regexp // hidden in every reply; see secretsIn
}

// NewClient returns a client that does not follow redirects, which could send rows to a host that the user did not choose.
// server is the URL as the user gave it.
func NewClient(m *machine.Machine, server *url.URL) Client {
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
	h := &health{transport: transport, machine: m}
	return Client{&http.Client{Transport: h, CheckRedirect: stay}, h, secretsIn(server)}
}

// An endpoint is a model server's URL together with the client that calls it.
type endpoint struct {
	*url.URL
	Client
}

// Call sends question to address (see send) and decodes the JSON response into answer. key is an optional API key.
func (c Client) Call(ctx context.Context, address, key string, question, answer any) error {
	reply, err := c.send(ctx, address, key, question)
	if err == nil && json.Unmarshal(withoutNaN(reply), answer) != nil {
		return refuse("the server's response is not the expected JSON: %.60q", redactKey(reply, key))
	}
	return err
}

// send POSTs question and returns the response body. A rawBody is sent unchanged, any other value as JSON, and nil makes
// the request a GET. An error that is not a *refusal means that the server is unreachable.
func (c Client) send(ctx context.Context, address, key string, question any) (reply []byte, err error) {
	if _, limited := ctx.Deadline(); !limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Minute)
		defer cancel()
	}
	err = retryWhileBusy(ctx, func() error {
		req, err := request(ctx, address, key, question)
		if err == nil {
			reply, err = c.sendOnce(req, key)
		}
		return err
	})
	return reply, err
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
	req.Header.Set("ngrok-skip-browser-warning", "1") // without it, ngrok returns an HTML warning page
	req.Header["Idempotency-Key"] = nil               // lets net/http retry a POST if an idle connection was closed
	if key != "" {
		req.Header.Set("Authorization", "Bearer "+key)
	}
	if key != "" && req.URL.Query().Has("api-version") {
		req.Header.Set("Api-Key", key) // Azure expects the key in this header
	}
	return req, nil
}

func (c Client) sendOnce(req *http.Request, key string) ([]byte, error) {
	host := req.URL.Host
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, fmt.Errorf("%s does not answer: %s", host, reach.NetworkProblem(err))
	}
	defer resp.Body.Close()
	reply, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer+1))
	if err != nil {
		return nil, fmt.Errorf("%s does not answer: %s", host, reach.NetworkProblem(err))
	}
	for _, secret := range c.secrets {
		reply = secret.ReplaceAll(reply, []byte("[key]"))
	}
	switch to, _ := resp.Location(); {
	case resp.StatusCode >= 400:
		if problem := reach.TunnelProblem(resp.Header, reply); problem != "" {
			return nil, fmt.Errorf("%s does not answer: %s", host, problem)
		}
		if strings.HasPrefix(resp.Header.Get("Server"), "AirTunes") {
			return nil, fmt.Errorf("%s is AirPlay of this Mac, not a model server; start your app on another port, such as 5001", host)
		}
		return nil, parseRefusal(resp, redactKey(reply, key))
	case to != nil:
		to.RawQuery = ""
		return nil, &refusal{status: resp.StatusCode, reason: fmt.Sprintf("%s redirects to %.200s; if you trust it, use that URL", host, to), kind: explained}
	case len(reply) > maxAnswer:
		return nil, refuse("the response of %s is larger than 1 MiB", host)
	case isHTML(reply):
		return nil, &refusal{
			reason: `it returns a web page. Add a route that returns JSON, such as {"prediction": 1}, or use caucus.share`,
			kind:   unreadable, hasForm: bytes.Contains(bytes.ToLower(reply), []byte("<form")),
		}
	}
	return reply, nil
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

// withoutNaN replaces NaN and Infinity, which Python emits but JSON does not allow, with null.
func withoutNaN(reply []byte) []byte {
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
