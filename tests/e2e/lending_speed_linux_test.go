//go:build bench

package e2e

import (
	"bytes"
	"fmt"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/internal/must"
)

// TestLent has a team of three forests answer a million rows: each member at home behind a line that sends
// 20 Mbit/s, first without and then with copies of the others' models.
func TestLent(t *testing.T) {
	const count = 1_000_000
	var csv bytes.Buffer
	csv.WriteString("sepal_length,sepal_width,petal_length,petal_width\n")
	for i := range count {
		fmt.Fprintf(&csv, "%.1f,%.1f,%.1f,%.1f\n", 4.3+float64(i%36)/10, 2+float64(i%24)/10, 1+float64(i%59)/10, 0.1+float64(i%24)/10)
	}
	path := filepath.Join(t.TempDir(), "rows.csv")
	must.WriteFile(t, path, csv.Bytes())
	seconds := map[bool]float64{}
	for _, lend := range []bool{false, true} {
		var team []*node
		args := []string{"--model", "randforest", fmt.Sprint("--lend=", lend)}
		for range 3 {
			m := newMachine(t)
			sh(t, "tc -n NAME qdisc add dev eth0 root tbf rate 20mbit burst 64kb latency 50ms", "NAME", m.name)
			if len(team) > 0 {
				args = append(args[:3:3], "--join", team[0].invite)
			}
			team = append(team, m.serve(args...))
		}
		answer(t, "ok 3/3", team[0])
		waitFor(t, "the copies are there", func() bool {
			members, err := team[0].Members(t.Context())
			copies := 0
			for _, m := range members.Members {
				if !m.Copy.IsZero() {
					copies++
				}
			}
			return err == nil && (copies == 2 || !lend)
		})
		start := time.Now()
		out, err := team[0].machine.command(program, "consensus", "--data", path).Output()
		if lines := bytes.Count(out, []byte("\n")); err != nil || lines != count+1 {
			t.Fatalf("%v, %d lines", err, lines)
		}
		seconds[lend] = time.Since(start).Seconds()
		for _, n := range team {
			n.stop(syscall.SIGINT)
		}
	}
	goal.AtLeast("1,000,000 rows, three forests: lent against asked", seconds[false]/seconds[true], "times as quick", 2)
}
