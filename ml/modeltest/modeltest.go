// Package modeltest checks that a model keeps the contract of [ml.Model], and provides a fake model for other tests.
package modeltest

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"caucus/ml"
)

// A Suite describes the model to check.
type Suite struct {
	// Open returns the model. Each check calls it, and asks for at most six times Rows.
	Open func(t *testing.T) ml.Model
	// Rows are complete rows that the model can predict, not all alike.
	Rows []ml.Row
	// Properties are those that it must declare.
	Properties ml.Properties
	// Stall is for an external model. It makes the other process hold back its replies, and call onRequest for each.
	Stall func(onRequest func()) (resume func())
	// MaxRowsInFlight is how many rows an ml.SendReporter sends before it needs a reply.
	MaxRowsInFlight int
}

// Run runs each check as a subtest.
func (s Suite) Run(t *testing.T) {
	run := func(name string, check func(*testing.T, ml.Model)) {
		t.Run(name, func(t *testing.T) { check(t, s.Open(t)) })
	}
	run("it declares its properties", s.checkProperties)
	run("results come in row order", s.checkOrder)
	run("no rows give no predictions", checkNoRows)
	run("a missing value affects only its row", s.checkMissing)
	run("concurrent calls get their own results", s.checkConcurrent)
	run("a cancelled call does nothing", s.checkCancelled)
	if s.Stall != nil {
		run("cancellation ends a waiting call", s.checkInterrupted)
	}
}

func (s Suite) checkProperties(t *testing.T, m ml.Model) {
	got := ml.PropertiesOf(m)
	if got != s.Properties {
		t.Errorf("got %+v, want %+v", got, s.Properties)
	}
	if _, isExternal := m.(ml.External); isExternal == got.InProcess {
		t.Error("a model must either declare InProcess or implement ml.External")
	}
	if got.RowWise && !reflect.ValueOf(m).Comparable() {
		t.Errorf("%T is RowWise, but not comparable", m)
	}
	if nameless, ok := m.(ml.Nameless); ok {
		card := m.Card()
		card.Kind = "tree"
		if named := ml.PropertiesOf(nameless.Named(card)); named != got {
			t.Errorf("a teammate's card changes the properties to %+v", named)
		}
	}
}

func (s Suite) checkOrder(t *testing.T, m ml.Model) {
	var alone []ml.Prediction
	for i := range s.Rows {
		alone = append(alone, predictAll(t, m, s.Rows[i:i+1])...)
	}
	if len(slices.CompactFunc(slices.Clone(alone), isSame)) < 2 {
		t.Fatalf("each row gets %+v, so the order cannot be checked: choose other Rows", alone[0])
	}
	wantSame(t, predict(t, m, s.Rows), alone)
	wantSame(t, predict(t, m, rotated(s.Rows, 1)), rotated(alone, 1))
}

func checkNoRows(t *testing.T, m ml.Model) {
	predict(t, m, nil)
	predict(t, m, []ml.Row{})
}

func (s Suite) checkMissing(t *testing.T, m ml.Model) {
	oneMissing := slices.Clone(s.Rows[0])
	oneMissing[0] = ml.Value{}
	incomplete := []ml.Row{oneMissing, make(ml.Row, len(oneMissing))}
	want := slices.Concat(predict(t, m, incomplete), predictAll(t, m, s.Rows))
	wantSame(t, predict(t, m, slices.Concat(incomplete, s.Rows)), want)
}

func (s Suite) checkConcurrent(t *testing.T, m ml.Model) {
	var got [4][]ml.Prediction
	var calls sync.WaitGroup
	for i := range got {
		calls.Go(func() { got[i] = predict(t, m, rotated(s.Rows, i)) })
	}
	calls.Wait()
	want := predictAll(t, m, s.Rows)
	for i := range got {
		wantSame(t, got[i], rotated(want, i))
	}
}

func (s Suite) checkCancelled(t *testing.T, m ml.Model) {
	want := predictAll(t, m, s.Rows)
	sent := countSent(m)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	wantNoFault(t, m, func() {
		if _, err := m.Predict(ctx, s.Rows); !errors.Is(err, context.Canceled) {
			t.Errorf("the error is %v, want %v", err, context.Canceled)
		}
	})
	if rows := sent.Load(); rows > 0 {
		t.Errorf("it reports %d rows as sent", rows)
	}
	wantSame(t, predict(t, m, s.Rows), want)
}

func (s Suite) checkInterrupted(t *testing.T, m ml.Model) {
	want := predictAll(t, m, s.Rows)
	many := slices.Repeat(s.Rows, 4)
	sent := countSent(m)
	wantNoFault(t, m, func() {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		resume := s.Stall(cancel)
		defer resume()
		ended := make(chan error, 1)
		go func() {
			_, err := m.Predict(ctx, many)
			ended <- err
		}()
		select {
		case err := <-ended:
			if err == nil {
				t.Error("no row was predicted, but there is no error")
			}
		case <-time.After(time.Minute):
			t.Fatal("the call still waits")
		}
	})
	if rows := int(sent.Load()); rows > s.MaxRowsInFlight {
		t.Errorf("it reports %d of %d rows as sent, want at most %d", rows, len(many), s.MaxRowsInFlight)
	}
	wantSame(t, predict(t, m, s.Rows), want)
}

// countSent counts the rows that m reports as sent from now on.
func countSent(m ml.Model) *atomic.Int64 {
	var sent atomic.Int64
	if reporter, ok := m.(ml.SendReporter); ok {
		reporter.OnSend(func(rows int) { sent.Add(int64(rows)) })
	}
	sent.Store(0)
	return &sent
}

// wantNoFault checks that do leaves an external model up, and its notes unchanged.
func wantNoFault(t *testing.T, m ml.Model, do func()) {
	t.Helper()
	external, ok := m.(ml.External)
	if !ok {
		do()
		return
	}
	before := external.Notes()
	do()
	if external.IsDown() {
		t.Error("the model counts as down")
	}
	if after := external.Notes(); !slices.Equal(after, before) {
		t.Errorf("its notes change from %q to %q", before, after)
	}
}

// rotated moves the first n values to the end.
func rotated[T any](values []T, n int) []T {
	n %= len(values)
	return slices.Concat(values[n:], values[:n])
}
