//go:build full

package metrics_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/node/scoring/metrics"
)

// Each member is right in 80 % of the rows, or one of them in more.
func TestHowOftenSomebodyIsCalledBest(t *testing.T) {
	for _, c := range []struct {
		members     int
		first       float64
		least, most int // bounds for the count among 100 files with 300 rows
	}{{2, 0.8, 0, 9}, {3, 0.8, 0, 4}, {3, 0.92, 90, 100}} {
		random, called := rand.New(rand.NewPCG(1, 2)), 0
		for range 100 {
			m := metrics.New(make([]string, c.members), []string{"yes", "no"}, soft)
			for range 300 {
				letters := []byte(strings.Repeat("r", c.members))
				for j := range letters {
					if j > 0 && random.Float64() > 0.8 || j == 0 && random.Float64() > c.first {
						letters[j] = 'w'
					}
				}
				m.Add("yes", row(string(letters)))
			}
			if strings.Contains(m.Evaluation().Verdict, "has the best") {
				called++
			}
		}
		if t.Log(c, called); called < c.least || called > c.most {
			t.Errorf("%+v: somebody is called best in %d files", c, called)
		}
	}
}
