//go:build bench

package bench

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"caucus/bench/goal"
	"caucus/internal/must"
)

// costs are named measurements, such as time and memory. Less is better.
type costs map[string]float64

// A workload prepares a program, and returns a function that measures one round.
type workload func(t *testing.T, program string) func() costs

// TestNoRegression runs this checkout and the previous release in turn, and fails if this checkout costs clearly more.
// CAUCUS_PREVIOUS can name another binary to compare with.
func TestNoRegression(t *testing.T) {
	current, previous := build(t), os.Getenv("CAUCUS_PREVIOUS")
	if previous == "" {
		previous = buildRelease(t)
	}
	for _, prepare := range []workload{requests, batch, training, photos} {
		t.Run("", func(t *testing.T) {
			ratios := alternate(prepare(t, current), prepare(t, previous))
			for _, what := range slices.Sorted(maps.Keys(ratios)) {
				r := ratios[what]
				fmt.Printf("%-58s %.2f %s that of %s\n", what, r.Median(), r.Unit(), filepath.Base(previous))
				if r.IsRegression() {
					t.Errorf("regression: %s", what)
				}
			}
		})
	}
}

// alternate returns the ratios of current to previous costs. The two take turns to go first.
func alternate(current, previous func() costs) map[string]goal.Ratios {
	ratios := map[string]goal.Ratios{}
	for round := range 11 {
		var now, before costs
		if round%2 == 0 {
			now = current()
			before = previous()
		} else {
			before = previous()
			now = current()
		}
		for what := range now {
			ratios[what] = append(ratios[what], now[what]/before[what])
		}
	}
	return ratios
}

func requests(t *testing.T, program string) func() costs {
	demo := serveDemo(t, program)
	return func() costs {
		measured := costs{}
		for _, route := range []string{"/consensus", "/predict"} {
			for _, connections := range []int{1, 32} {
				what := fmt.Sprintf("%s, wrk -c%d: time per request", route, connections)
				measured[what] = 1 / rate(t, load{url: demo[0] + route + row}, connections)
			}
		}
		return measured
	}
}

func batch(t *testing.T, program string) func() costs {
	lines, file := gems(100_000), filepath.Join(t.TempDir(), "new.csv")
	must.WriteFile(t, file, strings.Join(lines, "\n"))
	urls, nodes := serveTeam(t, program, func(i int) []string { return []string{writePart(t, lines, i), "--model", "boost"} })
	waitForAll(t, urls[0]+gemRequest)
	state := os.Getenv("CAUCUS_STATE_DIR")
	return func() costs {
		t.Setenv("CAUCUS_STATE_DIR", state) // it has the owner's password
		before := cpuSeconds(nodes)
		seconds, cpu, _ := timed(t, program, "consensus", file, "--node", urls[0], "--save", filepath.Join(t.TempDir(), "out.csv"))
		return costs{
			"predicting 100,000 rows: CPU time":          cpu + cpuSeconds(nodes) - before,
			"predicting 100,000 rows: time":              seconds,
			"predicting 100,000 rows: the node's memory": float64(memory(nodes[0], "VmRSS:")),
		}
	}
}

func training(t *testing.T, program string) func() costs {
	file := filepath.Join(t.TempDir(), "rows.csv")
	must.NoError(t, writeRows(file, 10_000))
	return func() costs {
		_, cpu, _ := timed(t, program, "train", "--model", "auto", "--data", file)
		return costs{"training auto on 10,000 rows: CPU time": cpu}
	}
}

func photos(t *testing.T, program string) func() costs {
	_, folder := makePhotos(t)
	folder = copies(t, filepath.Join(folder, "12.jpg"), 20)
	return func() costs {
		_, cpu, _ := timed(t, program, "train", folder)
		return costs{"training on 20 large photos: CPU time": cpu}
	}
}
