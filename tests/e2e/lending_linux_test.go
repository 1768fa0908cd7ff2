//go:build full || bench

package e2e

import (
	"fmt"
	"math/rand/v2"
	"syscall"
	"testing"

	"caucus/node/api"
)

// With --here, nothing about a question leaves the machine. A member that does not lend votes only while it runs.
func TestLentModels(t *testing.T) {
	t.Parallel()
	forest := newMachine(t).serve("--model", "randforest", "--lend")
	svm := newMachine(t).serve("--model", "svm", "--lend", "--join", forest.invite)
	tree := newMachine(t).serve("--model", "tree", "--join", forest.invite)
	answer(t, "ok 3/3", forest, svm, tree)
	waitFor(t, "the copy is there", func() bool {
		c, err := forest.Consensus(t.Context(), flower, api.Options{Here: true})
		return err == nil && c.Counted == 2
	})

	random := rand.New(rand.NewPCG(1, 2)) // equal rows would be compressed to almost nothing
	rows := []byte("sepal_length,sepal_width,petal_length,petal_width\n")
	for range 20_000 {
		rows = fmt.Appendf(rows, "%v,%v,%v,%v\n", 5+random.Float64(), 3+random.Float64(), 1+random.Float64(), random.Float64())
	}
	table := api.Table{CSV: string(rows)}
	leaves := func(here bool) int {
		before := svm.machine.received() + tree.machine.received()
		table.Here = here
		if _, err := forest.PredictTable(t.Context(), table); err != nil {
			t.Fatal(err)
		}
		return svm.machine.received() + tree.machine.received() - before
	}
	if here, all := leaves(true), leaves(false); here > 10_000 || all < 500_000 {
		t.Errorf("about 20,000 rows, %d bytes left the machine, and %d without --here", here, all)
	}

	svm.stop(syscall.SIGKILL)
	answer(t, "ok 3/3", forest)
	tree.stop(syscall.SIGINT)
	answer(t, "ok 2/2", forest)
}
