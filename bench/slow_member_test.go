//go:build bench

package bench

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

const gemRequest = "/consensus?weight=1&cut=Good&colour=E&clarity=SI1&depth=62&top=57&x=6.4&y=6.4&z=4"

// gems makes up a regression table of six rounded measurements and three grades, with its header first.
func gems(rows int) []string {
	random := rand.New(rand.NewPCG(1, 1))
	grade := func(grades ...string) string { return grades[random.IntN(len(grades))] }
	around := func(mean, spread float64) float64 { return mean + spread*random.NormFloat64() }
	lines := []string{"weight,cut,colour,clarity,depth,top,x,y,z,price"}
	for range rows {
		size := math.Exp(around(1.7, 0.2))
		weight := size * size * size / 260
		grades := grade("Fair", "Good", "Very Good", "Premium", "Ideal") + "," + grade("D", "E", "F", "G", "H", "I", "J") +
			"," + grade("I1", "SI2", "SI1", "VS2", "VS1", "VVS2", "VVS1", "IF")
		lines = append(lines, fmt.Sprintf("%.2f,%s,%.1f,%.0f,%.2f,%.2f,%.2f,%.0f", weight, grades, around(62, 1.4),
			around(57, 2), size, around(size, 0.05), around(0.62*size, 0.05), 5000*weight*around(1, 0.1)))
	}
	return lines
}

// writePart writes the header of a table, and 1,000 rows that depend on the member's index.
func writePart(t *testing.T, lines []string, member int) string {
	path := filepath.Join(t.TempDir(), "gems.csv")
	part := slices.Concat(lines[:1], lines[1+1000*member:][:1000])
	must.WriteFile(t, path, strings.Join(part, "\n"))
	return path
}

// TestFrozenMember stops one of three nodes, and times the requests until the others take it for offline.
func TestFrozenMember(t *testing.T) {
	program, lines := build(t), gems(3000)
	urls, nodes := serveTeam(t, program, func(i int) []string { return []string{writePart(t, lines, i), "--model", "tree"} })
	waitForAll(t, urls[0]+gemRequest)
	last := nodes[2].Process
	must.NoError(t, last.Signal(syscall.SIGSTOP))
	defer last.Signal(syscall.SIGCONT)
	if _, err := syscall.Wait4(last.Pid, nil, syscall.WUNTRACED, nil); err != nil { // its threads take a moment to stop
		t.Fatal(err)
	}
	var latencies []time.Duration
	for range 21 {
		start := time.Now()
		if reply := get(t, urls[0]+gemRequest); !bytes.Contains(reply, []byte(`"outcome":"timeout"`)) {
			t.Fatalf("the frozen member has not timed out in request %d: %s", len(latencies)+1, reply)
		}
		latencies = append(latencies, time.Since(start).Round(time.Millisecond))
	}
	timeout := latencies[0]
	slices.Sort(latencies)
	median := latencies[len(latencies)/2]
	unit := fmt.Sprintf("s (%v for the first)", timeout)
	if !goal.AtMost("median latency with a frozen member", median.Seconds(), unit, timeout.Seconds()/10) {
		t.Errorf("%v is over a tenth of %v", median, timeout)
	}
}

// TestUpload counts what a node sends to two other machines for 50,000 rows. CAUCUS_UPLOAD_TABLE can name a real CSV
// file with at least so many rows, and the target last.
func TestUpload(t *testing.T) {
	const rows, chunkRows, wantMB = 50_000, 5000, 1.8
	lines := gems(rows)
	if path := os.Getenv("CAUCUS_UPLOAD_TABLE"); path != "" {
		text, err := os.ReadFile(path)
		if lines = strings.Split(string(text), "\n"); len(lines) <= rows {
			t.Fatalf("%s has %d lines; %v", path, len(lines), err)
		}
	}
	simulation.RunAlone(t, func(t *simulation.T) {
		asked := startLaptops(t, lines)
		before := asked.Traffic().Sent
		for chunk := range slices.Chunk(lines[1:1+rows], chunkRows) {
			reply, err := asked.API().PredictTable(t.Context(), api.Table{CSV: lines[0] + "\n" + strings.Join(chunk, "\n")})
			hasFailed := func(v api.BatchVote) bool { return v.Outcome != api.OK }
			if err != nil || len(reply.Votes) != 3 || slices.ContainsFunc(reply.Votes, hasFailed) {
				t.Fatalf("not all three voted: %+v, %v", reply.Votes, err)
			}
		}
		sent := float64(asked.Traffic().Sent-before) / 1e6
		if !goal.AtMost("upload for 50,000 rows to two members", sent, "MB", wantMB) {
			t.Errorf("%.2f MB is over %.1f", sent, wantMB)
		}
	})
}

// startLaptops starts a team on three simulated machines, and returns the first.
func startLaptops(t *simulation.T, lines []string) (first *laptop.Laptop) {
	for i, name := range []string{"ana", "bo", "cy"} {
		l := laptop.New(t, name)
		args := []string{writePart(t.T, lines, i), "--model", "tree"}
		if i == 0 {
			first = l
		} else {
			team, err := first.API().Members(t.Context())
			must.NoError(t, err)
			args = append(args, "--join", team.JoinLink)
		}
		must.NoError(t, l.Serve(args...))
	}
	time.Sleep(time.Minute) // simulated: the members evaluate each other
	return first
}
