// Package audit finds the members whose models fail on rows with known targets, where most of the team does better. It
// uses no network, clock or file.
//
// A model's gain is how far its mean loss lies below that of the best constant prediction. The loss is the Brier score,
// or in regression the absolute error. A member is audited on the rows that it can be expected to know, and is muted if
// both of these hold:
//
//  1. It is beaten: another model is significantly better, and has more than four times its gain. In classification,
//     the member also has at most 90% of that model's balanced accuracy above chance. So nobody is muted
//     for poor calibration alone, such as balanced class weights cause. The Brier score of a member without
//     probabilities rests on made-up ones, so there the factor of four must hold for that accuracy, too.
//  2. There is a quorum: more than half of the team has a positive gain that exceeds the member's. That may be
//     counted with or without copies: in a class, all the honest members may have the same model.
//
// Centroids can hide most of a sound model's gain. So on them alone, a member is spared if it predicts much like those who
// beat it: see agreement.go. The quorum keeps one node's table from muting teammates whose populations merely differ from it.
// docs/development/decisions/faults.md has the measurements.
package audit

import (
	"cmp"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/node/vote"
	"caucus/node/vote/weight"
)

const (
	minGainShare     = 0.25 // a member with less than this share of a better model's gain is beaten
	minAccuracyShare = 0.9  // unless it has more than this share of that model's balanced accuracy above chance
	significantZ     = 2    // standard errors by which that model must be better, in a paired test
)

// Evidence has two sets of votes on the same rows, since leakage can flatter a model but never harm it.
type Evidence struct {
	Audited   weight.ValidationSet // the votes that may count against their own member
	Witnesses weight.ValidationSet // the votes that may count against other members, because they are free of leakage

	Seats VoterShares
}

// VoterShares has each voter's part in a majority: 1, or 1/n for each of n copies of a model, or 0 if it cannot vote.
type VoterShares []float64

// Share returns which share of the team some voters are, if copies count once, and if each member counts.
func (s VoterShares) Share(voters []bool) (ofModels, ofMembers float64) {
	members := 0.0
	for j, seat := range s {
		if seat > 0 {
			members++
		}
		if seat > 0 && voters[j] {
			ofModels += seat
			ofMembers++
		}
	}
	return ofModels / max(floats.Sum(s), 1), ofMembers / max(members, 1)
}

// Skill says how much better a model is than the best constant prediction.
type Skill struct {
	Gain     float64 // as a share of that prediction's loss
	Accuracy float64 // balanced accuracy above chance; 0 in regression
}

// A Verdict is the result for one member. It is the zero value if too few rows could be used.
type Verdict struct {
	IsBeaten  bool
	HasQuorum bool
	Skill     Skill
	Rival     Skill // of the best model that beats it

	Rows     int     // number of rows that it was audited on
	Loss     float64 // its mean loss on them
	Baseline float64 // that of the best constant prediction
	Best     int     // the other voter with the lowest loss
	BestLoss float64

	isLabelOnly bool // it gave no probabilities
}

// IsFarBelow reports whether the gap to a rival is large enough to mute the member.
func (v Verdict) IsFarBelow(rival Skill) bool {
	accuracyShare := minAccuracyShare
	if v.isLabelOnly {
		accuracyShare = minGainShare
	}
	isInaccurate := v.Skill.Accuracy <= accuracyShare*max(rival.Accuracy, 0)+vote.Epsilon
	return isInaccurate && v.Skill.Gain < minGainShare*max(rival.Gain, 0)
}

// Run returns a verdict for each voter.
func Run(e Evidence) []Verdict {
	verdicts := make([]Verdict, len(e.Seats))
	for j := range verdicts {
		verdicts[j] = e.verdict(j)
	}
	return verdicts
}

func (e Evidence) verdict(voter int) Verdict {
	var audited, witnesses weight.ValidationSet
	for k, row := range e.Audited {
		if row.IsFairTo(voter) {
			audited = append(audited, row)
			witnesses = append(witnesses, e.Witnesses[k])
		}
	}
	if len(audited) < weight.MinRows || len(e.Seats) == 1 {
		return Verdict{}
	}
	baseline := baselineLosses(audited, voter)
	own := lossesOf(audited, voter, baseline)
	v := Verdict{Rows: len(own), Loss: stat.Mean(own, nil), Baseline: stat.Mean(baseline, nil), Best: -1}
	gain := func(loss float64) float64 { return (v.Baseline - loss) / cmp.Or(v.Baseline, 1) }
	v.Skill = Skill{gain(v.Loss), accuracyAboveChance(audited, voter)}
	v.isLabelOnly = !slices.ContainsFunc(audited, func(row weight.Row) bool { return !row.Votes[voter].LabelOnly })
	isAhead := make([]bool, len(e.Seats)) // whether a voter beats both the member and the baseline
	for i := range e.Seats {
		if i == voter {
			continue
		}
		other := lossesOf(witnesses, i, baseline)
		loss := stat.Mean(other, nil)
		if v.Best < 0 || loss < v.BestLoss {
			v.Best = i
			v.BestLoss = loss
		}
		isAhead[i] = loss < min(v.Loss, v.Baseline)
		rival := Skill{gain(loss), accuracyAboveChance(witnesses, i)}
		if v.IsFarBelow(rival) && weight.ZScore(floats.SubTo(other, own, other)) > significantZ {
			if !v.IsBeaten || rival.Gain > v.Rival.Gain {
				v.Rival = rival
			}
			v.IsBeaten = true
		}
	}
	if v.IsBeaten && isOnCentroids(audited, voter) && agrees(audited, witnesses, voter, isAhead) {
		v.IsBeaten = false
	}
	ofModels, ofMembers := e.Seats.Share(isAhead)
	v.HasQuorum = max(ofModels, ofMembers) > 0.5+vote.Epsilon
	return v
}

// accuracyAboveChance returns how far a voter's balanced accuracy lies above that of guessing. A missing vote counts as
// a guess. In regression, it is 0.
func accuracyAboveChance(rows weight.ValidationSet, voter int) (above float64) {
	counts := map[int]float64{}
	for _, row := range rows {
		counts[row.Label]++
	}
	chance := 1 / float64(len(counts))
	for _, row := range rows {
		b := &row.Votes[voter]
		switch share := chance / counts[row.Label]; {
		case row.Label < 0 || b.Abstain != "":
		case b.Label == row.Label:
			above += share * (1 - chance)
		default:
			above -= share * chance
		}
	}
	return above
}

// lossesOf returns a voter's loss on each row. Where it has no vote, it gets the loss of the baseline.
func lossesOf(rows weight.ValidationSet, voter int, baseline []float64) []float64 {
	losses := slices.Clone(baseline)
	for k := range rows {
		if b := &rows[k].Votes[voter]; b.Abstain == "" {
			losses[k] = rows[k].Loss(b.ForPooling(), b.Number)
		}
	}
	return losses
}

// constantPrediction returns the best one: the class frequencies, or the median. The voter must have voted on the first row.
func constantPrediction(rows weight.ValidationSet, voter int) (b vote.Ballot) {
	b.Probabilities = make([]float64, len(rows[0].Votes[voter].Probabilities))
	targets := make([]float64, len(rows))
	for k, row := range rows {
		targets[k] = row.Number
		if row.Label >= 0 {
			b.Probabilities[row.Label] += 1 / float64(len(rows))
		}
	}
	slices.Sort(targets)
	b.Number = stat.Quantile(0.5, stat.Empirical, targets, nil)
	return b
}

func baselineLosses(rows weight.ValidationSet, voter int) []float64 {
	constant, losses := constantPrediction(rows, voter), make([]float64, len(rows))
	for k := range rows {
		losses[k] = rows[k].Loss(constant.Probabilities, constant.Number)
	}
	return losses
}
