// Package parallel spreads work over all cores.
package parallel

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// For calls do(i) for i from 0 to n-1 on all cores, and waits until all calls have returned.
func For(n int, do func(i int)) {
	var taken atomic.Int64
	var workers sync.WaitGroup
	for range min(n, runtime.GOMAXPROCS(0)) {
		workers.Go(func() {
			for next := taken.Add(1); next <= int64(n); next = taken.Add(1) {
				do(int(next - 1))
			}
		})
	}
	workers.Wait()
}
