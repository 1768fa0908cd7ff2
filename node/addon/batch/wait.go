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

// await returns the reply to a chunk, however slow the models are. It reports progress meanwhile, and fails if the node
// itself stops responding.
func (j *job) await(ctx context.Context, pending <-chan reply) reply {
	start := time.Now()
	for pause := firstProgress; ; pause = progressInterval {
		select {
		case r := <-pending:
			r.err = cmp.Or(r.err, checkVotes(r.Votes))
			return r
		case <-time.After(pause):
		}
		j.showWaiting(time.Since(start))
		if pause == firstProgress {
			continue
		}
		err := j.client.Ready(ctx)
		_, hasReplied := errors.AsType[*api.Problem](err)
		if err != nil && !hasReplied && len(pending) == 0 {
			return reply{err: err}
		}
	}
}

func (j *job) showWaiting(waited time.Duration) {
	if time.Since(j.waitShown) < progressInterval {
		return
	}
	advice := ""
	if j.waitShown.IsZero() && j.options.Timeout == "" {
		advice = " To skip slow members, use --timeout."
	}
	if j.waitShown.IsZero() && j.card.External {
		advice += " An app that is over its rate limit gets a minute to recover."
	}
	j.Say("%s done; waiting for votes for %v.%s", ml.CountRows(j.summary.resumed+j.summary.rows), waited.Round(time.Second), advice)
	j.waitShown = time.Now()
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
