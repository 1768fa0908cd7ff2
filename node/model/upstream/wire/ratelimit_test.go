package wire

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/errgroup"
)

func TestPatientRequestsWaitOutARateLimitTogether(t *testing.T) {
	const rows = 150
	for name, c := range map[string]struct {
		perMinute         int
		retryAfter, err   string
		timeout, stop, by time.Duration
	}{
		"each window gets its minute": {perMinute: 60, timeout: time.Hour, by: 2 * RateLimitWait},
		"Retry-After is honoured":     {perMinute: 60, retryAfter: "60", timeout: time.Hour, by: 122 * time.Second},
		"for ever costs one minute":   {timeout: time.Hour, by: RateLimitWait, err: "after a minute"},
		"a long Retry-After":          {retryAfter: "3600", timeout: time.Hour, err: "again in 1h"},
		"the deadline ends the wait":  {timeout: 40 * time.Second, by: 40 * time.Second, err: "429"},
		"so does Ctrl-C":              {timeout: time.Hour, stop: 5 * time.Second, by: 5 * time.Second, err: "429"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()
				if c.stop > 0 {
					time.AfterFunc(c.stop, cancel)
				}
				busy := &http.Response{StatusCode: 429, Status: "429", Request: httptest.NewRequest("POST", "/", nil)}
				busy.Header = http.Header{"Retry-After": {c.retryAfter}}
				var mu sync.Mutex
				start, counts, refused := time.Now(), map[time.Duration]int{}, 0
				ask := func() error {
					mu.Lock()
					defer mu.Unlock()
					minute := time.Since(start).Truncate(time.Minute)
					if counts[minute]++; counts[minute] <= c.perMinute {
						return nil
					}
					refused++
					return parseRefusal(busy, nil)
				}
				var limit rateLimit
				var group errgroup.Group
				group.SetLimit(MaxConcurrent)
				patient := WithRateLimitWaitIfTime(ctx, rows)
				for range rows {
					group.Go(func() error { return limit.retry(patient, "", ask) })
				}
				if err := group.Wait(); (err == nil) != (c.err == "") || !strings.Contains(fmt.Sprint(err), c.err) {
					t.Errorf("got %v, want %q", err, c.err)
				}
				if took := time.Since(start); took > c.by || refused > 60 {
					t.Errorf("%d refused requests in %v", refused, took)
				}
			})
		})
	}
}

func TestARequestWithADefaultTimeoutIsNotPatient(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if WaitsOutRateLimit(WithRateLimitWaitIfTime(ctx, 1)) || WaitsOutRateLimit(WithRateLimitWaitIfTime(t.Context(), 1)) {
		t.Error("a single row would wait for a minute")
	}
}
