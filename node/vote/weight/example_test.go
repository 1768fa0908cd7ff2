package weight_test

import (
	"fmt"

	"caucus/node/api"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// Three members vote on one row with the labels no (0) and yes (1). The first member is this node.
func Example() {
	ana := vote.Ballot{Label: 0, Probabilities: []float64{0.8, 0.2}}
	bo := vote.Ballot{Label: 1, Probabilities: []float64{0.1, 0.9}}
	cy := vote.Ballot{Label: 0, Probabilities: []float64{0.6, 0.4}, MissingShare: 0.5} // the row lacks half of what cy needs

	// 1. Weigh each vote: similarity x learned weight x coverage. Space.Locate finds the similarity, and
	// ValidationSet.FitWeights the learned weight.
	ballots := []vote.Ballot{
		weight.Weigh(api.Auto, ana, weight.Factors{Similarity: 0.3, Learned: 1, OwnRowScore: 1}),
		weight.Weigh(api.Auto, bo, weight.Factors{Similarity: 0.5, Learned: 1.2}),
		weight.Weigh(api.Auto, cy, weight.Factors{Similarity: 0.2, Learned: 1}),
	}

	// 2. Combine the votes. Their weighted mean for yes is 0.64, so bo outweighs the majority. The power sharpens that.
	f := weight.Formula{Labels: 2, Power: weight.DefaultPower, SelfWeight: 0.5}
	team := f.Ensemble(ballots)
	fmt.Printf("for anyone: weights %.2f, yes %.2f\n", team.Weights, team.Shares[1])

	// 3. The row resembles ana's data, so the self weight (see ValidationSet.FitSelfWeight) reserves half of the answer for ana.
	own := f.Personalize(ballots, team)
	fmt.Printf("for ana: weights %.2f, yes %.2f\n", own.Weights, own.Shares[1])

	// In regression, step 2 is a trimmed mean, which ignores the outlier 900. Step 3 gives 0.75 x 10 + 0.25 x 50.
	ballots = []vote.Ballot{{Number: 10, Weight: 1, OwnRowScore: 1}, {Number: 50, Weight: 1}, {Number: 900, Weight: 1}}
	f = weight.Formula{SelfWeight: 0.75}
	team = f.Ensemble(ballots)
	own = f.Personalize(ballots, team)
	fmt.Println("for anyone:", team.Number, team.Weights, "for ana:", own.Number, own.Weights)
	// Output:
	// for anyone: weights [0.30 0.60 0.10], yes 0.70
	// for ana: weights [0.65 0.30 0.05], yes 0.45
	// for anyone: 50 [0 1 0] for ana: 20 [0.75 0.25 0]
}
