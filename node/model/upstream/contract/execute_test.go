package contract

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

// scriptedApp is a wire.Format for rows with one value, which says how the app reacts.
type scriptedApp struct {
	batchSize int

	mu       sync.Mutex
	requests []string
}

// failures has the values that fail their whole request. The app echoes any other as its prediction.
var failures = map[any]error{
	nil:      wire.Refuse("missing"),
	"NA":     wire.Refuse("text"),
	"bad":    wire.Refuse("refused"),
	"busy":   &wire.Refusal{Reason: "busy", Kind: wire.Explained, Busy: true},
	"denied": &wire.Refusal{Reason: "denied", Kind: wire.Explained, Denied: true},
	"moved":  &wire.Refusal{Reason: "moved", Kind: wire.NoRoute},
	"down":   errors.New("down"),
}

func (*scriptedApp) Kind() string     { return "scripted" }
func (a *scriptedApp) BatchSize() int { return a.batchSize }

func (*scriptedApp) Traits() wire.Traits { return wire.Traits{} }

func (a *scriptedApp) Ask(_ context.Context, _ wire.Endpoint, b wire.Batch) (replies []wire.Reply, _ error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	values := slices.Concat(b.Rows...)
	a.requests = append(a.requests, fmt.Sprint(values))
	for _, value := range values {
		if err := failures[value]; err != nil {
			return nil, err
		}
		replies = append(replies, wire.NewReply(wire.ToJSON(map[string]any{"prediction": value})))
	}
	return replies, nil
}

func replyAt(path string) Reply { return Reply{Shapes: []Shape{{Prediction: Path(path)}}} }

func newExecutor(request wire.Format) *Executor {
	server := &url.URL{Scheme: "http", Host: "app.test"}
	e := &Executor{
		Contract: Contract{
			Card:    ml.Card{Labels: []string{"cat", "dog"}, Columns: []ml.Column{{Name: "x"}}},
			Request: request,
			Inputs:  []Input{{Column: ml.Column{Name: "x"}}},
			Reply:   replyAt("$.prediction"),
		},
		Server:    wire.Endpoint{URL: server, Client: wire.NewClient(nil, server)},
		OnSend:    func(int) {},
		OnNoRoute: func() {},
	}
	e.OnNoVote = func(wire.Reply) Reply { return e.Reply }
	return e
}

// execute predicts one row for each word, where _ is a missing value. It returns the classes, with the reasons for
// abstaining in parentheses, or the error.
func execute(ctx context.Context, e *Executor, words string) string {
	var rows []ml.Row
	for word := range strings.FieldsSeq(words) {
		rows = append(rows, ml.Row{ml.Text(strings.Trim(word, "_"))})
	}
	predictions, err := e.Predict(ctx, rows)
	if err != nil {
		return "error: " + err.Error()
	}
	var votes []string
	for _, p := range predictions {
		switch {
		case p.IsBusy:
			votes = append(votes, "(ask again)")
		case p.Abstain != "":
			votes = append(votes, "("+p.Abstain+")")
		default:
			votes = append(votes, e.Card.Labels[p.Label])
		}
	}
	return strings.Join(votes, " ")
}

func TestRequestsAndFailures(t *testing.T) {
	for _, c := range []struct {
		name, rows, want string
		requests         string // sorted; each has two rows at most
	}{
		{"no rows need no request", "", "", ""},
		{"rows go in batches", "cat dog dog", "cat dog dog", "[cat dog] [dog]"},
		{"incomplete rows go last, and keep their position", "_ cat dog", "(missing) cat dog", "[<nil>] [cat dog]"},
		{"a refused batch is bisected", "cat bad", "cat (refused)", "[bad] [cat bad] [cat]"},
		{"refusing every row is no error", "bad", "(refused)", "[bad]"},
		{"a refused NA is sent again as a missing value", "NA", "(missing)", "[<nil>] [NA]"},
		{"a busy app is not bisected", "cat busy", "(ask again) (ask again)", "[cat busy]"},
		{"a lost route is not bisected", "cat moved", "(moved) (moved)", "[cat moved]"},
		{"denied access is an error", "cat denied", "error: denied", "[cat denied]"},
		{"an unreachable app is an error", "cat down", "error: down", "[cat down]"},
		{"an outage keeps the other batches", "cat dog down", "cat dog (down)", "[cat dog] [down]"},
		{"an outage while bisecting keeps the other half", "bad down", "(refused) (down)", "[bad down] [bad] [down]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			app := &scriptedApp{batchSize: 2}
			e := newExecutor(app)
			var sent atomic.Int64
			var hasLostRoute bool
			e.OnSend = func(rows int) { sent.Add(int64(rows)) }
			e.OnNoRoute = func() { hasLostRoute = true }
			if got := execute(t.Context(), e, c.rows); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			slices.Sort(app.requests)
			if got := strings.Join(app.requests, " "); got != c.requests {
				t.Errorf("the app gets %s, want %s", got, c.requests)
			}
			if want := len(strings.Fields(c.requests)); int(sent.Load()) != want {
				t.Errorf("%d rows count as sent, want %d", sent.Load(), want)
			}
			if hasLostRoute != strings.Contains(c.rows, "moved") {
				t.Errorf("OnNoRoute is called: %t", hasLostRoute)
			}
		})
	}
}

func TestTheContractDecidesWhatIsAVote(t *testing.T) {
	for _, c := range []struct {
		name     string
		change   func(*Executor)
		want     string // a part of the result for the row dog
		requests int
	}{
		{"an open problem sends nothing", func(e *Executor) { e.Reply.Problem = "state it" }, "(state it)", 0},
		{"a row of another width is not sent", func(e *Executor) { e.Inputs = nil }, "has 0 features, not 1)", 0},
		{"a text is not sent as a number", func(e *Executor) { e.Inputs[0].Type.Type = ml.TypeFloat }, "(x ", 0},
		{"an unknown class is no vote", func(e *Executor) { e.Card.Labels = []string{"cat", "hen"} }, "(the server returned dog", 1},
		{"no other field is guessed", func(e *Executor) { e.Reply = replyAt("$.class") }, "returned no prediction", 1},
		{
			"an error field overrides the prediction",
			func(e *Executor) { e.Reply.Shapes[0].Errors = []Selector{Path("$.prediction")} },
			"(the server says", 1,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			app := &scriptedApp{batchSize: 1}
			e := newExecutor(app)
			c.change(e)
			if got := execute(t.Context(), e, "dog"); !strings.Contains(got, c.want) || len(app.requests) != c.requests {
				t.Errorf("got %q after %v, want %q after %d requests", got, app.requests, c.want, c.requests)
			}
		})
	}
}

func TestOnNoVoteMaySupplyANewShape(t *testing.T) {
	e := newExecutor(&scriptedApp{batchSize: 1})
	e.Reply = replyAt("$.class")
	e.OnNoVote = func(wire.Reply) Reply { return replyAt("$.prediction") }
	if got := execute(t.Context(), e, "dog"); got != "dog" {
		t.Errorf("got %q, want dog", got)
	}
}

func TestBisectingHasABudget(t *testing.T) {
	app := &scriptedApp{batchSize: 1000}
	got := execute(t.Context(), newExecutor(app), strings.Repeat("bad ", 1000))
	if refused := strings.Count(got, "(refused)"); refused != 1000 || len(app.requests) != 1+bisectBudget {
		t.Errorf("%d rows are refused after %d requests", refused, len(app.requests))
	}
}

func TestWithoutQuoteHidesTheReply(t *testing.T) {
	for _, c := range []struct{ name, body, redirect, want string }{
		{"an unknown class", `{"prediction": "secret"}`, "", "not with a valid prediction"},
		{"another field", `{"token": "secret"}`, "", "no prediction was found"},
		{"a login page", "<p>secret</p>", "/login?secret", "its login may have expired"},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newExecutor(nil)
			reply := wire.NewReply([]byte(c.body))
			reply.Redirect = c.redirect
			_, err := e.Reply.Read(reply, e.Card)
			if got := WithoutQuote(err, reply).Error(); !strings.Contains(got, c.want) || strings.Contains(got, "secret") {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
