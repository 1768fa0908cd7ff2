package groups

import (
	"math"
	"math/rand/v2"
	"slices"

	"caucus/ml"
)

// A Cycle says at which hours, weekdays or months the rows of each group are. Releases before 0.3.0
// pass over it.
type Cycle struct {
	Column int          `json:"column"` // its place among the columns of the groups
	Cycle  ml.Cycle     `json:"cycle"`
	Means  [][2]float64 `json:"means"` // of each group: the mean Place
}

// groupCycles returns the cycles that tell rows apart: those on which the answer depends, and those of which the rows
// have only a part, as a night shift has.
func groupCycles(columns []ml.Column, n int, row func(int) ml.Row) (found []Cycle) {
	for j := range columns {
		for _, cycle := range ml.Cycles {
			c := &columns[j]
			if len(found) < mostCycles && cycle.RepeatsIn(c) && (slices.Contains(c.Cycles, cycle) || isOneSided(cycle, c, j, n, row)) {
				found = append(found, Cycle{Column: j, Cycle: cycle})
			}
		}
	}
	return found
}

const mostCycles = 12

// isOneSided reports whether the dates at one place of n rows are on one side of the circle.
func isOneSided(c ml.Cycle, column *ml.Column, place, n int, row func(int) ml.Row) bool {
	const looks = 100
	var x, y float64
	random, hasTime := rand.New(rand.NewPCG(0, 0)), false
	for range looks {
		if days, ok := column.Read(row(random.IntN(n)).At(place)); ok {
			p := c.Place(days)
			x, y, hasTime = x+2*p[0]-1, y+2*p[1]-1, hasTime || days != math.Trunc(days)
		}
	}
	return math.Hypot(x, y) > 0.5*looks && (hasTime || c != ml.Hour)
}
