// Package clock waits in a way that a context can interrupt.
package clock

import (
	"context"
	"time"
)

// Sleep waits for d, or until ctx ends. It reports whether the whole time has passed.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
