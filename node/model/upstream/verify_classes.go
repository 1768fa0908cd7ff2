package upstream

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/contract"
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
func (s *Server) verifyClasses(ctx context.Context, f *candidate) (classes []string, isConstant bool) {
	card := s.cardOf(f)
	if len(card.Labels) < 2 || len(card.Labels) > maxTrialClasses || len(s.trainingTrial(card, classTrialRows).Rows) < classTrialRows {
		return nil, false
	}
	// Each sample includes the smaller ones, and only a doubt needs the next.
	first := s.testSize(ctx, f, min(classRowsAtFirst*len(card.Labels), classTrialRows))
	for _, n := range []int{first, max(first, s.testSize(ctx, f, classTrialRows/2)), classTrialRows} {
		fit, ok := s.fitClasses(ctx, f, s.trainingTrial(card, n))
		isConstant = fit.distinct == 1 && fit.votes == n
		isSettled := fit.distinct > 1 || testRunOf(ctx).isInspection // a Report tells of constant predictions itself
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
func (s *Server) fitClasses(ctx context.Context, f *candidate, t ordering.Trial) (_ classFit, isComplete bool) {
	var predicted, truth []int
	correct, distinct := 0, map[string]bool{}
	for i, row := range t.Rows {
		p, err := s.predictOne(ctx, f, row)
		if isComplete = !isInterrupted(ctx, err); !isComplete {
			break
		}
		if err != nil || t.Answers[i].Label < 0 {
			continue
		}
		predicted, truth = append(predicted, p.Label), append(truth, t.Answers[i].Label)
		distinct[fmt.Sprint(p.Label, p.Probabilities)] = true
		if p.Label == t.Answers[i].Label {
			correct++
		}
	}
	order, matched := sniff.MatchClasses(predicted, truth, len(t.Card.Labels))
	return classFit{order: order, gain: matched - correct, votes: len(predicted), distinct: len(distinct)}, isComplete
}

// ClassNote tells how the server's class indexes are read, if no training rows have checked that. Otherwise it returns "".
func (s *Server) ClassNote() string {
	f := s.format.Load()
	card := s.cardOf(f)
	if f == nil || f.classOrder != nil || card.IsIris() || card.TakesFile() {
		return ""
	}
	reply := s.detected(f).Reply
	if reply.Problem != "" || len(reply.Shapes) == 0 || reply.Shapes[0].Values != nil || reply.Shapes[0].Positive != "" {
		return ""
	}
	isUnnamed := func(a contract.RawPrediction) bool {
		isIndex := contract.IsNumber(a.Label) || a.Label == "True" || a.Label == "False" || a.Label == "" && a.Scores != nil
		return isIndex && !slices.Contains(card.Labels, a.Label)
	}
	if len(card.Labels) < 2 || ml.AreNumbers(card.Labels) || !slices.ContainsFunc(s.answers(f), isUnnamed) {
		return ""
	}
	var pairs []string
	for i, label := range card.Labels[:min(len(card.Labels), 8)] {
		pairs = append(pairs, fmt.Sprintf("%d as %.40s", i, label))
	}
	return fmt.Sprintf("the node reads the server's predictions as class indexes: %s. If that is wrong, give their order with --label-names",
		strings.Join(pairs, ", "))
}
