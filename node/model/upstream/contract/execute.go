package contract

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/wire"
)

const bisectBudget = 60 // extra requests allowed for bisecting one refused batch

// An Executor follows a contract, or abstains.
type Executor struct {
	Contract
	Server wire.Endpoint

	OnSend    func(rows int)
	OnNoRoute func()                 // the server no longer has the route or the method
	OnNoVote  func(wire.Reply) Reply // returns the contract's Reply, perhaps with a new shape for this one
}

// Predict returns a vote or an abstention for each row. An error means that the server is unreachable, or denies access.
func (e *Executor) Predict(ctx context.Context, rows []ml.Row) (predictions []ml.Prediction, err error) {
	predictions = make([]ml.Prediction, len(rows))
	values := make([][]any, len(rows))
	var complete, incomplete []int
	for i, row := range rows {
		values[i], err = e.Values(row)
		switch {
		case e.Reply.Problem != "":
			predictions[i].Abstain = wire.ErrorFor(ctx, wire.Refuse("%s", e.Reply.Problem)).Error()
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
	sorted := e.Batch(table.Pick(values, order)...)
	answers := make([]ml.Prediction, len(order))
	ctx, stop := e.Server.WhileResponsive(ctx)
	defer stop()
	err = InBatches(ctx, answers, e.Request.BatchSize(), func(start, end int) error {
		budget := bisectBudget
		return e.ask(ctx, sorted.Slice(start, end), answers[start:end], &budget)
	})
	for i, index := range order {
		predictions[index] = answers[i]
	}
	return predictions, err
}

// ask fills answers with the server's predictions for b. If the server refuses the batch, ask bisects it to isolate the
// bad rows, using at most *budget extra requests. An error means that it is unreachable, or denies access.
func (e *Executor) ask(ctx context.Context, b wire.Batch, answers []ml.Prediction, budget *int) error {
	if ctx.Err() == nil { // otherwise the request fails before it is sent
		e.OnSend(len(b.Rows))
	}
	replies, err := e.Request.Ask(ctx, e.Server, b)
	switch no := wire.AsRefusal(err); {
	case err == nil:
		for i, reply := range replies {
			answers[i] = e.vote(ctx, reply)
		}
	case no == nil, no.Denied:
		return err
	case no.Busy:
		abstain(ctx, answers, err)
		return nil
	case no.Kind == wire.NoRoute:
		e.OnNoRoute()
		abstain(ctx, answers, err)
	case len(b.Rows) > 1 && *budget > 1:
		*budget -= 2
		return e.bisect(ctx, b, answers, budget)
	default:
		abstain(ctx, answers, err)
	}
	if len(b.Rows) == 1 && answers[0].Abstain != "" {
		if again, ok := withoutMarkers(b, e.Card.Columns); ok {
			return e.ask(ctx, again, answers, budget)
		}
	}
	return nil
}

func (e *Executor) bisect(ctx context.Context, b wire.Batch, answers []ml.Prediction, budget *int) error {
	half := len(b.Rows) / 2
	first := e.ask(ctx, b.Slice(0, half), answers[:half], budget)
	second := e.ask(ctx, b.Slice(half, len(b.Rows)), answers[half:], budget)
	switch {
	case first != nil && second != nil:
		return first
	case first != nil:
		abstain(ctx, answers[:half], first)
	case second != nil:
		abstain(ctx, answers[half:], second)
	}
	return nil
}

func (e *Executor) vote(ctx context.Context, reply wire.Reply) ml.Prediction {
	p, err := e.Reply.Read(reply, e.Card)
	if err != nil {
		p, err = e.OnNoVote(reply).Read(reply, e.Card)
	}
	if err == nil {
		return p
	}
	if e.Request.Traits().Stated || errors.Is(err, ErrNoClasses) {
		return ml.Prediction{Abstain: WithoutQuote(err, reply).Error()}
	}
	return ml.Prediction{Abstain: wire.ErrorFor(ctx, wire.Refuse("%v", err)).Error()}
}

// WithoutQuote rewords an error of reading a reply, so that it has no text from that reply.
func WithoutQuote(err error, reply wire.Reply) error {
	const advice = `. Its owner can see the reply with "caucus probe"`
	if class, ok := errors.AsType[unmappedClassError](err); ok {
		return class
	}
	switch {
	case errors.Is(err, errUnmapped):
		return errors.New("the server returned a value that --reply-values does not map" + advice)
	case errors.Is(err, ErrAmbiguous), errors.Is(err, ErrNoClasses):
		return err
	case !errors.Is(err, ErrNoMatch):
		return errors.New("the server replied with success, but not with a valid prediction" + advice)
	case reply.Redirect != "":
		return errors.New("the server redirects to a page without a prediction, so its login may have expired" + advice)
	}
	return errors.New("the server replied with success, but no prediction was found" + advice)
}

// InBatches splits the rows into batches of at most batchSize, and calls ask concurrently to fill answers[start:end]. The
// rows of a failed batch become abstentions. It returns an error only if no row got an answer.
func InBatches(ctx context.Context, answers []ml.Prediction, batchSize int, ask func(start, end int) error) error {
	var group errgroup.Group
	group.SetLimit(wire.MaxConcurrent)
	for start := 0; start < len(answers); start += batchSize {
		end := min(start+batchSize, len(answers))
		group.Go(func() error {
			err := ask(start, end)
			if err != nil {
				abstain(ctx, answers[start:end], err)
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

func abstain(ctx context.Context, answers []ml.Prediction, err error) {
	err = wire.ErrorFor(ctx, err)
	no := wire.AsRefusal(err)
	for i := range answers {
		answers[i] = ml.Prediction{Abstain: err.Error(), IsBusy: no != nil && no.Busy}
	}
}
