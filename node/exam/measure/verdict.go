package measure

import (
	"fmt"
	"math"

	"caucus/ml"
	"caucus/node/api"
)

// A difference in fewer than 2 of 100 rows matters to nobody.
const small = 0.02

// verdict says in one sentence whether the joint answer is better than the best member. right is what a good
// answer is: right, or closer.
func verdict(right string, scores []api.Score, members []member) string {
	best, answered := -1, 0
	for i, s := range scores {
		if s.Counted == 0 {
			continue
		}
		answered++
		if best < 0 || s.Low > scores[best].Low { // a high accuracy on a few rows may be luck
			best = i
		}
	}
	if answered == 0 {
		return "Nothing was measured. Take rows that no model has learnt from, with values that the models know."
	}
	name := scores[best].Name
	if answered == 1 {
		return fmt.Sprintf("Only %s gave answers, so there is nothing to compare.", name)
	}
	// Rows that both get right, or both get wrong, say nothing about who is better (McNemar's test).
	won, lost := float64(members[best].won), float64(members[best].lost)
	lead, luck := lost-won, math.Sqrt(won+lost+1)
	switch {
	case lead > 2*luck:
		return fmt.Sprintf("Together, the models are %s more often than the best of them, %s.", right, name)
	// Who is the best of several on some rows had luck there. In a simulation with equals, it was
	// called better than all together in 6 % of the files (3 members) with 2, and in 1.4 % with 2.5.
	case lead < -2.5*luck:
		return fmt.Sprintf(`%s alone is %s more often than all models together. If its vote counts too little, "caucus label" helps.`, name, right)
	case math.Abs(lead)+2*luck < small*float64(scores[best].Counted):
		return fmt.Sprintf("Together, the models are about as good as the best of them, %s.", name)
	}
	return fmt.Sprintf("The best member is %s, and these rows cannot tell whether the team beats it.", name)
}

// AloneAndTogether compares one member with the joint answer, or says nothing if there is nothing to compare.
func AloneAndTogether(e api.Evaluation, me int) string {
	own, voters := e.Members[me], 0
	for _, s := range e.Members {
		voters += one(s.Counted > 0)
	}
	if own.Counted == 0 || voters < 2 || e.Joint.Number == nil && e.Always.Counted > 0 && e.Always.Correct == 0 {
		return ""
	}
	number := own.Number != nil
	return fmt.Sprintf("Alone you are %s. With the team: %s.", InWords(miss(own), number), figure(miss(e.Joint), number))
}

// miss returns how far off numbers are, or how often labels are wrong.
func miss(s api.Score) float64 {
	if s.Number != nil {
		return s.Number.Error
	}
	return 1 - s.Accuracy
}

// InWords says how good somebody is who misses by so much.
func InWords(miss float64, number bool) string {
	if number {
		return "off by " + figure(miss, number)
	}
	return "right in " + figure(miss, number) + " of the rows"
}

func figure(miss float64, number bool) string {
	if number {
		return ml.Thousands(ml.Round(miss, miss/10))
	}
	return fmt.Sprintf("%.0f %%", 100*(1-miss))
}

// Differ reports whether two scores differ by more than matters.
func Differ(a, b api.Score) bool {
	least := small
	if a.Number != nil {
		least *= miss(b)
	}
	return a.Counted > 0 && math.Abs(miss(a)-miss(b)) > least
}

// A Duel compares by how much two ways to answer miss, on the same rows.
type Duel struct{ rows, second, gains, squares float64 }

// Add counts one row.
func (d *Duel) Add(first, second float64) {
	d.rows++
	d.second += second
	d.gains += first - second
	d.squares += (first - second) * (first - second)
}

// Second returns by how much the second way misses on average, and whether that is clearly less.
func (d *Duel) Second() (miss float64, clearly bool) {
	return d.second / d.rows, d.gains > 2*math.Sqrt(d.squares) && d.gains > small*d.second
}
