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

// A refusal is the error for a server that is reachable, but whose reply has no usable prediction.
type refusal struct {
	status    int
	reason    string
	kind      refusalKind
	busy      bool          // the server is overloaded or rate-limited, so a retry may succeed
	hasForm   bool          // the reply is an HTML page with a form
	wait      time.Duration // the server's Retry-After delay, or 0
	missing   fields        // the fields that FastAPI reported as missing
	inURL     bool          // the missing fields belong in the query string, not in the body
	signature fields        // the columns that MLflow reported
}

// refusalKind classifies a refusal. Higher values tell the user more about what is wrong.
type refusalKind int

const (
	noRoute    refusalKind = iota // the server has no such route or method
	statusOnly                    // an error status without a message
	unreadable                    // a reply that cannot be parsed as a prediction
	explained                     // an error with a message that explains it
	needsCodes                    // the server needs categories encoded as numbers
	wrongLabel                    // a model's output that gives none of the card's labels
)

func (r *refusal) Error() string { return r.reason }

// asRefusal returns the *refusal in err's chain, or nil.
func asRefusal(err error) *refusal {
	r, _ := errors.AsType[*refusal](err)
	return r
}

// Refused reports whether err is a reply without a usable prediction. status is its HTTP status, or 0 for a 2xx.
func Refused(err error) (status int, refused bool) {
	if no := asRefusal(err); no != nil {
		return no.status, true
	}
	return 0, false
}

func refuse(format string, values ...any) error {
	return &refusal{reason: fmt.Sprintf(format, values...), kind: unreadable}
}

// parseRefusal builds a refusal from a response with an error status and its body, text.
func parseRefusal(resp *http.Response, text []byte) *refusal {
	no := &refusal{status: resp.StatusCode, kind: statusOnly, signature: signatureIn(text)}
	message := errorMessage(text)
	var fastAPI struct {
		Detail []struct {
			Loc       []any // path of the invalid field, such as ["body", "petal_length"]
			Msg, Type string
		}
	}
	_ = json.Unmarshal(text, &fastAPI) // ignore the error: most servers are not FastAPI
	for _, d := range fastAPI.Detail {
		if len(d.Loc) == 2 && strings.HasSuffix(d.Type, "missing") {
			no.missing, no.inURL = append(no.missing, field{Name: fmt.Sprint(d.Loc[1]), Required: true}), d.Loc[0] == "query"
		}
		if message == "" && len(d.Loc) > 0 {
			message = fmt.Sprintf("%.200q", fmt.Sprint(d.Loc[len(d.Loc)-1], ": ", d.Msg))
		}
	}
	switch no.status {
	case http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented:
		no.kind = noRoute
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		no.wait = retryAfter(resp.Header)
		noCredit := strings.Contains(string(text), "insufficient_quota") // OpenAI's code; waiting does not help
		no.busy = no.wait > 0 || no.status == http.StatusTooManyRequests && !noCredit
	}
	if message != "" && no.kind == statusOnly {
		no.kind = explained
	}
	no.reason = fmt.Sprintf("%s rejects the request: %s", resp.Request.URL.Host, cmp.Or(message, resp.Status))
	if message == "" && no.status == http.StatusInternalServerError {
		no.reason += ". Its own terminal shows the error"
	}
	return no
}

// retryAfter returns how long the server wants us to wait. OpenAI also says it in milliseconds.
func retryAfter(h http.Header) time.Duration {
	ms, _ := strconv.ParseFloat(h.Get("Retry-After-Ms"), 64)
	seconds, _ := strconv.ParseFloat(h.Get("Retry-After"), 64)
	if date, err := http.ParseTime(h.Get("Retry-After")); err == nil {
		now, err := http.ParseTime(h.Get("Date")) // use the server's clock, which may differ from this machine's
		if err != nil {
			now = time.Now()
		}
		seconds = date.Sub(now).Seconds()
	}
	return max(0, time.Duration(cmp.Or(ms, 1000*seconds)*float64(time.Millisecond)))
}

// errorMessage returns the quoted message in an error response: {"error":".."}, {"error":{"message":".."}},
// {"detail":".."}, or plain text. It returns "" if there is none.
func errorMessage(reply []byte) string {
	var v map[string]any
	if json.Unmarshal(reply, &v) != nil && !isHTML(reply) {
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

// retryWhileBusy calls ask, and retries a busy server after Retry-After, or 1, 2 and 4 s. ctx must have a deadline.
func retryWhileBusy(ctx context.Context, ask func() error) error {
	end, _ := ctx.Deadline()
	for attempt := 0; ; attempt++ {
		err := ask()
		no := asRefusal(err)
		if no == nil || !no.busy || attempt == 4 || attempt == 3 && no.wait == 0 {
			return err
		}
		wait := cmp.Or(no.wait, time.Second<<attempt)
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
