package consensus

import (
	"context"
	"errors"
	"slices"
	"time"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote"
)

// A member that misses its default timeout is slow. Later rounds skip its vote, unless that comes soon after the
// others. It is asked by one of them at a time, or the abandoned requests would keep it slow. That vote runs on after
// its round, and if it meets the timeout, the member is no longer slow.
//
// A request that sets a timeout, or is patient, neither marks nor skips a member.

var errSkipped = errors.New("it missed the timeout of an earlier request. To wait for it, use wait=all or a timeout")

func (r *Round) paceOf(m *team.Member) *team.Pace { return m.Pace(r.Rows.Len() > 1, r.isGuest) }

// timeVote sets v's ballots and latency, and records whether it is slow. limited is ctx with the round's timeout.
func (r *Round) timeVote(ctx, limited context.Context, v *voter, rows []ml.Row) (err error) {
	timeout, pace := r.timeoutFor(v.Member), r.paceOf(v.Member)
	switch {
	case v.IsFast:
		limited = ctx
	case timeout == 0 && pace.BeginLateVote():
		defer pace.EndLateVote()
		limited = context.WithoutCancel(ctx)
	case timeout == 0 && pace.IsSlow() && !r.options.WaitAll:
		return errSkipped
	}
	start := time.Now()
	v.ballots, err = v.Vote(limited, rows, timeout)
	v.took = time.Since(start)
	isLate := v.took >= v.DefaultTimeout(len(rows))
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
	mustWait := func(v voter) bool {
		if v.outcome != "" {
			return false
		}
		return v.Profile == nil || v.IsFast || r.timeoutFor(v.Member) != 0 || !r.paceOf(v.Member).IsSlow()
	}
	return !slices.ContainsFunc(r.voters, mustWait) && r.Counted() > 0
}

// stopEarly gives the pending voters an outcome, and returns true, if the round need not wait for them.
func (r *Round) stopEarly(waited time.Duration) bool {
	stopped := voter{outcome: api.Timeout, took: waited}
	switch {
	case r.options.WaitAll:
		return false
	case !r.Rows.IsBulk() && r.decided(0):
		stopped.notNeeded = true
		stopped.reason = "not needed: its vote cannot change the prediction"
	case r.onlySlowArePending():
		stopped.skipped = true
		stopped.reason = errSkipped.Error()
	default:
		return false
	}
	for i, v := range r.voters {
		if v.outcome == "" {
			stopped.Member = v.Member
			r.voters[i] = stopped
		}
	}
	return true
}

// skippedDoubt names the skipped members if their votes could change the prediction for a row. In regression, any
// vote could.
func (r *Round) skippedDoubt(row int) string {
	names := r.namesOf(func(v *voter) bool { return v.skipped })
	if names == nil || r.decided(row) {
		return ""
	}
	return "the prediction could change with " + phrase.Few(names) + ", skipped as slow"
}

// lostVotesNotes names the members that have shed a batch, or were skipped. Clients before 0.9.0 show notes, but know
// neither case.
func (r *Round) lostVotesNotes() (notes []string) {
	if !r.isBulk() {
		return nil
	}
	if names := r.namesOf(func(v *voter) bool { return v.outcome == api.Busy && v.ballots == nil }); names != nil {
		notes = append(notes, "too busy to vote: "+phrase.Few(names)+". Try again later, or send the password to wait in line")
	}
	if names := r.namesOf((*voter).wasBusyForSome); names != nil {
		notes = append(notes, "the model server of "+phrase.Few(names)+" was too busy for some rows. Try again later")
	}
	if names := r.namesOf(func(v *voter) bool { return v.skipped }); names != nil {
		notes = append(notes, "skipped as slow: "+phrase.Few(names)+". To wait for every vote, use wait=all or a timeout")
	}
	return notes
}

// wasBusyForSome reports whether v's model server has refused a row as too busy.
func (v *voter) wasBusyForSome() bool {
	return slices.ContainsFunc(v.ballots, func(b vote.Ballot) bool { return b.IsBusy })
}

func (r *Round) namesOf(matches func(*voter) bool) (names []string) {
	for i := range r.voters {
		if matches(&r.voters[i]) {
			names = append(names, r.voters[i].Name)
		}
	}
	return names
}
