//go:build full

package ml_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/ml/dataset"
	"caucus/ml/train"
)

// A card names three columns at most, or earlier releases would refuse it.
func TestFactsDetectLeakageAcrossFourColumns(t *testing.T) {
	for name, line := range map[string]line{
		"a sum": func(_ int, r *rand.Rand) string {
			a, b, c, d := r.IntN(100), r.IntN(100), r.IntN(100), r.IntN(60)
			return fmt.Sprintf("%d,%d,%d,%d,%d,%d,%d", r.IntN(9), r.IntN(9), a, b, c, d, a+b+c+d)
		},
		"the fourth fault is rare": func(i int, r *rand.Rand) string {
			a, b, c, d := r.IntN(12)/11, r.IntN(12)/11, r.IntN(12)/11, i%70/69
			return fmt.Sprintf("%d,%d,%d,%d,%d,%d,%d", r.IntN(9), r.IntN(9), a, b, c, d, max(a, b, c, d))
		},
		"one of four faults": func(_ int, r *rand.Rand) string {
			a, b, c, d := r.IntN(12)/11, r.IntN(12)/11, r.IntN(12)/11, r.IntN(12)/11
			return fmt.Sprintf("%d,%d,%d,%d,%d,%d,%d", r.IntN(9), r.IntN(9), a, b, c, d, max(a, b, c, d))
		},
	} {
		m := fitted(t, read(t, madeUp("x,y,a,b,c,d,answer", 700, line), dataset.Options{}), train.Auto)
		if got := slices.Sorted(slices.Values(m.Facts().GiveAway)); strings.Join(got, "") != "abcd" || m.Card().Check() != nil {
			t.Errorf("%s: %v, %v", name, got, m.Card().Check())
		}
	}
}
