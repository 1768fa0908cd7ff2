package upstream

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"caucus/ml"
)

const (
	atOnce    = 8  // questions to one server
	maxHalves = 60 // more questions for one that was refused
)

// Predict asks the server about each row.
func (s *Server) Predict(ctx context.Context, rows []ml.Row) (predictions []ml.Prediction, err error) {
	defer func() { s.note(ctx, err) }()
	if len(rows) == 0 {
		return nil, nil
	}
	format, err := s.find(ctx, rows[0])
	if err != nil {
		return nil, err
	}
	if len(rows[0]) != format.width {
		return nil, refuse("%s predicts from %d values, not from %d", s.base.Host, format.width, len(rows[0]))
	}
	// Rows with gaps come last: many servers refuse all rows because of one gap.
	var order []int
	for _, gap := range []bool{false, true} {
		for i, row := range rows {
			if slices.ContainsFunc(row, ml.Value.IsUnknown) == gap {
				order = append(order, i)
			}
		}
	}
	sorted, answers := inOrder(rows, order), make([]ml.Prediction, len(rows))
	err = InParts(answers, format.most(), func(start, end int) error {
		more := maxHalves
		return s.ask(ctx, format, sorted[start:end], answers[start:end], &more)
	})
	predictions = make([]ml.Prediction, len(rows))
	for i, place := range order {
		predictions[place] = answers[i]
	}
	return predictions, err
}

// InParts asks about a number of rows at a time. If the server fails in the middle, the answers that are there count.
// It is an error if there are none.
func InParts(answers []ml.Prediction, most int, ask func(start, end int) error) error {
	var group errgroup.Group
	group.SetLimit(atOnce)
	for start := 0; start < len(answers); start += most {
		end := min(start+most, len(answers))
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

// ask asks about some rows. If the server refuses them all because of one, it goes on with halves until that row is
// alone. more is how many questions that may still cost. An error means that the server is away, or crashed.
func (s *Server) ask(ctx context.Context, f *guess, rows []ml.Row, answers []ml.Prediction, more *int) error {
	s.Add(len(rows))
	said, err := f.ask(ctx, s.base, rows)
	no := asRefusal(err)
	if half := len(rows) / 2; no != nil && no.telling > notHere && !no.busy && half > 0 && *more > 1 {
		*more -= 2
		first := s.ask(ctx, f, rows[:half], answers[:half], more)
		second := s.ask(ctx, f, rows[half:], answers[half:], more)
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
	if err != nil {
		abstain(answers, err)
		return nil
	}
	card := s.Card()
	for i := range said {
		if a, err := read(said[i], card); err != nil {
			answers[i].Abstain = err.Error()
		} else {
			answers[i] = f.numbering.named(a).fitting(card)
		}
	}
	return nil
}
