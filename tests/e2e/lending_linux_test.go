//go:build full || bench

package e2e

import (
	"slices"
	"strings"
	"syscall"
	"testing"

	"caucus/node/api"
)

// With --here, nothing about a question leaves the machine. An old node neither lends nor borrows, and votes as
// before.
func TestLentModels(t *testing.T) {
	t.Parallel()
	forest := newMachine(t).serve("--model", "randforest", "--lend")
	svm := newMachine(t).serve("--model", "svm", "--lend", "--join", forest.invite)
	old := newMachine(t).serveOld("--name", "old", "--model", "tree", "--join", forest.invite)
	answer(t, "ok 3/3", forest, svm, old)
	waitFor(t, "the copy is there", func() bool {
		c, err := forest.Consensus(t.Context(), flower, api.Options{Here: true})
		return err == nil && c.Counted == 2
	})

	table := api.Table{CSV: "sepal_length,sepal_width,petal_length,petal_width\n" + strings.Repeat("5.1,3.5,1.4,0.2\n", 20_000)}
	leaves := func(here bool) int {
		before := svm.machine.received() + old.machine.received()
		table.Here = here
		if _, err := forest.PredictTable(t.Context(), table); err != nil {
			t.Fatal(err)
		}
		return svm.machine.received() + old.machine.received() - before
	}
	if here, all := leaves(true), leaves(false); here > 10_000 || all < 500_000 {
		t.Errorf("about 20,000 rows, %d bytes left the machine, and %d without --here", here, all)
	}

	svm.stop(syscall.SIGKILL)
	answer(t, "ok 3/3", forest)
	old.stop(syscall.SIGINT)
	answer(t, "ok 2/2", forest)
}

// A release cannot sign its copy, so a latecomer gets only its name.
func TestUnsignedLentModelOfOldReleaseIsNotPassedOn(t *testing.T) {
	t.Parallel()
	bo := newMachine(t).serve("--name", "bo")
	old := newMachine(t).serveRelease("0.6.0", "--name", "old", "--model", "tree", "--lend", "--join", bo.invite)
	cy := newMachine(t).serve("--name", "cy", "--model", "svm", "--lend", "--join", bo.invite)
	waitFor(t, "bo has both copies", func() bool {
		c, err := bo.Consensus(t.Context(), flower, api.Options{Here: true, Wait: "all"})
		return err == nil && c.Counted == 3
	})
	old.stop(syscall.SIGINT)
	cy.stop(syscall.SIGINT)
	ana := newMachine(t).serve("--name", "ana", "--join", bo.invite)
	for range 2 {
		waitFor(t, "cy votes, and old is missed", func() bool {
			c, err := ana.Consensus(t.Context(), flower, api.Options{Wait: "all"})
			return err == nil && c.Counted == 3 && slices.Equal(c.Missing, []string{"old"})
		})
		ana.restart("--name", "ana")
	}
}
