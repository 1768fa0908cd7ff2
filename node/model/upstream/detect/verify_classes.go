package detect

import (
	"context"
	"fmt"

	"caucus/ml/table"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/sniff"
)

const (
	classTrialRows   = 40
	classRowsAtFirst = 6  // for each class
	maxTrialClasses  = 10 // with more, each has too few rows
)

// verifyClasses predicts some training rows. If another order of the classes makes half of them correct in addition, it returns
// the classes in that order, and otherwise in the card's. It returns nil if it has too few rows to try.
// isConstant says that all rows got the same class and probabilities.
func (p *probe) verifyClasses(ctx context.Context) (classes []string, isConstant bool) {
	card := p.Card()
	if len(card.Labels) < 2 || len(card.Labels) > maxTrialClasses {
		return nil, false
	}
	if len(p.known.Training.trainingTrial(card, classTrialRows).Rows) < classTrialRows {
		return nil, false
	}
	// Each sample includes the smaller ones, and only a doubt needs the next.
	first := p.affordable(ctx, min(classRowsAtFirst*len(card.Labels), classTrialRows))
	for _, n := range []int{first, max(first, p.affordable(ctx, classTrialRows/2)), classTrialRows} {
		fit, ok := p.fitClasses(ctx, p.known.Training.trainingTrial(card, n))
		isConstant = fit.distinct == 1 && fit.votes == n
		isSettled := fit.distinct > 1 || p.run.isInspection // a Report tells of constant predictions itself
		switch {
		case 2*fit.gain >= classTrialRows:
			return table.Pick(card.Labels, fit.order), false
		case !ok:
			return nil, false
		case 8*fit.gain < n && isSettled:
			return card.Labels, false
		}
	}
	return card.Labels, isConstant
}

// A classFit compares a server's votes with the classes of training rows.
type classFit struct {
	order    []int // of the classes, as they fit best
	gain     int   // how many more votes are correct in that order
	votes    int
	distinct int // different votes
}

// fitClasses predicts the rows of t. isComplete is false if it was interrupted.
func (p *probe) fitClasses(ctx context.Context, t ordering.Trial) (_ classFit, isComplete bool) {
	var predicted, truth []int
	correct := 0
	distinct := map[string]bool{}
	for i, row := range t.Rows {
		vote, err := p.vote(ctx, row)
		isComplete = !isInterrupted(ctx, err)
		if !isComplete {
			break
		}
		if err != nil || t.Answers[i].Label < 0 {
			continue
		}
		predicted = append(predicted, vote.Label)
		truth = append(truth, t.Answers[i].Label)
		distinct[fmt.Sprint(vote.Label, vote.Probabilities)] = true
		if vote.Label == t.Answers[i].Label {
			correct++
		}
	}
	order, matched := sniff.MatchClasses(predicted, truth, len(t.Card.Labels))
	return classFit{order: order, gain: matched - correct, votes: len(predicted), distinct: len(distinct)}, isComplete
}
