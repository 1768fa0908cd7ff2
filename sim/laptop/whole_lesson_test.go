//go:build bench

package laptop_test

import (
	"fmt"
	"testing"
	"time"

	"caucus/sim"
)

// TestAWholeLesson holds a lesson of 90 minutes to about a tenth of what ngrok's free plan has for a month.
func TestAWholeLesson(t *testing.T) {
	sim.Run(t, func(t *sim.T) {
		l := newLesson(t, 10_000)
		used := l.measure("the whole lesson", func() {
			end := time.Now().Add(90 * time.Minute)
			l.measure("30 students join, with try 1", func() { l.addStudents(30) })
			l.measure("30 phones open the page", func() { l.addPhones(30) })
			l.measure("five quiet minutes", func() { time.Sleep(5 * time.Minute) })
			for try := 2; try <= 5; try++ {
				l.measure(fmt.Sprint("try ", try), func() { l.allTry(try) })
			}
			time.Sleep(time.Until(end))
		})
		if used.requests > 2000 || used.kilobytes > 120_000 {
			t.Error("want at most 2,000 requests and 120 MB")
		}
		l.checkDelay()
	})
}
