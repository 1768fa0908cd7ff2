package wire

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

// RFC 9110, "Retry-After": seconds or a date. Many servers say neither.
func TestWhenABusyServerIsAskedAgain(t *testing.T) {
	for after, want := range map[string]string{
		"":                              "[0s 1s 3s 7s]",
		"soon":                          "[0s 1s 3s 7s]",
		"6":                             "[0s 6s 12s]",
		"Wed, 21 Oct 2015 07:28:09 GMT": "[0s 9s]",
		"3600":                          "[0s]",
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
			defer cancel()
			busy := &http.Response{StatusCode: http.StatusTooManyRequests, Request: httptest.NewRequest("POST", "/", nil)}
			busy.Header = http.Header{"Retry-After": {after}, "Date": {"Wed, 21 Oct 2015 07:28:00 GMT"}}
			start, times := time.Now(), []time.Duration{}
			err := retryWhileBusy(ctx, func() error {
				times = append(times, time.Since(start))
				return parseRefusal(busy, nil)
			})
			if err == nil || fmt.Sprint(times) != want {
				t.Errorf("Retry-After %q: asked at %v, want %s; %v", after, times, want, err)
			}
		})
	}
}
