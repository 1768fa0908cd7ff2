package metrics_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/scoring/metrics"
	"caucus/node/vote"
)

// classify scores three members that each know a row's class with the probability skill, and otherwise guess.
func classify(random *rand.Rand, rows int, skill float64) *metrics.Accumulator {
	board := metrics.New(members, []string{"0", "1"}, soft)
	for range rows {
		class := random.IntN(2)
		votes := make([]vote.Ballot, len(members))
		for i := range votes {
			label := random.IntN(2)
			if random.Float64() < skill {
				label = class
			}
			votes[i] = vote.Ballot{Label: label, Probabilities: []float64{float64(1 - label), float64(label)}, Weight: 1}
		}
		board.Add(strconv.Itoa(class), votes)
	}
	return board
}

// regress scores one member that explains the share skill of the target's variance.
func regress(random *rand.Rand, rows int, skill float64) *metrics.Accumulator {
	own := func(votes []vote.Ballot) vote.Result { return vote.Result{Number: votes[0].Number} }
	board := metrics.New(members[:1], nil, metrics.Ensembles{Joint: own})
	for range rows {
		signal := math.Sqrt(skill) * random.NormFloat64()
		target := signal + math.Sqrt(1-skill)*random.NormFloat64()
		board.Add(strconv.FormatFloat(target, 'f', 6, 64), []vote.Ballot{{Number: signal, Weight: 1}})
	}
	return board
}

func TestTheVerdictSaysIfNoModelBeatsTheBaseline(t *testing.T) {
	for _, c := range []struct {
		rule        string
		score       func(*rand.Rand, int, float64) *metrics.Accumulator
		rows        int
		skill       float64
		least, most int // how often in 100 tables it may say so
	}{
		{"guessed classes get the verdict", classify, 200, 0, 90, 100},
		{"an accuracy of 70% does not", classify, 200, 0.4, 0, 2},
		{"too few rows get no verdict", classify, 10, 0, 0, 0},
		{"a constant number gets the verdict", regress, 200, 0, 95, 100},
		{"an R² of 0.2 does not", regress, 200, 0.2, 0, 2},
	} {
		t.Run(c.rule, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 2))
			said := 0
			for range 100 {
				isNoBetter := func(f api.EvaluationFinding) bool { return f.Code == note.NoBetter.Code }
				if slices.ContainsFunc(c.score(random, c.rows, c.skill).Evaluation().Findings, isNoBetter) {
					said++
				}
			}
			if said < c.least || said > c.most {
				t.Errorf("said for %d of 100 tables, want %d to %d", said, c.least, c.most)
			}
		})
	}
}
