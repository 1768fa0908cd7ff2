package clock_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"caucus/internal/clock"
)

func TestSleepEndsWithItsTimeOrItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if !clock.Sleep(ctx, time.Second) || time.Since(start) != time.Second {
			t.Errorf("a sleep of 1 s was interrupted, or took %v", time.Since(start))
		}
		if clock.Sleep(ctx, time.Hour) || time.Since(start) != 3*time.Second {
			t.Errorf("a sleep past the deadline of 3 s was completed, or ended after %v", time.Since(start))
		}
	})
}
