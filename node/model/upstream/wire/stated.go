package wire

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"caucus/node/model/upstream/curl"
)

const maxRedirects = 5

// CurlFormat is the format of a request that the app's owner gave as a curl command. The app may be behind a login, so its
// errors have only the status of a reply, and never its text.
type CurlFormat struct {
	flask
	template *curl.Template
	features []string

	// An app that redirects to a result page may keep the result in its session, where concurrent requests would
	// overwrite it. So rows take turns, unless the app's latest reply came directly.
	turn            *semaphore.Weighted
	repliesDirectly atomic.Bool
}

// NewCurlFormat returns the format for a template. A row has one value for each of its features.
func NewCurlFormat(t *curl.Template) *CurlFormat {
	return &CurlFormat{template: t, features: t.Features(), turn: semaphore.NewWeighted(1)}
}

// Traits implements Format.
func (*CurlFormat) Traits() Traits { return Traits{Stated: true, TextOnly: true} }

// Ask implements Format.
func (s *CurlFormat) Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error) {
	values := map[string]string{}
	for j, name := range s.features {
		values[name] = TextOf(b.Rows[0][j])
	}
	request, err := s.template.Render(values)
	if err != nil {
		return nil, RefusePublicly("%v", err)
	}
	if trace := traceOf(ctx); trace != nil {
		trace.Request, _ = s.template.Masked().Render(values) // it has the same placeholders
		trace.hideImage(b)
	}
	ctx, cancel := withDeadline(ctx)
	defer cancel()
	if !s.repliesDirectly.Load() {
		if err := s.turn.Acquire(ctx, 1); err != nil {
			return nil, fmt.Errorf("%s is still busy with other rows", base.Host)
		}
		defer s.turn.Release(1)
	}
	var reply Reply
	err = base.limit.retry(ctx, "", func() (err error) {
		reply, err = base.follow(ctx, request)
		return err
	})
	if err != nil {
		return nil, err
	}
	s.repliesDirectly.Store(reply.Redirect == "")
	return []Reply{reply}, nil
}

// follow sends a request, and follows redirects within its origin as a browser would.
func (e Endpoint) follow(ctx context.Context, r curl.Request) (Reply, error) {
	r.Header = r.Header.Clone()
	r.Header.Set(skipNgrokWarning, "1")
	r.Header["Idempotency-Key"] = nil // see request
	redirect := ""
	for range 1 + maxRedirects {
		req, err := http.NewRequestWithContext(ctx, r.Method, r.URL, strings.NewReader(r.Body))
		if err != nil {
			return Reply{}, RefusePublicly("the URL of the request is invalid") // err would quote it
		}
		req.Header = r.Header.Clone()
		req.Host = r.Header.Get("Host")
		resp, body, err := e.do(req)
		if err != nil {
			return Reply{}, err
		}
		if resp.StatusCode < 300 {
			reply := NewReply(body)
			reply.Redirect = redirect
			return reply, nil
		}
		to, err := location(resp)
		if resp.StatusCode >= 400 || err != nil {
			return Reply{}, statusRefusal(resp, body)
		}
		if originOf(to) != originOf(e.URL) {
			return Reply{}, RefusePublicly("%s redirects to another origin, where the request is not sent. Check its URL and login", e.Host)
		}
		r.URL = to.String()
		if resp.StatusCode < http.StatusTemporaryRedirect {
			r.Method = http.MethodGet
			r.Body = ""
			r.Header.Del("Content-Type")
			redirect = to.Path
		}
		updateCookies(r.Header, resp.Header)
	}
	return Reply{}, RefusePublicly("%s redirects more than %d times", e.Host, maxRedirects)
}

// updateCookies puts the cookies that a response sets into the header of the next request. It does not use
// http.Cookie, which drops the values with backslashes that Python's frameworks write.
func updateCookies(request, response http.Header) {
	for _, line := range response.Values("Set-Cookie") {
		cookie, _, _ := strings.Cut(line, ";")
		name, _, _ := strings.Cut(cookie, "=")
		others := slices.DeleteFunc(strings.Split(request.Get("Cookie"), ";"), func(other string) bool {
			return other == "" || strings.HasPrefix(strings.TrimSpace(other), name+"=")
		})
		request.Set("Cookie", strings.TrimSpace(strings.Join(append(others, " "+cookie), ";")))
	}
}

// statusRefusal is parseRefusal without any text from the server.
func statusRefusal(resp *http.Response, body []byte) *Refusal {
	no := parseRefusal(resp, body)
	no.isPublic = true
	no.Kind = StatusOnly // a 404 may be due to a value in the path
	no.Reason = fmt.Sprintf("%s rejects the request: %d %s", resp.Request.URL.Host, no.Status, http.StatusText(no.Status))
	if no.Status == http.StatusUnauthorized || no.Status == http.StatusForbidden {
		no.Denied = true
		no.Reason += ". If its key, cookie or token has expired, copy the request again, and restart its node"
	}
	return no
}
