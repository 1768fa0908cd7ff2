package weight

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/node/vote"
)

// A Formula holds the parameters for combining weighted ballots. Most are fitted on a ValidationSet.
type Formula struct {
	Labels      int     // number of the team's labels; 0 in regression
	Power       float64 // exponent that sharpens the mean probabilities (see ValidationSet.FitPower); 0 turns that off
	Skew        float64 // class imbalance: see [ClassImbalance]
	Margin      float64 // the team's measured 90% margin of error; 0 means the mean margin of the ballots
	TargetRange float64 // maximum minus minimum of the training targets; 0 if unknown
	IsFixed     bool    // the user has fixed the ballots' weights, so no fitted parameter applies

	SelfWeight float64   // share of the prediction reserved for this node's vote: see ValidationSet.FitSelfWeight
	Spread     ml.Spread // margin of error on this node's rows
	ForMe      bool      // --for me: keep SelfWeight even on a foreign row, or if the team favours a label unknown here
	HasStandIn bool      // SelfWeight was earned by another model on this node's table, so all with that table share it
	Fading
}

// Ensemble combines the ballots with no extra weight for this node's own vote. Classification averages the probabilities
// and makes them more confident (see Sharpen); regression takes a trimmed mean.
func (f Formula) Ensemble(ballots []vote.Ballot) vote.Result {
	weights, _ := vote.Weights(ballots)
	switch {
	case len(ballots) == 0:
		return vote.Result{Label: -1, Shares: make([]float64, f.Labels)}
	case f.IsFixed:
		return f.fixedMean(ballots)
	case f.Labels == 0:
		return f.number(ballots, weights, trimmedWeights(pooled(ballots, weights), weights), 0)
	}
	r := vote.Winner(ballots, weights, f.mean(ballots, weights))
	f.Sharpen(r.Shares, ballots, weights)
	return r
}

// Personalize shifts the ensemble's prediction towards this node's own vote. The team argument must be the result of Ensemble for
// the same ballots.
func (f Formula) Personalize(ballots []vote.Ballot, team vote.Result) vote.Result {
	own := slices.IndexFunc(ballots, func(b vote.Ballot) bool { return b.OwnRowScore > 0 })
	if own < 0 {
		return team
	}
	ownRowScore := ballots[own].OwnRowScore
	if !f.ForMe {
		ownRowScore *= seenLabelFactor(ballots[own], team)
		f.SelfWeight *= 1 - f.ShiftShare*ballots[own].Foreignness
	}
	selfWeight, side := ownRowScore*f.SelfWeight, selfShares(ballots, own, f.HasStandIn)
	var r vote.Result
	if f.Labels == 0 {
		selfWeight = max(selfWeight, ownRowScore*f.minSelfWeight(ballots[own], team))
		weights, _ := vote.Weights(ballots)
		trimmed := side
		if f.HasStandIn { // nobody has measured the models that share the self weight
			trimmed = trimmedWeights(ballots, side)
		}
		r = f.number(ballots, blend(weights, side, selfWeight), blend(team.Weights, trimmed, selfWeight), ownRowScore)
	} else {
		shares := floats.ScaleTo(make([]float64, f.Labels), 1-selfWeight, team.Shares)
		for i := range ballots {
			floats.AddScaled(shares, selfWeight*side[i], vote.Pooled(ballots, i))
		}
		r = vote.Winner(ballots, blend(team.Weights, side, selfWeight), shares)
	}
	r.SelfWeight = selfWeight
	return r
}

// minSelfWeight returns the least self weight that keeps the prediction within MaxShift of this node's vote; usually 0.
func (f Formula) minSelfWeight(own vote.Ballot, team vote.Result) float64 {
	limit := f.MaxShift + own.ExtraMargin
	apart := math.Abs(team.Number - own.Number)
	if f.MaxShift == 0 || apart <= limit {
		return 0
	}
	return 1 - limit/apart
}

// selfShares divides the self weight among this node and the teammates trained on the same table (equal PoolID), in
// proportion to their weights. If this node kept it all, a high self weight fitted to outvote one poor teammate would also
// silence the good ones. With byTable, an equal TableID is enough.
func selfShares(ballots []vote.Ballot, own int, byTable bool) []float64 {
	side := make([]float64, len(ballots))
	for i, b := range ballots {
		isPooled := b.PoolID != 0 && b.PoolID == ballots[own].PoolID
		sharesTable := byTable && b.TableID != 0 && b.TableID == ballots[own].TableID
		if i == own || isPooled || sharesTable {
			side[i] = max(b.Weight, tiny)
		}
	}
	floats.Scale(1/floats.Sum(side), side)
	return side
}

// blend returns (1-part)*weights + part*side.
func blend(weights, side []float64, part float64) []float64 {
	blended := floats.ScaleTo(make([]float64, len(weights)), 1-part, weights)
	floats.AddScaled(blended, part, side)
	return blended
}

// seenLabelFactor falls from 1 to 0 as the team gives more probability to labels that b's member was not trained on.
func seenLabelFactor(b vote.Ballot, team vote.Result) float64 {
	unseen := 0.0
	for _, l := range b.Unseen {
		unseen += team.Shares[l]
	}
	return min(max((unseenFadeEnd-unseen)/(unseenFadeEnd-unseenFadeStart), 0), 1)
}

// mean returns the weighted mean of the probabilities. A member cannot rule out a label that it was not trained on, so its
// ballot gives such a label unseenLabelShare times the team's mean probability.
func (f Formula) mean(ballots []vote.Ballot, weights []float64) []float64 {
	average := make([]float64, f.Labels)
	for i := range ballots {
		floats.AddScaled(average, weights[i], vote.Pooled(ballots, i))
	}
	shares := slices.Clone(average)
	for i, b := range ballots {
		toUnseen := 0.0
		for _, l := range b.Unseen {
			toUnseen += unseenLabelShare * average[l]
			shares[l] += weights[i] * unseenLabelShare * average[l]
		}
		floats.AddScaled(shares, -weights[i]*toUnseen, vote.Pooled(ballots, i))
	}
	return shares
}

// power returns the exponent with which Sharpen makes the mean probabilities more confident. It is f.Power for independent
// voters and balanced classes. It is lower if voters share a training table, since their agreement proves less. It is also
// lower for imbalanced classes, where sharpening would push every prediction towards the common label.
func (f Formula) power(ballots []vote.Ballot, weights []float64) float64 {
	pairs := 1 - floats.Dot(weights, weights)
	if pairs <= 0 || f.Power == 0 { // a single model needs no sharpening
		return 1
	}
	same := 0.0
	for i, a := range ballots {
		for j := 0; j < i && a.TableID != 0; j++ {
			if ballots[j].TableID == a.TableID {
				same += 2 * weights[i] * weights[j]
			}
		}
	}
	usual := 1 + (DefaultPower-1)*(1-f.Skew)
	return f.Power / DefaultPower * math.Pow(usual, 1-min(same/pairs, 1))
}

// ClassImbalance measures the class imbalance of y: 0 for equally frequent labels, and near 1 if one label has nearly
// all rows. It is 1 minus the square of the normalised Gini impurity, rounded to two decimals.
func ClassImbalance(y []int, labels int) float64 {
	if labels < 2 {
		return 0
	}
	shares := make([]float64, labels)
	for _, l := range y {
		shares[l] += 1 / float64(len(y))
	}
	even := (1 - floats.Dot(shares, shares)) / (1 - 1/float64(labels))
	return math.Round(100*(1-even*even)) / 100
}

// Sharpen adjusts the ballots' mean probabilities (shares) in place, since an average of independent voters is
// underconfident.
func (f Formula) Sharpen(shares []float64, ballots []vote.Ballot, weights []float64) {
	sharpen(shares, f.power(ballots, weights))
}

// sharpen raises shares to a power and normalises them again. A power above 1 makes them more confident.
func sharpen(shares []float64, power float64) {
	for l, share := range shares {
		shares[l] = math.Pow(max(share, 0), power)
	}
	floats.Scale(1/max(floats.Sum(shares), tiny), shares)
}

const tiny = 1e-100 // replaces 0 as a divisor
