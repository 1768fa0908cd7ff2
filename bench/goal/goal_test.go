package goal_test

import (
	"fmt"
	"testing"

	"caucus/bench/goal"
)

func Example() {
	rounds := goal.Ratios{1.4, 1.2, 1.25}
	fmt.Println(goal.AtLeast("throughput", rounds.Median(), rounds.Unit(), 1.5))
	fmt.Println(goal.AtMost("requests", 570, "in all", 2000))
	// Output:
	// throughput                                                 1.25 times (1.20 to 1.40); goal at least 1.5: missed
	// false
	// requests                                                   570 in all; goal at most 2000: met
	// true
}

func TestIsRegression(t *testing.T) {
	for name, c := range map[string]struct {
		costs goal.Ratios
		want  bool
	}{
		"slower in each round":          {goal.Ratios{1.2, 1.15, 1.3, 1.05, 1.2}, true},
		"one lucky round hides nothing": {goal.Ratios{1.2, 1.15, 1.3, 0.6, 1.2}, true},
		"noise in both directions":      {goal.Ratios{1.2, 0.8, 1.3, 0.9, 1.2}, false},
		"less than a tenth":             {goal.Ratios{1.05, 1.04, 1.06, 1.05, 1.5}, false},
		"faster":                        {goal.Ratios{0.5, 0.6, 0.5, 0.4, 0.5}, false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.costs.IsRegression(); got != c.want {
				t.Errorf("got %v for %v", got, c.costs)
			}
		})
	}
}
