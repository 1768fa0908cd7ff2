package wire

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// ErrorIn returns the "error" field of an answer as an error, or nil. A third of small servers send errors with status 200.
func ErrorIn(value any) error {
	object, _ := value.(map[string]any)
	for name, problem := range object {
		if strings.EqualFold(name, "error") && IsProblem(problem) {
			return &Refusal{Reason: fmt.Sprintf("the server says: %.200s", ToJSON(problem)), Kind: Explained}
		}
	}
	return nil
}

// A Refusal is the error for a server that is reachable, but whose reply has no usable prediction.
type Refusal struct {
	Status int
	Reason string
	Kind   refusalKind
	Busy   bool          // the server is overloaded or rate-limited, so a retry may succeed
	Denied bool          // the credentials of a stated request were refused, so every row will be
	wait   time.Duration // the server's Retry-After delay, or 0
	Body   []byte        // of a reply with an error status

	isPublic bool   // Reason quotes no reply
	advice   string // the end of Reason, which anybody may read
}

// refusalKind classifies a refusal. Higher values tell the user more about what is wrong.
type refusalKind int

// The kinds of refusal.
const (
	NoRoute      refusalKind = iota // the server has no such route or method
	StatusOnly                      // an error status without a message
	Unreadable                      // a reply that cannot be parsed as a prediction
	Explained                       // an error with a message that explains it
	NeedsCodes                      // the server needs categories encoded as numbers
	WrongLabel                      // a model's output that gives none of the card's labels
	UnreadOutput                    // replies that differ from row to row, but are no votes
)

func (r *Refusal) Error() string { return r.Reason }

// advise appends a sentence to the reason.
func (r *Refusal) advise(sentence string) {
	r.Reason += ". " + sentence
	r.advice = sentence
}

// retries returns how often a busy server is asked again, unless the request is patient.
func (r *Refusal) retries() int {
	if r.wait > 0 {
		return 4
	}
	return 3
}

// IsBusy returns Busy, for packages that do not know this type.
func (r *Refusal) IsBusy() bool { return r.Busy }

// AsRefusal returns the *Refusal in err's chain, or nil.
func AsRefusal(err error) *Refusal {
	r, _ := errors.AsType[*Refusal](err)
	return r
}

// Refused reports whether err is a reply without a usable prediction. status is its HTTP status, or 0 for a 2xx.
func Refused(err error) (status int, refused bool) {
	if no := AsRefusal(err); no != nil {
		return no.Status, true
	}
	return 0, false
}

// Refuse returns a Refusal of the kind Unreadable.
func Refuse(format string, values ...any) error {
	return &Refusal{Reason: fmt.Sprintf(format, values...), Kind: Unreadable}
}

// parseRefusal builds a refusal from a response with an error status and its body, text.
func parseRefusal(resp *http.Response, text []byte) *Refusal {
	no := &Refusal{Status: resp.StatusCode, Kind: StatusOnly, Body: text}
	message := errorMessage(text)
	var fastAPI struct {
		Detail []struct {
			Loc []any // path of the invalid field, such as ["body", "petal_length"]
			Msg string
		}
	}
	_ = json.Unmarshal(text, &fastAPI) // ignore the error: most servers are not FastAPI
	for _, d := range fastAPI.Detail {
		if message == "" && len(d.Loc) > 0 {
			message = fmt.Sprintf("%.200q", fmt.Sprint(d.Loc[len(d.Loc)-1], ": ", d.Msg))
		}
	}
	switch no.Status {
	case http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented:
		no.Kind = NoRoute
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		no.wait = retryAfter(resp.Header)
		noCredit := strings.Contains(string(text), "insufficient_quota") // OpenAI's code; waiting does not help
		no.Busy = no.wait > 0 || no.Status == http.StatusTooManyRequests && !noCredit
	}
	if message != "" && no.Kind == StatusOnly {
		no.Kind = Explained
	}
	no.Reason = fmt.Sprintf("%s rejects the request: %s", resp.Request.URL.Host, cmp.Or(message, resp.Status))
	if message == "" && no.Status == http.StatusInternalServerError {
		no.Reason += ". Its own terminal shows the error"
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

// retryWhileBusy calls ask, and retries a busy server after Retry-After, or 1, 2, 4 s and so on. ctx must have a deadline.
func retryWhileBusy(ctx context.Context, ask func() error) error {
	for attempt := 0; ; attempt++ {
		err := ask()
		no := AsRefusal(err)
		if no == nil || !no.Busy || attempt >= no.retries() {
			return err
		}
		if !sleep(ctx, cmp.Or(no.wait, time.Second<<attempt)) {
			return err
		}
	}
}

// PasteAdvice tells the owner how to state a request that cannot be detected.
const PasteAdvice = `Submit its form in your browser, and pass that request ("Copy as cURL") in place of the URL`

// redirectRefusal explains a redirect. Only one that keeps the path leads to the same route.
func redirectRefusal(resp *http.Response, to url.URL) *Refusal {
	from := resp.Request.URL
	to = url.URL{Scheme: to.Scheme, Host: to.Host, Path: to.Path}
	no := &Refusal{Status: resp.StatusCode, Kind: Explained}
	no.Reason = fmt.Sprintf("%s redirects to %.200s", from.Host, &to)
	isSameRoute := strings.TrimSuffix(to.Path, "/") == strings.TrimSuffix(from.Path, "/")
	isSameURL := to.Path == from.Path && originOf(&to) == originOf(from)
	if isSameRoute && !isSameURL {
		no.Reason += "; if you trust it, use that URL"
	} else {
		no.Reason += ", perhaps a login or result page. " + PasteAdvice
	}
	return no
}

// IsProblem reports whether the value of an error field says that there is an error.
func IsProblem(value any) bool { return value != nil && value != "" && value != false }
