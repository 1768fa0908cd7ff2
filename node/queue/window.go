package queue

import "time"

// maxBatchCalls limits the calls that run when a batch begins, since each batch is several requests to a server.
const maxBatchCalls = 8

// A window limits the calls that run at once, as TCP's congestion window does. No fixed number suits both an app with many
// threads and one that answers in turn, where the last of many calls would miss their deadlines. So it starts fully open,
// is halved when a call is late because of the others, and widens by one for each full window of calls in time.
type window struct {
	size     float64 // 0 until a call was late
	halvedAt time.Time
}

// slots returns how many calls may be running once that of r has begun.
func (w *window) slots(r *request) int {
	slots := 1
	if limited, ok := r.model.(Limited); ok {
		slots = limited.Concurrency()
	}
	if w.size > 0 {
		slots = min(slots, int(w.size))
	}
	if len(r.rows) > 1 {
		slots = min(slots, maxBatchCalls)
	}
	return max(1, slots)
}

// halve follows a late call of r that began at start. Calls that were already running at the last halving do not count.
func (w *window) halve(r *request, start time.Time) {
	if start.Before(w.halvedAt) {
		return
	}
	w.size = max(1, float64(w.slots(r))/2)
	w.halvedAt = time.Now()
}

// widen follows a call that was in time.
func (w *window) widen() {
	if w.size > 0 {
		w.size += 1 / w.size
	}
}
