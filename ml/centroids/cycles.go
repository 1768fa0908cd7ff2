package centroids

import (
	"math"
	"math/rand/v2"
	"slices"

	"caucus/ml"
)

// A Cycle holds the mean hour, weekday or month of each group of training rows.
type Cycle struct {
	Column int          `json:"column"` // index of the date column
	Cycle  ml.Cycle     `json:"cycle"`
	Means  [][2]float64 `json:"means"` // for each group, the mean of ml.Cycle.SinCos over its dates
}

// groupCycles chooses the parts of dates (hour, weekday, month) whose mean is stored for each group. A part is chosen if the
// model uses it as a feature, or if the dates crowd into one stretch of it, such as the hours of a night shift.
func groupCycles(columns []ml.Column, n int, row func(int) ml.Row) (found []Cycle) {
	for j := range columns {
		for _, cycle := range ml.Cycles {
			c := &columns[j]
			if len(found) < maxCycles && cycle.RepeatsIn(c) && (slices.Contains(c.Cycles, cycle) || isOneSided(cycle, c, j, n, row)) {
				found = append(found, Cycle{Column: j, Cycle: cycle})
			}
		}
	}
	return found
}

const maxCycles = 12

// isOneSided reports whether a column's dates crowd into one part of the day, week or year, judging by a sample.
func isOneSided(c ml.Cycle, column *ml.Column, index, n int, row func(int) ml.Row) bool {
	const samples = 100
	var x, y float64
	random, hasTime := rand.New(rand.NewPCG(0, 0)), false
	for range samples {
		if days, ok := column.Read(row(random.IntN(n)).At(index)); ok {
			p := c.SinCos(days)
			x, y, hasTime = x+2*p[0]-1, y+2*p[1]-1, hasTime || days != math.Trunc(days)
		}
	}
	return math.Hypot(x, y) > 0.5*samples && (hasTime || c != ml.Hour)
}
