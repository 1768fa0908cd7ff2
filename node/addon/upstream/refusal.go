package upstream

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// A refusal is a reply that is no answer: the server works, but not for this question.
type refusal struct {
	status  int
	reason  string
	telling telling
	busy    bool          // it may answer later
	hasForm bool          // the reply is a web page that people fill in
	wait    time.Duration // until the server wants to be asked again; 0 if it does not say
	missing fields        // the fields that FastAPI expected
	inURL   bool          // in the URL, not in the body
}

// telling says how much a refusal helps to find out what is wrong.
type telling int

const (
	notHere    telling = iota // there is nothing at this path
	wordless                  // only a status
	unclear                   // an answer that cannot be read
	inWords                   // the server says what is wrong
	needsCodes                // it takes numbers for our words
	wrongName                 // it answered, but not with our labels
)

func (r *refusal) Error() string { return r.reason }

// asRefusal returns the refusal that err is, or nil.
func asRefusal(err error) *refusal {
	var r *refusal
	errors.As(err, &r)
	return r
}

// Refused reports whether a server has replied, but with no answer. The status is 0 if it meant to give one.
func Refused(err error) (status int, refused bool) {
	if no := asRefusal(err); no != nil {
		return no.status, true
	}
	return 0, false
}

func refuse(format string, values ...any) error {
	return &refusal{reason: fmt.Sprintf(format, values...), telling: unclear}
}

// refused reads a reply with an error status.
func refused(resp *http.Response, text []byte) *refusal {
	no := &refusal{status: resp.StatusCode, telling: wordless}
	words := complaint(text)
	var fastAPI struct {
		Detail []struct {
			Loc       []any // such as "body", "petal_length"
			Msg, Type string
		}
	}
	_ = json.Unmarshal(text, &fastAPI) // most servers are another one
	for _, d := range fastAPI.Detail {
		if len(d.Loc) == 2 && strings.HasSuffix(d.Type, "missing") {
			no.missing, no.inURL = append(no.missing, field{Name: fmt.Sprint(d.Loc[1]), Required: true}), d.Loc[0] == "query"
		}
		if words == "" && len(d.Loc) > 0 {
			words = fmt.Sprintf("%.200q", fmt.Sprint(d.Loc[len(d.Loc)-1], ": ", d.Msg))
		}
	}
	switch no.status {
	case http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented:
		no.telling = notHere
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		no.wait = retryAfter(resp.Header)
		noCredit := strings.Contains(string(text), "insufficient_quota") // OpenAI's code; waiting does not help
		no.busy = no.wait > 0 || no.status == http.StatusTooManyRequests && !noCredit
	}
	if words != "" && no.telling == wordless {
		no.telling = inWords
	}
	no.reason = fmt.Sprintf("%s refuses the question: %s", resp.Request.URL.Host, cmp.Or(words, resp.Status))
	if words == "" && no.status == http.StatusInternalServerError {
		no.reason += ". Its own terminal shows the error"
	}
	return no
}

// retryAfter returns how long the server wants us to wait. OpenAI also says it in milliseconds.
func retryAfter(h http.Header) time.Duration {
	ms, _ := strconv.ParseFloat(h.Get("Retry-After-Ms"), 64)
	seconds, _ := strconv.ParseFloat(h.Get("Retry-After"), 64)
	if date, err := http.ParseTime(h.Get("Retry-After")); err == nil {
		now, err := http.ParseTime(h.Get("Date")) // its clock may differ from ours
		if err != nil {
			now = time.Now()
		}
		seconds = date.Sub(now).Seconds()
	}
	return max(0, time.Duration(cmp.Or(ms, 1000*seconds)*float64(time.Millisecond)))
}

// complaint finds the server's own words in an error: {"error":".."}, {"error":{"message":".."}}
// {"detail":".."}, or a line of text.
func complaint(reply []byte) string {
	var v map[string]any
	if json.Unmarshal(reply, &v) != nil && !isPage(reply) {
		if line := strings.Trim(string(reply), "\" \r\n"); line != http.StatusText(http.StatusInternalServerError) {
			v = map[string]any{"error": line}
		}
	}
	if inner, ok := v["error"].(map[string]any); ok {
		v = inner
	}
	for _, key := range []string{"error", "message", "detail"} {
		if s, ok := v[key].(string); ok && s != "" {
			return fmt.Sprintf("%.200q", s)
		}
	}
	return ""
}

// patiently asks a busy server again: when it wants, or after 1, 2 and 4 s. ctx has a deadline.
func patiently(ctx context.Context, ask func() error) error {
	end, _ := ctx.Deadline()
	for again := 0; ; again++ {
		err := ask()
		no := asRefusal(err)
		if no == nil || !no.busy || again == 4 || again == 3 && no.wait == 0 {
			return err
		}
		wait := cmp.Or(no.wait, time.Second<<again)
		if wait >= time.Until(end) {
			return err
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return err
		}
	}
}
