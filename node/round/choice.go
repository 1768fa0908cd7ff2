package round

import (
	"fmt"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/exam/measure"
)

// compareChoices counts for each other thing that one can say about whose rows these are whether it would be better.
func (r *Round) compareChoices(answers []string, duels map[string]*measure.Duel) {
	if r.options.Method != api.Auto || r.Own.Part == 0 {
		return
	}
	for whose, duel := range duels {
		other := *r
		other.options.For, other.formula.ForMe = whose, whose == api.ForMe
		for row, right := range answers {
			t := r.count(row)
			if right == "" || t.counted == 0 || r.voters[0].voted(row) && r.voters[0].ballots[row].Trained {
				continue
			}
			duel.Add(r.miss(t, right), r.miss(other.count(row), right))
		}
	}
}

// miss returns how far off a number is, or 1 for a wrong label.
func (r *Round) miss(t tally, right string) float64 {
	if x, ok := ml.ReadNumber(right); ok && len(r.Labels) == 0 {
		return max(t.Number-x, x-t.Number)
	}
	if ml.MatchLabel(r.Labels, right) == t.Label {
		return 0
	}
	return 1
}

// adviseChoice names the flag that is clearly better on a file, or nothing.
func adviseChoice(duels map[string]*measure.Duel, number bool) string {
	for _, whose := range []string{api.ForMe, api.ForAnyone} {
		if miss, clearly := duels[whose].Second(); clearly {
			return fmt.Sprintf("For rows like these, add --for %s: then the team is %s.", whose, measure.InWords(miss, number))
		}
	}
	return ""
}
