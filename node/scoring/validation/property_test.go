//go:build full

package validation_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"caucus/node/scoring/validation"
)

// Each team has honest members, and one that knows the table more or less by heart.
func TestRandomTeamsGetHonestScoresDespiteLeakage(t *testing.T) {
	for seed := range uint64(18) {
		random := rand.New(rand.NewPCG(seed, 2))
		skill := func() float64 { return 0.7 + 0.15*random.Float64() }
		cheat := []func(string, float64, float64) member{notebook, reporter, lender}[seed%3]
		members := []member{builtIn("ana", skill()), builtIn("bo", skill()), reporter("cy", skill(), 0), cheat("dee", skill(), 0.95+0.05*random.Float64())}
		e := newClass(seed, members...).evidence([]int{0, 200}[seed%2])
		r := validation.Run(e)
		for j, s := range scores(r) {
			right := members[j].onNew
			if s.Rank == 0 && j < 3 || s.Rank > 0 && math.Abs(s.Accuracy-right) > 3.5*math.Sqrt(right*(1-right)/float64(s.Counted)) {
				t.Errorf("seed %d: %s is right in %.2f of new rows, and is shown so: %+v", seed, s.Name, right, s)
			}
		}
		members[3].onTable = 0.5 // keep the rows and the random numbers, but remove the member's knowledge
		honest := validation.Run(newClass(seed, members...).evidence([]int{0, 200}[seed%2]))
		for k, row := range e.Table { // so the baseline is no better than the proven members
			e.Baseline[k] = row.Votes[0]
		}
		capped := validation.Run(e).Learned
		proven := max(capped.Fitted("ana"), capped.Fitted("bo"))
		if gain := r.Learned.Fitted("dee"); seed%2 == 0 && max(capped.Fitted("dee"), capped.Fitted("cy")) > proven*1.001 || seed%3 == 2 && gain > honest.Learned.Fitted("dee")*1.001 {
			t.Errorf("seed %d: the trust is %v", seed, r.Learned.Of)
		}
	}
}
