//go:build full || bench

package e2e

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"caucus/node/api"
)

// loans writes a table with numbers and words, whose answer is not its last column.
func loans(t *testing.T, rows int) string {
	random := rand.New(rand.NewPCG(1, 2))
	text := []byte("Age,Income,Debt,Years,Rate,Children,Status,Job,Home,Town\n")
	for range rows {
		income, debt, years, job := 1000+random.IntN(4000), random.IntN(20_000), random.IntN(30), random.IntN(5)
		status := "good"
		if float64(debt)/float64(income)-float64(years)/10+float64(job%2)+2*random.NormFloat64() > 4 {
			status = "bad"
		}
		text = fmt.Appendf(text, "%d,%d,%d,%d,%.2f,%d,%s,job%d,%s,town%d\n", 20+years+random.IntN(20), income, debt, years,
			2+8*random.Float64(), random.IntN(4), status, job, []string{"rent", "own"}[random.IntN(2)], random.IntN(12))
	}
	file := filepath.Join(t.TempDir(), "loans.csv")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// A node of each release is measured if it brings the handed-out rows. Without them, the board tells it to update.
func TestEarlierReleasesAreScoredOnLeaderboard(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	teacher := m.serve(loans(t, 400), "--label", "Status", "--hand-out", "--name", "teacher", "--model", "tree")
	file := filepath.Join(t.TempDir(), "table.csv")
	if out, err := m.command(program, "table", teacher.invite, "--save", file).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, version := range releases {
		newMachine(t).serveRelease(version, "--join", teacher.invite, "--name", version, "--data", file, "--label", "Status", "--model", "tree")
	}
	newMachine(t).serveRelease("0.5.0", "--join", teacher.invite, "--name", "no-file")
	var board *api.Board
	waitFor(t, "all are on the board", func() bool {
		board, _ = teacher.Board(t.Context())
		return board != nil && len(board.Entries) == len(releases)+2 && slices.IndexFunc(board.Entries, func(e api.Entry) bool { return e.Rank == 0 }) == len(releases)+1
	})
	for _, e := range board.Entries {
		if e.Name == "no-file" && !strings.Contains(e.Reason, "must update Caucus") || e.Name != "no-file" && (e.Figure < 0.6 || e.Figure > 0.9) {
			t.Errorf("%+v", e)
		}
	}
}
