package consensus

import (
	"context"
	"errors"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// A member that misses its default timeout is slow. Later rounds skip its vote, unless that comes soon after the
// others. It is asked by one of them at a time, or the abandoned requests would keep it slow. That vote runs on after
// its round, and if it meets the timeout, the member is no longer slow.
//
// A request that sets a timeout, or is patient, neither marks nor skips a member.

var errSkipped = errors.New("it missed the timeout of an earlier request. To wait for it, use wait=all or a timeout")

func (r *Round) paceOf(m *team.Member) *team.Pace { return m.Pace(r.Rows.Len() > 1, r.isGuest) }

// timeVote sets v's ballots and latency, and records whether it is slow. limited is ctx with the round's timeout.
func (r *Round) timeVote(ctx, limited context.Context, v *Voter, rows []ml.Row) (err error) {
	timeout, pace := r.timeoutFor(v.Member), r.paceOf(v.Member)
	switch {
	case v.IsFast:
		limited = ctx
	case timeout == 0 && pace.BeginLateVote():
		defer pace.EndLateVote()
		limited = context.WithoutCancel(ctx)
	case timeout == 0 && pace.IsSlow() && !r.Options.WaitAll:
		return errSkipped
	}
	start := time.Now()
	v.Ballots, err = v.Vote(limited, rows, timeout)
	v.Took = time.Since(start)
	isLate := v.Took >= v.DefaultTimeout(len(rows))
	switch {
	case v.IsFast: // a lent copy says nothing about its owner's node
	case err == nil && !isLate:
		pace.SetSlow(false)
	case err != nil && timeout == 0:
		if hasRoundExpired := limited.Err() == context.DeadlineExceeded && ctx.Err() == nil; isLate || hasRoundExpired {
			pace.SetSlow(true)
		}
	}
	return err
}

// onlySlowArePending reports whether the round may skip all the votes that it still waits for. It never ends without
// a vote.
func (r *Round) onlySlowArePending() bool {
	mustWait := func(v Voter) bool {
		if v.Outcome != "" {
			return false
		}
		return v.Profile == nil || v.IsFast || r.timeoutFor(v.Member) != 0 || !r.paceOf(v.Member).IsSlow()
	}
	return !slices.ContainsFunc(r.Voters, mustWait) && r.Counted() > 0
}

// stopEarly gives the pending voters an outcome, and returns true, if the round need not wait for them.
func (r *Round) stopEarly(waited time.Duration) bool {
	stopped := Voter{Outcome: api.Timeout, Took: waited}
	switch {
	case r.Options.WaitAll:
		return false
	case !r.Rows.IsBulk() && r.decided(0):
		stopped.NotNeeded = true
		stopped.Reason = "not needed: its vote cannot change the prediction"
	case r.onlySlowArePending():
		stopped.Skipped = true
		stopped.Reason = errSkipped.Error()
	default:
		return false
	}
	for i, v := range r.Voters {
		if v.Outcome == "" {
			stopped.Member = v.Member
			r.Voters[i] = stopped
		}
	}
	return true
}
