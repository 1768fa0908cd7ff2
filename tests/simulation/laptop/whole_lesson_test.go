//go:build bench

package laptop_test

import (
	"fmt"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/internal/must"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// TestAWholeLesson holds a lesson of 90 minutes to about a tenth of what ngrok's free plan has for a month.
func TestAWholeLesson(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		l := newLesson(t, 10_000)
		used := l.measure("the whole lesson", func() {
			end := time.Now().Add(90 * time.Minute)
			l.measure("30 students join, with try 1", func() { l.addStudents(30) })
			l.measure("30 phones open the page", func() { l.addPhones(30) })
			l.measure("five quiet minutes", func() { time.Sleep(5 * time.Minute) })
			for try := 2; try <= 5; try++ {
				l.measure(fmt.Sprint("try ", try), func() { l.allTry(try) })
				l.checkDelay()
			}
			time.Sleep(time.Until(end))
		})
		if !goal.AtMost("a lesson through one tunnel", float64(used.requests), "requests", 2000) {
			t.Error("too many requests")
		}
		if !goal.AtMost("its traffic", float64(used.kilobytes)/1000, "MB", 120) {
			t.Error("too much traffic")
		}
		l.measure("extra: a student's scoreboard", func() { l.pages[1].read("GET /evaluate", "") })
		l.measure("extra: her map", l.drawMap)
	})
}

// TestALessonWithRequests measures what rounds cost in a tunnel: between two submissions, each student asks for two predictions.
func TestALessonWithRequests(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		l := newLesson(t, 1000)
		l.addStudents(30)
		l.measure("try 2", func() { l.allTry(2) })
		l.measure("30 requests", l.allAsk)
		l.measure("30 more requests", l.allAsk)
		l.measure("try 3", func() { l.allTry(3) })
	})
}

// allAsk lets the students ask in turn, so far apart that each round is checked on its own.
func (l *lesson) allAsk() {
	row := []any{40, 3000, 9000, 5, 24, 1, "office", "owned"}
	for _, student := range l.students {
		_, err := laptop.Call[any](student, "POST /consensus", map[string]any{"features": row, "wait": "all"})
		must.NoError(l, err)
		time.Sleep(8 * time.Second)
	}
}

// drawMap asks about a grid of two columns, as the web UI does.
func (l *lesson) drawMap() {
	const side = 48
	var rows [][]any
	for i := range side * side {
		rows = append(rows, []any{40, 1500 + 60*(i%side), 4000 + 200*(i/side), 5, 24, 1, "office", "owned"})
	}
	_, err := laptop.Call[any](l.students[0], "POST /consensus", map[string]any{"instances": rows, "show": true})
	must.NoError(l, err)
}
