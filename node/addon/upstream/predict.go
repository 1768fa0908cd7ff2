package upstream

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"caucus/ml"
	"caucus/ml/table"
)

const (
	maxConcurrent = 8  // concurrent requests to one server
	bisectBudget  = 60 // extra requests allowed for bisecting one refused batch
)

// Predict asks the server about each row.
func (s *Server) Predict(ctx context.Context, rows []ml.Row) (predictions []ml.Prediction, err error) {
	defer func() { s.recordError(ctx, err) }()
	if len(rows) == 0 {
		return nil, nil
	}
	format, err := s.detectFormat(ctx, rows[0])
	if err != nil {
		return nil, err
	}
	if len(rows[0]) != format.width {
		return nil, refuse("%s takes %d features, not %d", s.base.Host, format.width, len(rows[0]))
	}
	predictions = make([]ml.Prediction, len(rows))
	converter, values := s.converter(format), make([][]any, len(rows))
	var complete, incomplete []int
	for i, row := range rows {
		values[i], err = converter.row(row)
		switch {
		case err != nil:
			predictions[i].Abstain = err.Error()
		case slices.Contains(values[i], nil):
			incomplete = append(incomplete, i)
		default:
			complete = append(complete, i)
		}
	}
	// Put rows with missing values last: many servers refuse a whole batch because of one missing value.
	order := append(complete, incomplete...)
	sorted, answers := batch{converter.inputs, table.Pick(values, order)}, make([]ml.Prediction, len(order))
	responsive, stop := s.base.WhileResponsive(ctx)
	defer stop()
	err = InBatches(answers, format.batchSize(), func(start, end int) error {
		budget := bisectBudget
		return s.ask(responsive, format, sorted.slice(start, end), answers[start:end], &budget)
	})
	for i, index := range order {
		predictions[index] = answers[i]
	}
	return predictions, err
}

// InBatches splits the rows into batches of at most batchSize, and calls ask concurrently to fill answers[start:end]. The
// rows of a failed batch become abstentions. It returns an error only if no row got an answer.
func InBatches(answers []ml.Prediction, batchSize int, ask func(start, end int) error) error {
	var group errgroup.Group
	group.SetLimit(maxConcurrent)
	for start := 0; start < len(answers); start += batchSize {
		end := min(start+batchSize, len(answers))
		group.Go(func() error {
			err := ask(start, end)
			if err != nil {
				abstain(answers[start:end], err)
			}
			return err
		})
	}
	err := group.Wait()
	if slices.ContainsFunc(answers, func(p ml.Prediction) bool { return p.Abstain == "" }) {
		return nil
	}
	return err
}

func abstain(answers []ml.Prediction, err error) {
	for i := range answers {
		answers[i] = ml.Prediction{Abstain: err.Error()}
	}
}

// ask fills answers with the server's predictions for b. If the server refuses the batch, ask bisects it to isolate the
// bad rows, using at most *budget extra requests. An error means that the server is unreachable or crashed.
func (s *Server) ask(ctx context.Context, f *candidate, b batch, answers []ml.Prediction, budget *int) error {
	s.Add(len(b.rows))
	replies, err := f.ask(ctx, s.base, b)
	no := asRefusal(err)
	if no != nil && no.kind == noRoute {
		s.refused.Store(f)
	}
	if half := len(b.rows) / 2; no != nil && no.kind > noRoute && !no.busy && half > 0 && *budget > 1 {
		*budget -= 2
		first := s.ask(ctx, f, b.slice(0, half), answers[:half], budget)
		second := s.ask(ctx, f, b.slice(half, len(b.rows)), answers[half:], budget)
		switch {
		case first != nil && second != nil:
			return first
		case first != nil:
			abstain(answers[:half], first)
		case second != nil:
			abstain(answers[half:], second)
		}
		return nil
	}
	if no == nil && err != nil {
		return err
	}
	if no != nil && !no.busy && len(b.rows) == 1 {
		if again, ok := withoutMarkers(b, s.Card().Columns); ok {
			return s.ask(ctx, f, again, answers, budget)
		}
	}
	if err != nil {
		abstain(answers, err)
		return nil
	}
	card := s.Card()
	labelOnly := !card.TakesFile() && f.scoresContradict(card.Labels)
	for i := range replies {
		a, err := f.style.parse(replies[i], card)
		if err != nil {
			answers[i].Abstain = err.Error()
			continue
		}
		if labelOnly {
			a.scores = nil
		}
		answers[i] = f.numbering.apply(a).toPrediction(card)
	}
	return nil
}
