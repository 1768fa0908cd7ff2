package upstream

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
)

const (
	minTrialRows = 20
	goodFit      = 0.8 // with this correlation between predictions and target, no other order is tried
)

// verifyOrder checks the columns that are sent by position. It searches for a better order on one half of some training rows,
// and tests it on the other half: for a weak model, the best of many orders is often better by chance.
func (s *Server) verifyOrder(ctx context.Context, f *candidate) (ordering.Verdict, []ml.Column) {
	movable := s.byPosition(f)
	if len(movable) < 2 {
		return ordering.Untried, nil
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	m := untilBusy{Server: new(*s), stop: stop}
	m.state = &state{isTrial: true} // errors for wrong orders are not the server's
	m.format.Store(f)
	n, _ := ordering.Budget(&m)
	all := s.trainingTrial(m.Card(), n)
	if len(all.Rows) < minTrialRows {
		return ordering.Untried, nil
	}
	search, holdout := all.Halves()
	given := ordering.Indexes(f.width)
	fit := search.Correlation(ctx, &m, given)
	if fit >= goodFit && naming.IsNumbered(f.Columns) {
		return ordering.Right, nil
	}
	better := search.Improve(ctx, &m, fit, movable, ordering.Common(all.Card.Columns, movable))
	holdoutFit := holdout.Correlation(ctx, &m, given)
	if better != nil && ctx.Err() == nil && ordering.IsGain(holdoutFit, holdout.Correlation(ctx, &m, better), len(holdout.Rows)) {
		return ordering.Wrong, table.Pick(all.Card.Columns, better)
	}
	fit = (fit + holdoutFit) / 2
	best := slices.MaxFunc(all.Card.Columns, func(a, b ml.Column) int { return a.Tells - b.Tells })
	columnFit := math.Sqrt(float64(best.Tells) / 100)
	switch {
	case ctx.Err() != nil:
		return ordering.Untried, nil
	case fit < columnFit/2 && ordering.IsGain(fit, columnFit, len(all.Rows)) && !s.isImbalanced():
		return ordering.Wrong, nil
	case fit < ordering.ClearGain:
		return ordering.Unsure, nil
	}
	return ordering.Right, nil
}

// untilBusy ends a check at the server's rate limit, where the missing votes would look like a bad fit.
type untilBusy struct {
	*Server
	stop context.CancelFunc
}

func (m *untilBusy) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	votes, err := m.Server.Predict(ctx, rows)
	if slices.ContainsFunc(votes, func(p ml.Prediction) bool { return p.IsBusy }) {
		m.stop()
	}
	return votes, err
}

// isImbalanced reports whether one class has over 80% of the training rows. A correct model may then predict no other.
func (s *Server) isImbalanced() bool {
	counts := make([]int, len(s.table.Labels))
	for _, class := range s.table.Y {
		counts[class]++
	}
	return slices.ContainsFunc(counts, func(n int) bool { return 5*n > 4*s.table.Len() })
}

// trainingTrial returns up to n training rows with the card's columns, and their targets. It has no rows if the server is on
// another host, or the table lacks a column.
func (s *Server) trainingTrial(card ml.Card, n int) ordering.Trial {
	t := ordering.Trial{Card: card.Canonical()}
	t.Card.Columns = card.Columns
	if s.table == nil || card.Asks != "" {
		return t
	}
	var columns []int
	var others []dataset.UnusedColumn
	for _, c := range card.Columns {
		j := s.tableIndex(c)
		if j < 0 {
			unused, ok := s.table.FindUnused(c.Name)
			if !ok {
				return t
			}
			j = len(s.table.Columns) + len(others)
			others = append(others, unused)
		}
		columns = append(columns, j)
	}
	for _, i := range s.balancedSample(n) {
		row := s.table.Cells(i)
		for _, c := range others {
			row = append(row, c.Cell(i))
		}
		t.Rows = append(t.Rows, table.Pick(row, columns))
		if s.table.Numbers != nil {
			t.Answers = append(t.Answers, ml.Prediction{Number: s.table.Numbers[i]})
		} else {
			class := t.Card.Label(s.table.TargetText(i))
			t.Answers = append(t.Answers, ml.Prediction{Label: ml.MatchLabel(t.Card.Labels, class)})
		}
	}
	t.Rows = card.ReadTexts(t.Rows)
	return t
}

// balancedSample returns the indexes of up to n training rows in random order, with equally many of each class if possible.
func (s *Server) balancedSample(n int) []int {
	random := rand.New(rand.NewPCG(1, 2))
	rows := random.Perm(s.table.Len())
	if y := s.table.Y; y != nil {
		alternateClasses(rows, func(i int) int { return y[i] })
	}
	rows = rows[:min(n, len(rows))]
	return table.Pick(rows, random.Perm(len(rows)))
}

// alternateClasses sorts a permutation of row indexes, so that the classes take turns.
func alternateClasses[C comparable](rows []int, classOf func(row int) C) {
	seen, rank := map[C]int{}, make([]int, len(rows))
	for _, i := range rows {
		rank[i] = seen[classOf(i)]
		seen[classOf(i)]++
	}
	slices.SortFunc(rows, func(a, b int) int { return rank[a] - rank[b] })
}
