package batch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"caucus/ml"
	"caucus/node/api"
)

// ErrNoVotes means that no member predicted any row of a file, or of one chunk of it.
var ErrNoVotes = errors.New("no member voted")

const (
	firstProgress    = 2 * time.Second
	progressInterval = 15 * time.Second
)

// A PredictFunc replies to a chunk within this process.
type PredictFunc func(chunk api.Table) (api.ScoredTable, error)

func (f PredictFunc) overlaps() bool { return false }

func (f PredictFunc) send(ctx context.Context, request api.Table) waitFunc {
	return func(int) (api.ScoredTable, error) {
		if err := ctx.Err(); err != nil {
			return api.ScoredTable{}, err
		}
		return f(request)
	}
}

// A nodePredictor sends chunks to a node, and tells the user while it waits.
type nodePredictor struct {
	client *api.Client
	say    func(format string, args ...any)
	advice string    // ends the next message, and only that
	shown  time.Time // when it last printed one
}

// A response is the outcome of a request to a node.
type response struct {
	scored api.ScoredTable
	err    error
}

// overlaps is true, since two requests in flight double the speed.
func (p *nodePredictor) overlaps() bool { return true }

func (p *nodePredictor) send(ctx context.Context, request api.Table) waitFunc {
	responses := make(chan response, 1)
	go func() {
		scored, err := p.client.PredictTable(ctx, request)
		responses <- response{scored, err}
	}()
	return func(done int) (api.ScoredTable, error) { return p.await(ctx, responses, done) }
}

// await returns the reply to a chunk, however slow the models are. It reports progress meanwhile, and fails if the node
// itself stops responding.
func (p *nodePredictor) await(ctx context.Context, responses <-chan response, done int) (api.ScoredTable, error) {
	start := time.Now()
	for pause := firstProgress; ; pause = progressInterval {
		select {
		case r := <-responses:
			return r.scored, cmp.Or(r.err, checkVotes(r.scored.Votes))
		case <-time.After(pause):
		}
		p.showWaiting(done, time.Since(start))
		if pause == firstProgress {
			continue
		}
		err := p.client.Ready(ctx)
		_, hasReplied := errors.AsType[*api.Problem](err)
		if err != nil && !hasReplied && len(responses) == 0 {
			return api.ScoredTable{}, err
		}
	}
}

func (p *nodePredictor) showWaiting(done int, waited time.Duration) {
	if time.Since(p.shown) < progressInterval {
		return
	}
	p.say("%s done; waiting for votes for %v.%s", ml.CountRows(done), waited.Round(time.Second), p.advice)
	p.advice = ""
	p.shown = time.Now()
}

// waitingAdvice returns the sentences that end the first message about a slow reply.
func waitingAdvice(o api.Options, card api.Card) (advice string) {
	if o.Timeout == "" {
		advice = " To skip slow members, use --timeout."
	}
	if card.External {
		advice += " An app that is over its rate limit gets a minute to recover."
	}
	return advice
}

// checkVotes is failedVotes with advice for the command line. The chunk is not written, so --resume repeats it.
func checkVotes(votes []api.BatchVote) error {
	err := failedVotes(votes)
	if err == nil || !slices.ContainsFunc(votes, func(v api.BatchVote) bool { return v.Outcome != api.Busy }) {
		return err
	}
	return fmt.Errorf("%w. Check \"caucus members\", or allow a longer --timeout", err)
}

// failedVotes returns ErrNoVotes if every member failed on a chunk. An abstention is no failure: the next chunk may have
// rows that the model accepts.
func failedVotes(votes []api.BatchVote) error {
	responded := func(v api.BatchVote) bool { return api.Responded(v.Outcome, v.Down) }
	if len(votes) == 0 || slices.ContainsFunc(votes, responded) {
		return nil
	}
	var reasons []string
	for _, v := range votes {
		reasons = append(reasons, fmt.Sprintf("%s (%s)", v.Name, v.Reason))
	}
	return fmt.Errorf("%w: %s", ErrNoVotes, strings.Join(reasons, ", "))
}
