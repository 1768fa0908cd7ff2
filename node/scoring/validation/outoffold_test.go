//go:build full

package validation_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// Weights that have seen a row's answer would favour whoever has guessed it.
func TestOutOfFoldEnsembleOfGuessersScoresAtChance(t *testing.T) {
	const voters, rows, classes = 30, 200, 5
	facts := team.Facts{Cards: map[identity.ID]*team.Profile{}}
	card := team.Card{Card: ml.Card{Labels: []string{"no", "yes"}, Columns: []ml.Column{{Name: "x"}}}}
	for j := range voters {
		id := identity.ID(fmt.Sprint(j))
		facts.Others = append(facts.Others, cluster.Member{ID: id, Name: string(id), Online: true})
		facts.Cards[id] = team.NewProfile(card, 0, struct{ ml.Model }{})
	}
	facts.Self, facts.Others = facts.Others[0], facts.Others[1:]
	v, random, accuracy := team.Build(facts), rand.New(rand.NewPCG(1, 1)), 0.0
	for range classes {
		test := make([]validation.Row, rows)
		for i := range test {
			votes := make([]vote.Ballot, voters)
			for j := range votes {
				votes[j], _ = vote.New(random.IntN(2), nil, 0.99, []int{0, 1}, 2)
			}
			test[i] = validation.NewRow(v, v.Labels[random.IntN(2)], votes, weight.Location{Weights: slices.Repeat([]float64{1}, voters)})
			test[i].Index = i
		}
		flipped := slices.Clone(test)
		for i := 0; i < rows; i += 5 {
			flipped[i].Label = 1 - test[i].Label
		}
		other := validation.OutOfFold(v, flipped)
		for i, joint := range validation.OutOfFold(v, test) {
			if i%5 == 0 && joint.Label != other[i].Label {
				t.Fatalf("the joint answer to row %d depends on the right answers of its fold", i)
			}
			if joint.Label == test[i].Label {
				accuracy += 1.0 / (rows * classes)
			}
		}
	}
	if accuracy < 0.45 || accuracy > 0.55 {
		t.Errorf("together they are right in %.3f of the rows, want about half", accuracy)
	}
}
