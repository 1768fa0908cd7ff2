package upstream

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
	"time"

	"caucus/cluster/reach"
)

const maxAnswer = 1 << 20 // bytes

// Call sends a question as send does, and reads the answer in JSON.
func (c Client) Call(ctx context.Context, address, key string, question, answer any) error {
	reply, err := c.send(ctx, address, key, question)
	if err == nil && json.Unmarshal(withoutNaN(reply), answer) != nil {
		return refuse("the server's answer is not JSON, or not what was asked: %.60q", withoutKey(reply, key))
	}
	return err
}

// send posts a form, or any other question in JSON. Without a question it is a GET. An error that is no refusal means
// that the server is away.
func (c Client) send(ctx context.Context, address, key string, question any) (reply []byte, err error) {
	if _, limited := ctx.Deadline(); !limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Minute)
		defer cancel()
	}
	err = patiently(ctx, func() error {
		req, err := request(ctx, address, key, question)
		if err == nil {
			reply, err = c.sendOnce(req, key)
		}
		return err
	})
	return reply, err
}

func request(ctx context.Context, address, key string, question any) (req *http.Request, err error) {
	method, kind, body := http.MethodPost, "application/json", []byte(nil)
	switch question := question.(type) {
	case nil:
		method = http.MethodGet
	case encoded:
		kind, body = question.kind, question.body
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
		req.Header.Set("Content-Type", kind)
	}
	req.Header.Set("ngrok-skip-browser-warning", "1") // else ngrok answers with a page for people
	req.Header["Idempotency-Key"] = nil               // lets Go ask again if an old connection was closed
	if key != "" {
		req.Header.Set("Authorization", "Bearer "+key)
	}
	if key != "" && req.URL.Query().Has("api-version") {
		req.Header.Set("Api-Key", key) // where Azure wants it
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
	reply = withoutSecretFields(reply, req)
	switch to, _ := resp.Location(); {
	case resp.StatusCode >= 400:
		if problem := reach.TunnelProblem(resp.Header, reply); problem != "" {
			return nil, fmt.Errorf("%s does not answer: %s", host, problem)
		}
		if strings.HasPrefix(resp.Header.Get("Server"), "AirTunes") {
			return nil, fmt.Errorf("%s is AirPlay of this Mac, not a model server; start your app on another port, such as 5001", host)
		}
		return nil, refused(resp, withoutKey(reply, key))
	case to != nil:
		to.RawQuery = ""
		return nil, &refusal{status: resp.StatusCode, reason: fmt.Sprintf("%s sends us to %.200s; if you trust it, use that URL", host, to), telling: inWords}
	case len(reply) > maxAnswer:
		return nil, refuse("the answer of %s is longer than 1 MiB", host)
	case isPage(reply):
		return nil, &refusal{
			reason:  `it answers with a web page. Add a route that returns JSON, such as {"prediction": 1}, or use caucus.share`,
			telling: unclear, hasForm: bytes.Contains(bytes.ToLower(reply), []byte("<form")),
		}
	}
	return reply, nil
}

// isPage reports whether a reply is HTML. Its header does not tell: Flask calls every text so.
var isPage = regexp.MustCompile(`^\x{feff}?\s*<[!a-zA-Z]`).Match

// withoutKey makes a reply fit for an error: some servers repeat a key that they don't like.
func withoutKey(reply []byte, key string) []byte {
	if key == "" {
		return reply
	}
	return bytes.ReplaceAll(reply, []byte(key), []byte("[key]"))
}

var textOrNaN = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|NaN|-?Infinity`)

// withoutNaN writes null for the numbers that Python writes, but JSON does not have.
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

// EndingIn returns a URL whose path has this end, once. What follows the path stays, such as Azure's ?api-version=.
func EndingIn(u url.URL, end string) string {
	u.Path = strings.TrimSuffix(strings.TrimSuffix(u.Path, "/"), end) + end
	return u.String()
}

// ParseURL reads a URL as people type it.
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

// OtherHost returns the host of a URL, or "" if it is this machine.
func OtherHost(u *url.URL) string {
	ip, _ := netip.ParseAddr(u.Hostname())
	if u.Hostname() == "localhost" || ip.IsLoopback() {
		return ""
	}
	return u.Hostname()
}
