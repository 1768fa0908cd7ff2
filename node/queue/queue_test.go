package queue_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"caucus/ml"
	"caucus/node/queue"
)

// server is an external model that predicts a row's first value. Like a notebook, it finishes a call whose client has
// left. A negative value makes it reject the whole call.
type server struct {
	perCall, perRow time.Duration
	slots           int
	rowsPerCall     int
	isRowWise       bool
	abstains        bool          // it rejects a call with abstentions instead of an error
	slowShare       float64       // so many of its calls take 1.2 s longer
	turn            chan struct{} // if set, it works on one call at a time

	mu            sync.Mutex
	calls         []int // the rows of each call
	running, peak int
	idleSince     time.Time
}

func (*server) Card() ml.Card { return ml.Card{} }

func (s *server) Properties() ml.Properties {
	return ml.Properties{Concurrency: max(1, s.slots), RowWise: s.isRowWise, RowsPerCall: s.rowsPerCall}
}

func (s *server) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	s.mu.Lock()
	s.calls = append(s.calls, len(rows))
	s.running++
	s.peak = max(s.peak, s.running)
	s.mu.Unlock()
	done := make(chan struct{})
	go func() {
		defer close(done)
		if s.turn != nil {
			s.turn <- struct{}{}
			defer func() { <-s.turn }()
		}
		time.Sleep(s.perCall + s.perRow*time.Duration(len(rows)))
		if rand.Float64() < s.slowShare {
			time.Sleep(1200 * time.Millisecond)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.running--
		s.idleSince = time.Now()
	}()
	select {
	case <-done:
		return s.answer(rows)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *server) answer(rows []ml.Row) (predictions []ml.Prediction, _ error) {
	for _, row := range rows {
		x, _ := row[0].Number()
		if x < 0 && s.abstains {
			return slices.Repeat([]ml.Prediction{{Abstain: fmt.Sprint("bad value ", x)}}, len(rows)), nil
		}
		if x < 0 {
			return nil, fmt.Errorf("bad value %v", x)
		}
		predictions = append(predictions, ml.Prediction{Number: x})
	}
	return predictions, nil
}

var errWrongAnswer = errors.New("the prediction is that of another row")

// ask returns nil if the model's predictions for the values arrive in time.
func ask(ctx context.Context, q *queue.Queue, s *server, timeout time.Duration, values ...float64) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var rows []ml.Row
	for _, x := range values {
		rows = append(rows, ml.Row{ml.Number(x)})
	}
	predictions, err := q.Predict(ctx, s, rows)
	for i, p := range predictions {
		if p.Abstain != "" {
			return errors.New(p.Abstain)
		}
		if p.Number != values[i] {
			return errWrongAnswer
		}
	}
	return err
}

// inOrder starts n requests at one instant, and returns their errors.
func inOrder(n int, request func(i int) error) []error {
	errs := make([]error, n)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { errs[i] = request(i) })
		synctest.Wait()
	}
	all.Wait()
	return errs
}

// everySecond returns a function that waits as a receive from time.Tick does. In a synctest bubble, many expired timer
// channels at once can crash the race detector.
func everySecond() (tick func()) {
	next := time.Now().Add(time.Second)
	return func() {
		time.Sleep(time.Until(next))
		next = next.Add(time.Since(next).Truncate(time.Second) + time.Second)
	}
}

func count(errs []error, target error) (n int) {
	for _, err := range errs {
		if errors.Is(err, target) {
			n++
		}
	}
	return n
}

func run(t *testing.T, name string, test func(*testing.T, *queue.Queue)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			test(t, queue.New(t.Context()))
			time.Sleep(48 * time.Hour) // lets the server finish
		})
	})
}

func TestMerging(t *testing.T) {
	for name, c := range map[string]struct {
		model *server
		calls []int
	}{
		"waiting requests share a call":          {&server{perCall: time.Millisecond, isRowWise: true}, []int{2, 8}},
		"only a row-wise model gets merged rows": {&server{perCall: time.Millisecond}, []int{2, 2, 2, 2, 2}},
		"a merged call takes a second at most":   {&server{perRow: time.Second / 4, isRowWise: true}, []int{2, 4, 4}},
	} {
		run(t, name, func(t *testing.T, q *queue.Queue) {
			errs := inOrder(5, func(i int) error { return ask(t.Context(), q, c.model, time.Minute, float64(i), 9) })
			if err := errors.Join(errs...); err != nil || !slices.Equal(c.model.calls, c.calls) {
				t.Errorf("calls of %v rows, want %v; %v", c.model.calls, c.calls, err)
			}
			if got, want := q.Stats(), (queue.Stats{Calls: uint64(len(c.calls)), Rows: 10}); got != want {
				t.Errorf("stats %+v, want %+v", got, want)
			}
		})
	}
}

func TestABadRowFailsOnlyItsOwnRequest(t *testing.T) {
	for name, abstains := range map[string]bool{"the call fails": false, "the model abstains on all rows": true} {
		run(t, name, func(t *testing.T, q *queue.Queue) {
			s := &server{perCall: time.Millisecond, isRowWise: true, abstains: abstains}
			values := []float64{1, 2, -3, 4, -5}
			errs := inOrder(len(values), func(i int) error { return ask(t.Context(), q, s, time.Second, values[i]) })
			if got, want := fmt.Sprint(errs), "[<nil> <nil> bad value -3 <nil> bad value -5]"; got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestCancellation(t *testing.T) {
	run(t, "abandoned requests neither reach the model nor free its slots", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: 10 * time.Second, slots: 2}
		for range 3 {
			inOrder(20, func(int) error { return ask(t.Context(), q, s, time.Second, 1) })
		}
		synctest.Wait()
		if len(s.calls) != 2 || q.Stats().Waiting != 0 {
			t.Errorf("%d calls, %+v", len(s.calls), q.Stats())
		}
	})
	run(t, "a shared call goes on for the caller that is left", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: 100 * time.Millisecond, isRowWise: true}
		leaving, leave := context.WithCancel(t.Context())
		time.AfterFunc(150*time.Millisecond, leave)
		callers := []context.Context{t.Context(), leaving, t.Context()}
		errs := inOrder(3, func(i int) error { return ask(callers[i], q, s, time.Second, 1, 2) })
		if !errors.Is(errs[1], context.Canceled) || errs[2] != nil || len(s.calls) != 2 {
			t.Errorf("%v after calls of %v rows", errs, s.calls)
		}
	})
	for name, values := range map[string][]float64{"a hung row": {1}, "a hung batch": {1, 2}} {
		run(t, name+" does not keep its slot", func(t *testing.T, q *queue.Queue) {
			s := &server{perCall: 24 * time.Hour}
			inOrder(2, func(i int) error { return ask(t.Context(), q, s, time.Second+time.Duration(i)*time.Minute, values...) })
			synctest.Wait()
			if len(s.calls) != 2 {
				t.Errorf("%d calls, want 2", len(s.calls))
			}
		})
	}
}

func TestShedding(t *testing.T) {
	run(t, "guests are shed, and the owner overtakes them", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: 50 * time.Millisecond}
		errs := inOrder(300, func(i int) error {
			if i < 200 {
				return ask(queue.AsGuest(t.Context()), q, s, 30*time.Second, 1)
			}
			return ask(t.Context(), q, s, 5200*time.Millisecond, 1)
		})
		if count(errs[:200], queue.ErrBusy) != 199 || count(errs[200:], nil) != 100 || q.Stats().Shed != 199 {
			t.Errorf("%+v: %v", q.Stats(), errs)
		}
	})
	run(t, "a slow model answers a few guests", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: 3 * time.Second}
		errs := inOrder(8, func(int) error { return ask(queue.AsGuest(t.Context()), q, s, 30*time.Second, 1) })
		if err := errors.Join(errs...); err != nil {
			t.Error(err)
		}
	})
	run(t, "a model that needs most of the timeout keeps answering", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: 1400 * time.Millisecond}
		for range 4 {
			if err := ask(queue.AsGuest(t.Context()), q, s, 1500*time.Millisecond, 1); err != nil {
				t.Error(err)
			}
		}
	})
	run(t, "the queue of a frozen model is bounded", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: time.Hour, isRowWise: true}
		errs := inOrder(600, func(int) error { return ask(queue.AsGuest(t.Context()), q, s, time.Second, 1) })
		if shed := count(errs, queue.ErrBusy); shed != 600-1-512 {
			t.Errorf("%d were shed", shed)
		}
	})
}

func TestAnOverloadedModelWorksForClientsThatStillWait(t *testing.T) {
	const perRow, duration = 50 * time.Millisecond, 6 * time.Second
	for name, c := range map[string]struct {
		isGuest, isRowWise bool
		timeout            time.Duration
	}{
		"guests":                     {true, false, 1500 * time.Millisecond},
		"guests with a long timeout": {true, false, 30 * time.Second},
		"guests, merged":             {true, true, 1500 * time.Millisecond},
		"owners":                     {false, false, 1500 * time.Millisecond},
		"owners, merged":             {false, true, 1500 * time.Millisecond},
		"owners with a long timeout": {false, true, 30 * time.Second},
	} {
		run(t, name, func(t *testing.T, q *queue.Queue) {
			s := &server{perRow: perRow, isRowWise: c.isRowWise}
			ctx, cancel := context.WithCancel(t.Context())
			end := time.Now().Add(duration)
			time.AfterFunc(duration, cancel)
			if c.isGuest {
				ctx = queue.AsGuest(ctx)
			}
			answers := make(chan struct{}, duration/perRow)
			inOrder(200, func(i int) error {
				time.Sleep(time.Duration(i) * 5 * time.Millisecond)
				for tick := everySecond(); ctx.Err() == nil; tick() {
					if ask(ctx, q, s, c.timeout, float64(i)) == nil {
						answers <- struct{}{}
					}
				}
				return nil
			})
			time.Sleep(time.Minute)
			s.mu.Lock()
			defer s.mu.Unlock()
			if late := s.idleSince.Sub(end); len(answers) < cap(answers)*3/4 || late > time.Second || s.peak > 1 {
				t.Errorf("%d of %d answers, %d calls at once, idle after %v", len(answers), cap(answers), s.peak, late)
			}
		})
	}
}

func TestCapacityIsLearned(t *testing.T) {
	run(t, "an app with many threads keeps all its slots", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: 600 * time.Millisecond, slots: 32}
		for range 3 {
			errs := inOrder(40, func(int) error { return ask(t.Context(), q, s, 1500*time.Millisecond, 1) })
			if err := errors.Join(errs...); err != nil || s.peak != 32 {
				t.Errorf("%d calls ran at once: %v", s.peak, err)
			}
		}
	})
	for _, perCall := range []time.Duration{50 * time.Millisecond, 300 * time.Millisecond} {
		run(t, fmt.Sprint("an app that answers in turn in ", perCall, " gets fewer"), func(t *testing.T, q *queue.Queue) {
			s := &server{perCall: perCall, slots: 32, turn: make(chan struct{}, 1)}
			duration := 400 * perCall
			end := time.Now().Add(duration)
			var answers atomic.Int64
			inOrder(200, func(i int) error {
				time.Sleep(time.Duration(i) * 5 * time.Millisecond)
				for tick := everySecond(); time.Now().Before(end); tick() {
					if ask(queue.AsGuest(t.Context()), q, s, 1500*time.Millisecond, 1) == nil {
						answers.Add(1)
					}
				}
				return nil
			})
			time.Sleep(time.Minute)
			s.mu.Lock()
			defer s.mu.Unlock()
			if late := s.idleSince.Sub(end); answers.Load() < 200 || late > max(2*time.Second, 10*perCall) {
				t.Errorf("%d of 400 possible answers, idle after %v", answers.Load(), late)
			}
		})
	}
	run(t, "a model with a high cost per call gets larger batches", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: 700 * time.Millisecond, isRowWise: true}
		inOrder(15, func(int) error { return ask(t.Context(), q, s, time.Minute, 1) })
		if want := []int{1, 2, 4, 8}; !slices.Equal(s.calls, want) {
			t.Errorf("calls of %v rows, want %v", s.calls, want)
		}
	})
}

// flood lets guests with long deadlines ask again and again until ctx ends, and returns how many answers they got.
func flood(ctx context.Context, q *queue.Queue, s *server, guests int) int64 {
	var answers atomic.Int64
	var all sync.WaitGroup
	for range guests {
		all.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
				if ask(queue.AsGuest(ctx), q, s, 30*time.Second, 1) == nil {
					answers.Add(1)
				} else {
					time.Sleep(200 * time.Millisecond)
				}
			}
		})
	}
	all.Wait()
	return answers.Load()
}

func TestGuestsGoLast(t *testing.T) {
	for name, asGuest := range map[string]func(context.Context) context.Context{
		"although they have more time left":    queue.AsGuest,
		"also if they are too patient to shed": queue.AsPatientGuest,
	} {
		run(t, name, func(t *testing.T, q *queue.Queue) {
			s := &server{perCall: 600 * time.Millisecond}
			_ = ask(t.Context(), q, s, time.Minute, 1) // shows the queue how long a call takes
			errs := inOrder(4, func(i int) error {
				if i < 3 {
					return ask(asGuest(t.Context()), q, s, time.Minute, 1)
				}
				return ask(t.Context(), q, s, 1300*time.Millisecond, 1)
			})
			if err := errors.Join(errs...); err != nil {
				t.Error(err)
			}
		})
	}
	for _, perCall := range []time.Duration{50 * time.Millisecond, 200 * time.Millisecond, 400 * time.Millisecond} {
		run(t, fmt.Sprint("also inside an app that answers in turn in ", perCall), func(t *testing.T, q *queue.Queue) {
			s := &server{perCall: perCall, slots: 32, turn: make(chan struct{}, 1)}
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			go flood(ctx, q, s, 40)
			recovery := time.Now().Add(4*time.Second + 40*perCall) // the first calls are already inside the app
			for range 40 {
				time.Sleep(700 * time.Millisecond)
				isDue := time.Now().After(recovery)
				if err := ask(t.Context(), q, s, 1500*time.Millisecond, 1); err != nil && isDue {
					t.Errorf("%v after the recovery: %v", time.Since(recovery), err)
				}
			}
		})
	}
	run(t, "but keep the slots of an app whose latency varies", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: 50 * time.Millisecond, slowShare: 0.3, slots: 32}
		if ask(t.Context(), q, s, time.Millisecond, 1) == nil { // no guest is to blame for this miss
			t.Error("the owner's request was in time")
		}
		time.Sleep(2 * time.Second)
		ctx, stop := context.WithTimeout(t.Context(), 30*time.Second)
		defer stop()
		if answers := flood(ctx, q, s, 16); answers < 900 || q.Stats().Shed > 0 { // about 1,150 are possible
			t.Errorf("%d answers, %+v", answers, q.Stats())
		}
	})
	run(t, "patient guests are not shed for a long wait", func(t *testing.T, q *queue.Queue) {
		s := &server{perCall: 600 * time.Millisecond}
		errs := inOrder(30, func(int) error { return ask(queue.AsPatientGuest(t.Context()), q, s, time.Minute, 1, 2) })
		if err := errors.Join(errs...); err != nil {
			t.Error(err)
		}
	})
}
