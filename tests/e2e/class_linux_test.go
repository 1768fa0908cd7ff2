//go:build bench

package e2e

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/internal/must"
	"caucus/ml/train"
	"caucus/node/api"
)

// TestClass has 30 students join at once, and get 10,000 rows. Each kind of model takes its turn.
func TestClass(t *testing.T) {
	const students = 30
	m, kinds := newMachine(t), train.Kinds()
	teacher := m.serve(loans(t, 12_000), "--label", "Status", "--hand-out", "--name", "teacher", "--model", "tree")
	handedOut := filepath.Join(t.TempDir(), "table.csv")
	if out, err := m.command(program, "table", teacher.invite, "--save", handedOut).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	start := time.Now()
	var training []*exec.Cmd
	for i := range students {
		training = append(training, m.command(program, "train", handedOut, "--label", "Status", "--model", kinds[i%len(kinds)]))
		must.NoError(t, training[i].Start())
	}
	for _, cmd := range training {
		if err := cmd.Wait(); err != nil {
			t.Fatal(cmd.Args, err)
		}
	}
	alone := time.Since(start)

	start = time.Now()
	for i := range students {
		m.start(program, "--join", teacher.invite, "--name", fmt.Sprint("s", i), "--listen", fmt.Sprint(":", 5002+i), "--model", kinds[i%len(kinds)])
	}
	for ranked := 0; ranked <= students; time.Sleep(100 * time.Millisecond) {
		if board, _ := teacher.Board(t.Context()); board != nil {
			ranked = len(slices.DeleteFunc(board.Entries, func(e api.Entry) bool { return e.Rank == 0 }))
		}
		if time.Since(start) > 10*time.Minute {
			t.Fatalf("only %d are on the board", ranked)
		}
	}
	took := time.Since(start)
	unit := fmt.Sprintf("times (%.1f s for %.1f s)", took.Seconds(), alone.Seconds())
	goal.AtMost("30 students on the leaderboard / training their models", took.Seconds()/alone.Seconds(), unit, 2)
}
