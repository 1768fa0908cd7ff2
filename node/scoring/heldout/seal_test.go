package heldout_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/scoring/heldout"
)

// votesOf fits a tree on a made-up table, after edit has changed the cells of each line.
func votesOf(t *testing.T, isReversed bool, edit func(cells []string) []string) *heldout.Votes {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 2))
	lines := []string{strings.Join(edit([]string{"a", "b", "answer"}), ",")}
	for range 200 {
		a, b := random.IntN(1000), random.IntN(1000)
		lines = append(lines, strings.Join(edit([]string{fmt.Sprint(a), fmt.Sprint(b), fmt.Sprint(a+b+random.IntN(500) > 1250)}), ","))
	}
	if isReversed {
		slices.Reverse(lines[1:])
	}
	table, err := dataset.Read(strings.NewReader(strings.Join(lines, "\n")), dataset.Options{Label: "answer"})
	must.NoError(t, err)
	model, err := train.New(t.Context(), table, train.Options{Kind: "tree"})
	must.NoError(t, err)
	return heldout.New(heldout.Config{Table: table}, model, 5)
}

func TestSealedVotesNeedTheSameRowsToOpen(t *testing.T) {
	same := func(cells []string) []string { return cells }
	owner := votesOf(t, false, same)
	sealed := owner.Seal("cy")
	if !bytes.Equal(sealed, votesOf(t, false, same).Seal("cy")) {
		t.Error("after a restart, teammates must fetch the same votes again")
	}
	want := owner.Unseal(sealed, "cy", nil).HeldOut
	for name, c := range map[string]struct {
		isReversed, reads bool
		edit              func([]string) []string
	}{
		"another order":   {true, true, same},
		"one more column": {false, true, func(cells []string) []string { return append(cells, cells[0]+"7") }},
		"a column less":   {false, false, func(cells []string) []string { return cells[1:] }},
		"other values":    {false, false, func(cells []string) []string { cells[0] = strings.ReplaceAll(cells[0], "99", "98"); return cells }},
	} {
		got := votesOf(t, c.isReversed, c.edit).Unseal(sealed, "cy", nil)
		if (got.HeldOut != nil) != c.reads || got.SameCells != c.isReversed || got.SameOrder == c.isReversed {
			t.Fatalf("%s: %+v", name, got)
		}
		for row := 0; c.reads && row < 200; row++ {
			own := row
			if c.isReversed {
				own = 199 - row
			}
			if vote := got.HeldOut(own); !vote.HeldOut || !reflect.DeepEqual(vote, want(row)) {
				t.Fatalf("%s: row %d has %+v, and not %+v", name, row, vote, want(row))
			}
		}
	}
	if got := owner.Unseal(sealed, "bo", nil); got.HeldOut != nil || got.SameCells || got.SameOrder {
		t.Errorf("bo can pass off the votes of cy as his own: %+v", got)
	}
}
