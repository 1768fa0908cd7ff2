package upstream

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

const (
	classTrialRows  = 40
	maxTrialClasses = 10 // with more, each has too few rows
)

// verifyClasses predicts some training rows. If another order of the classes makes half of them correct in addition, it returns
// the classes in that order, and otherwise in the card's. It returns nil if it has too few rows to try.
func (s *Server) verifyClasses(ctx context.Context, f *candidate) []string {
	card := s.cardOf(f)
	t := s.trainingTrial(card, classTrialRows)
	if len(card.Labels) < 2 || len(card.Labels) > maxTrialClasses || len(t.rows) < classTrialRows {
		return nil
	}
	var predicted, truth []int
	correct := 0
	for i, row := range t.rows {
		a, err := s.askOne(ctx, f, row)
		p := a.toClass(card.Labels)
		if err != nil || p.Abstain != "" || t.answers[i].Label < 0 {
			continue
		}
		predicted, truth = append(predicted, p.Label), append(truth, t.answers[i].Label)
		if p.Label == t.answers[i].Label {
			correct++
		}
		if 2*correct > classTrialRows { // no order can gain enough
			return card.Labels
		}
	}
	order, matched := matchClasses(predicted, truth, len(card.Labels))
	if 2*(matched-correct) < classTrialRows {
		return card.Labels
	}
	return table.Pick(card.Labels, order)
}

// ClassNote tells how the server's class indexes are read, if no training rows have checked that. Otherwise it returns "".
func (s *Server) ClassNote() string {
	f := s.format.Load()
	card := s.cardOf(f)
	if f == nil || f.classOrder != nil || card.IsIris() || card.TakesFile() || f.style.countsFromOne(card.Labels) {
		return ""
	}
	isUnnamed := func(a answer) bool {
		isIndex := isNumber(a.label) || a.label == "True" || a.label == "False" || a.label == "" && a.scores != nil
		return isIndex && !slices.Contains(card.Labels, a.label)
	}
	if len(card.Labels) < 2 || ml.AreNumbers(card.Labels) || !slices.ContainsFunc(f.answers, isUnnamed) {
		return ""
	}
	var pairs []string
	for i, label := range card.Labels[:min(len(card.Labels), 8)] {
		pairs = append(pairs, fmt.Sprintf("%d as %.40s", i, label))
	}
	return fmt.Sprintf("the node reads the server's predictions as class indexes: %s. If that is wrong, give their order with --label-names",
		strings.Join(pairs, ", "))
}

// matchClasses gives each predicted class a different true class, the most frequent pairs first. It also returns how many
// predictions that makes correct.
func matchClasses(predicted, truth []int, classes int) (order []int, correct int) {
	counts := make([]int, classes*classes)
	for i := range predicted {
		counts[predicted[i]*classes+truth[i]]++
	}
	pairs := indexes(len(counts))
	slices.SortStableFunc(pairs, func(a, b int) int { return counts[b] - counts[a] })
	order = slices.Repeat([]int{-1}, classes)
	for _, pair := range pairs {
		if from, to := pair/classes, pair%classes; order[from] < 0 && !slices.Contains(order, to) {
			order[from], correct = to, correct+counts[pair]
		}
	}
	return order, correct
}
