package bridge_test

// The tests of the Python package run the real other side. These cover what that cannot be made to do.

import (
	"context"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"caucus/ml"
	"caucus/node/api/columnar"
	"caucus/node/model/bridge"
)

const card = `{"kind": "f", "labels": ["no", "yes"], "columns": [{"name": "feature0"}], "row_wise": true, "bridge": 1}`

// python stands for the package. It passes the rows of each call to predict, and replies with what that returns.
type python struct {
	*httptest.Server
	connections atomic.Int64
}

type predictor func(*http.Request, []ml.Row) []columnar.Column

func start(t *testing.T, card string, predict predictor) (*python, *bridge.Model) {
	p := &python{}
	p.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reply := []byte(card)
		if r.Method == http.MethodPost {
			body, _ := io.ReadAll(r.Body)
			rows, err := columnar.Decode(body, nil)
			if err != nil {
				t.Error(err)
			}
			reply, _ = columnar.Encode(len(rows), predict(r, rows), nil)
		}
		w.Header().Set("Content-Length", strconv.Itoa(len(reply)))
		w.Write(reply)
	}))
	p.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			p.connections.Add(1)
		}
	}
	p.Start()
	t.Cleanup(p.Close)
	return p, bridge.Open(t.Context(), nil, p.URL)
}

// always returns the same vote for each row: error, trained, prediction and probabilities.
func always(vote ...any) predictor {
	return func(_ *http.Request, rows []ml.Row) (columns []columnar.Column) {
		for _, cell := range vote {
			columns = append(columns, columnar.Column{Cells: slices.Repeat([]any{cell}, len(rows))})
		}
		return columns
	}
}

var oneRow = []ml.Row{{ml.Number(math.Pi)}}

func TestAnotherProtocolIsLeftToUpstream(t *testing.T) {
	for _, version := range []string{`"bridge": 0`, `"bridge": 2`, `"rows": 1`} {
		if _, model := start(t, strings.Replace(card, `"bridge": 1`, version, 1), nil); model != nil {
			t.Errorf("a card with %s is accepted", version)
		}
	}
}

func TestReplies(t *testing.T) {
	for _, c := range []struct {
		name string
		vote []any
		want []ml.Prediction // nil for an error
	}{
		{
			"the class need not be the most probable",
			[]any{nil, 1, 1, 0.75, 0.25},
			[]ml.Prediction{{Label: 1, Probabilities: []float64{0.75, 0.25}, Trained: true}},
		},
		{"logits are no probabilities", []any{nil, 0, 1, -2, 2}, []ml.Prediction{{Label: 1}}},
		{
			"an exception is an abstention",
			[]any{"bad", 0, nil, nil, nil},
			[]ml.Prediction{{Abstain: `the server says: "bad"`}},
		},
		{"an unknown class is an error", []any{nil, 0, 2, nil, nil}, nil},
		{"a missing column is an error", []any{nil, 0, 1}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, model := start(t, card, always(c.vote...))
			got, err := model.Predict(t.Context(), oneRow)
			if !reflect.DeepEqual(got, c.want) || (err == nil) != (c.want != nil) || model.IsDown() {
				t.Errorf("got %v, %v, down: %t; want %v", got, err, model.IsDown(), c.want)
			}
		})
	}
}

func TestALargeTableTakesSeveralCallsOnOneConnection(t *testing.T) {
	for _, c := range []struct {
		name, card string
		rows       int
	}{
		{"a call has 1,000 rows", strings.Replace(card, `"row_wise": true`, `"row_wise": false`, 1), 2001},
		{"a row-wise model gets 250,000 values or probabilities", card, 250_001},
	} {
		t.Run(c.name, func(t *testing.T) {
			var calls atomic.Int64
			server, model := start(t, c.card, func(r *http.Request, rows []ml.Row) []columnar.Column {
				calls.Add(1)
				return always(nil, 0, 1, nil, nil)(r, rows)
			})
			got, err := model.Predict(t.Context(), slices.Repeat(oneRow, c.rows))
			if err != nil || len(got) != c.rows || calls.Load() != 3 || server.connections.Load() != 1 {
				t.Errorf("%d predictions, %d calls, %d connections, %v", len(got), calls.Load(), server.connections.Load(), err)
			}
		})
	}
}

func TestCancellingClosesTheConnectionAndIsNoOutage(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	closed := make(chan struct{})
	_, model := start(t, card, func(r *http.Request, _ []ml.Row) []columnar.Column {
		cancel()
		<-r.Context().Done()
		close(closed)
		return nil
	})
	if _, err := model.Predict(ctx, oneRow); err == nil || model.IsDown() || model.Notes() != nil {
		t.Errorf("got %v, down: %t, notes: %q", err, model.IsDown(), model.Notes())
	}
	<-closed
}

func TestADeadProcessIsDownAlsoUnderAdoptedNames(t *testing.T) {
	server, model := start(t, card, nil)
	named := model.Named(ml.Card{Columns: []ml.Column{{Name: "age"}}})
	server.Close()
	if _, err := named.Predict(t.Context(), oneRow); err == nil || !model.IsDown() || len(model.Notes()) != 1 {
		t.Errorf("got %v, down: %t, notes: %q", err, model.IsDown(), model.Notes())
	}
	if got := named.Card().Columns[0].Name; got != "age" {
		t.Errorf("the feature is named %s", got)
	}
}
