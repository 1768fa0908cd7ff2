package compare_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/node/team/compare"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// validationSetOf has 60 rows, on which the second voter is right in 9 of 10 and then says what its file calls that label.
func validationSetOf(near float64, calls ...int) (set weight.ValidationSet) {
	for k := range 60 {
		label := k % len(calls)
		meant := label
		if k%10 == 9 {
			meant = (label + 1) % len(calls)
		}
		set = append(set, weight.Row{Label: label, Votes: []vote.Ballot{{}, {Label: calls[meant]}}, Density: []float64{1, near}})
	}
	return set
}

func check(t *testing.T, name string, got compare.Mismatch, want string) {
	t.Helper()
	if !strings.HasPrefix(got.Text, want) || (got.Text == "") != (want == "") {
		t.Errorf("%s: got %q, want %q", name, got.Text, want)
	}
}

func TestSwappedClassesAreDetected(t *testing.T) {
	for _, c := range []struct {
		name string
		set  weight.ValidationSet
		want string
	}{
		{"sound", validationSetOf(1, 0, 1), ""},
		{"swapped", validationSetOf(1, 1, 0), "predicts b where your rows have a, and a where they have b."},
		{"two of three swapped", validationSetOf(1, 0, 2, 1), "predicts b where your rows have c, and c where they have b."},
		{"it has no such rows", validationSetOf(0.1, 1, 0), ""},
		{"it always says the same", validationSetOf(1, 1, 1), ""},
		{"it mostly knows other labels", validationSetOf(1, 2, 3), ""},
		{"too few rows", validationSetOf(1, 1, 0)[:8], ""},
	} {
		check(t, c.name, compare.CheckSwappedClasses(c.set, 1, []string{"a", "b", "c", "d"}, []int{0, 1, 2, 3}), c.want)
	}
}

func TestTargetOnAnotherScaleIsDetected(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, c := range []struct {
		name string
		says func(truth float64) float64
		want string
	}{
		{"sound", func(x float64) float64 { return x + 5*random.NormFloat64() }, ""},
		{"pounds", func(x float64) float64 { return 2.2*x + random.NormFloat64() }, "predicts higher values of weight than yours for the same rows, by a factor of 2.2."},
		{"a little higher", func(x float64) float64 { return 1.2 * x }, ""},
		{"always the same", func(float64) float64 { return 300 }, ""},
	} {
		var set weight.ValidationSet
		for k := range 40 {
			truth := 50 + float64(k)
			set = append(set, weight.Row{Label: -1, Number: truth, Votes: []vote.Ballot{{}, {Number: c.says(truth)}}, Density: []float64{1, 1}})
		}
		doubt := compare.CheckScale(set, 1, "weight")
		check(t, c.name, doubt, c.want)
		if doubt.Swapped {
			t.Errorf("%s: that costs its vote", c.name)
		}
	}
}
