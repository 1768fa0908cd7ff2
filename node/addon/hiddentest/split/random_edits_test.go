//go:build full

package split_test

import (
	"testing"
)

// The teacher says no to each question. So each row must stay on its first side for ever.
func TestRandomEditsNeverMoveRowsAcrossSplit(t *testing.T) {
	for name, shape := range shapes {
		asked := map[string]int{}
		for seed := range uint64(*seeds) {
			playEdits(t, shape, seed, asked)
		}
		t.Logf("%s: questions after %v", name, asked)
		for step := range asked {
			if shape.hasID || step == "sort" || step == "shuffle" || step == "delete" || step == "correct answers" {
				t.Errorf("%s: %q has led to a question", name, step)
			}
		}
	}
}
