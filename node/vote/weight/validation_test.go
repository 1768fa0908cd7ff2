package weight_test

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"os"
	"testing"

	"caucus/internal/must"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// TestFitWeightsMatchesPythonReference compares with what a program in Python computed.
func TestFitWeightsMatchesPythonReference(t *testing.T) {
	var cases []struct {
		P    [][][]float64 // indexed by member, row and label
		Y    []int
		W    [][]float64 // how much each member knows about each row
		Want []float64
	}
	b, err := os.ReadFile("testdata/trust.json")
	if err == nil {
		err = json.Unmarshal(b, &cases)
	}
	must.NoError(t, err)
	for n, c := range cases {
		set := make(weight.ValidationSet, len(c.Y))
		for i := range set {
			set[i].Label = c.Y[i]
			for j := range c.P {
				set[i].Votes = append(set[i].Votes, vote.Ballot{Probabilities: c.P[j][i], Weight: c.W[j][i]})
			}
		}
		for j, trust := range set.FitWeights(len(c.P)) {
			if got := trust / float64(len(c.P)); math.Abs(got-c.Want[j]) > 1e-4 {
				t.Errorf("case %d, member %d: got %.4f, want %.4f", n, j, got, c.Want[j])
			}
		}
	}
}

func TestAlwaysWrongVoterNeverGainsWeight(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	for range 300 {
		labels, voters := 2*random.IntN(2), 2+random.IntN(4)
		wrong := random.IntN(voters)
		set := make(weight.ValidationSet, 1+random.IntN(40))
		for k := range set {
			set[k] = weight.Row{Label: labels - 1, Density: []float64{2}} // the right number is 0
			for j := range voters {
				b := yes(0.5 + random.Float64()/2)
				if j == wrong {
					b = yes(random.Float64() / 2)
				}
				if labels == 0 {
					b = vote.Ballot{Number: b.Probabilities[0]}
				}
				b.Weight = random.ExpFloat64()
				set[k].Votes = append(set[k].Votes, b)
			}
		}
		if trust := set.FitWeights(voters); trust[wrong] > 1 {
			t.Fatalf("voter %d is always wrong, and the trust is %v: %+v", wrong, trust, set)
		}
		credit := set.Credit(voters, 1)
		if credit[wrong][0] > credit[(wrong+1)%voters][0] {
			t.Fatalf("voter %d is always wrong, and the credit is %v", wrong, credit)
		}
	}
}

func TestFitSelfWeightAndCompareWithTeam(t *testing.T) {
	for _, c := range []struct {
		name             string
		rows             int
		ownOff, teamBias float64
		least, most      float64
		isTeamBetter     bool
	}{
		{"the team has other numbers", 30, 0.3, 5, 0.9, 1, false},
		{"the own model is poor", 300, 2, 0, 0, 0.1, true},
		{"both are as wrong, in other ways", 3000, 1, 1, 0.4, 0.6, false},
		{"a small difference on few rows", 20, 0.2, 0.2, 0, 0.4, false},
	} {
		random := rand.New(rand.NewPCG(1, 1))
		set, team := make(weight.ValidationSet, c.rows), make([]vote.Result, c.rows)
		for k := range set {
			own := vote.Ballot{Number: c.ownOff * random.NormFloat64()}
			set[k] = weight.Row{Label: -1, Number: random.NormFloat64(), Votes: ballots{own}, Density: []float64{2}}
			team[k].Number = c.teamBias
		}
		if part := set.FitSelfWeight(team); part < c.least || part > c.most || set.FavoursEnsemble(team) != c.isTeamBetter {
			t.Errorf("%s: the own part is %.2f, and the team is better: %v", c.name, part, set.FavoursEnsemble(team))
		}
	}
}

func TestFavoursEnsembleAccountsForRepeatedRowsOfAPerson(t *testing.T) {
	const persons, rowsOfEach, teams = 60, 10, 200
	verdicts := func(teamOff float64) (reported int) {
		for seed := range uint64(teams) {
			random := rand.New(rand.NewPCG(seed, 1))
			var set weight.ValidationSet
			var team []vote.Result
			for person := range persons {
				own, joint := vote.Ballot{Number: random.NormFloat64()}, vote.Result{Number: teamOff * random.NormFloat64()}
				for range rowsOfEach {
					set = append(set, weight.Row{Label: -1, Number: 0.1 * random.NormFloat64(), Votes: ballots{own}, Case: 1 + person})
					team = append(team, joint)
				}
			}
			if set.FavoursEnsemble(team) {
				reported++
			}
		}
		return reported
	}
	if reported := verdicts(1); reported > teams/10 {
		t.Errorf("the team is as good as the own model, but %d of %d have a verdict", reported, teams)
	}
	if reported := verdicts(0.5); reported < teams*9/10 {
		t.Errorf("the team is off half as far, but only %d of %d have a verdict", reported, teams)
	}
}
