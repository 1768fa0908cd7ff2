package queue_test

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"caucus/node/queue"
)

func askFile(t *testing.T, q *queue.Queue, s *server) {
	values := make([]float64, 1000)
	for i := range values {
		values[i] = float64(i)
	}
	if err := ask(t.Context(), q, s, time.Hour, values...); err != nil {
		t.Error(err)
	}
}

func TestSingleRowsAreServedDuringFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{perCall: 10 * time.Millisecond, perRow: 10 * time.Millisecond, isRowWise: true}
		q := queue.New(t.Context())
		var files sync.WaitGroup
		for range 8 {
			files.Go(func() { askFile(t, q, s) })
		}
		for i := range 22 {
			time.Sleep(time.Second)
			ctx := t.Context()
			if i%2 == 1 {
				ctx = queue.AsGuest(ctx)
			}
			if err := ask(ctx, q, s, 1500*time.Millisecond, 7); err != nil {
				t.Errorf("request %d: %v", i, err)
			}
		}
		files.Wait()
	})
}

func TestASingleRowIsServedBetweenTheFixedCallsOfAFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{perRow: 3 * time.Millisecond, rowsPerCall: 300}
		q := queue.New(t.Context())
		var file sync.WaitGroup
		file.Go(func() { askFile(t, q, s) })
		time.Sleep(100 * time.Millisecond)
		if err := ask(t.Context(), q, s, 1500*time.Millisecond, 7); err != nil {
			t.Error(err)
		}
		file.Wait()
		if !slices.Equal(s.calls, []int{300, 1, 300, 300, 100}) {
			t.Errorf("the calls have %v rows", s.calls)
		}
	})
}

func TestAFileIsSplitOnlyIfThatHelps(t *testing.T) {
	for rule, s := range map[string]*server{
		"a fast model":                {perCall: time.Millisecond, perRow: 20 * time.Microsecond, isRowWise: true},
		"a model that costs per call": {perCall: time.Second, isRowWise: true},
		"rows depend on each other":   {perRow: time.Second},
	} {
		t.Run(rule, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				q := queue.New(t.Context())
				askFile(t, q, s)
				askFile(t, q, s)
				if len(s.calls) > 5 || s.calls[len(s.calls)-1] != 1000 {
					t.Errorf("the calls have %v rows", s.calls)
				}
			})
		})
	}
}
