package consensus

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/queue"
	"caucus/node/team"
	"caucus/node/vote"
)

// A Voter is a member in a round, and what it answered.
type Voter struct {
	*team.Member
	Outcome string        // api.OK, api.Timeout and so on; empty while its reply is pending
	Reason  string        // why it did not vote
	Ballots []vote.Ballot // one for each row, if the outcome is api.OK
	Took    time.Duration

	Down      bool // it did not vote, and its model server is down
	NotNeeded bool // the round ended early, since this vote could not change the label
	Skipped   bool // the round ended early, since this member is slow

	Lacks          []string // the model's columns that no row has a value for, the most important first
	LacksKeyColumn bool     // the model is much worse without them
	Gaps           []string // for each row, its weight.Importance.UnmeasuredGap; nil if no row has one
	Lookup

	wasUnreached bool // see Round.askAgain
}

// Voted reports whether v voted on a row, and did not fail or abstain.
func (v *Voter) Voted(row int) bool { return v.Outcome == api.OK && v.Ballots[row].Abstain == "" }

// WasBusyForSome reports whether v's model server has refused a row as too busy.
func (v *Voter) WasBusyForSome() bool {
	return slices.ContainsFunc(v.Ballots, func(b vote.Ballot) bool { return b.IsBusy })
}

func (r *Round) canAsk(m *team.Member) bool {
	m, whyNot := r.answerer(m)
	return whyNot == "" && m.CanVote()
}

// answerer chooses whether to ask m's node or the local copy of its model in this round, or returns why neither is asked.
func (r *Round) answerer(m *team.Member) (_ *team.Member, whyNot string) {
	o := &r.Options
	if r.excludes(m) {
		return m, "its weight is 0"
	}
	if reason := o.LeftOut[m.Name]; reason != "" {
		return m, reason
	}
	if o.Here {
		m, whyNot = r.View.LocalVoter(m)
	} else if o.OutOfFold && m.VotingWith(nil).CanVote() {
		m = m.VotingWith(nil)
	}
	if o.OutOfFold {
		m = m.OutOfFold()
	}
	if o.Internal && m.Profile != nil && m.MaxRows > 0 {
		whyNot = cmp.Or(whyNot, "it predicts only a few rows at a time")
	}
	return m, whyNot
}

// askVoter fills v with its member's votes on rows that are already in that member's column order. The second context adds the
// round's timeout to ctx.
//
// A vote must fit into the 4 KB stack of a new goroutine, since growing it slows /consensus by up to 20%. So v is a
// pointer, and the functions on the way to the model leave their other work to helpers.
func (r *Round) askVoter(ctx, limited context.Context, v *Voter, given []ml.Row) {
	if !r.prepare(v, given) {
		return
	}
	given = v.Received(given)
	err := r.timeVote(ctx, limited, v, given)
	r.setOutcome(limited, v, given, err)
}

// setOutcome interprets v's ballots, or the error of its vote.
func (r *Round) setOutcome(limited context.Context, v *Voter, given []ml.Row, err error) {
	m, ballots := v.Member, v.Ballots
	if !r.Options.IsOwner {
		r.View.HideReasons(m, ballots)
	}
	switch {
	case errors.Is(err, errSkipped):
		v.Outcome, v.Reason = api.Timeout, err.Error()
		v.Skipped = true
	case errors.Is(err, queue.ErrBusy):
		v.Outcome, v.Reason = api.Busy, err.Error()
	case errors.Is(err, team.ErrWentOffline):
		v.Outcome, v.Reason = api.Offline, err.Error()
	case errors.Is(err, context.DeadlineExceeded) || err != nil && limited.Err() != nil:
		v.Outcome, v.Reason = api.Timeout, "no response within "+v.Took.Round(100*time.Millisecond).String()
	case err != nil:
		v.Outcome, v.Reason = api.Error, err.Error()
	case !slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return b.Abstain == "" }):
		v.Outcome, v.Reason = api.Abstain, ballots[0].Abstain
		if ballots[0].IsBusy {
			v.Outcome = api.Busy
		}
	case v.ByID && m.Lacking(r.Rows.Names) != nil: // its model had all its columns when it gave these predictions
		for k := range ballots {
			ballots[k].MissingShare = 0
		}
	default:
		var loss float64
		v.Lacks, loss = m.Importance.MissingColumns(given)
		v.LacksKeyColumn = loss > 0
		for k, loss := range missingLosses(m, given, r.Options.WeighAlone) {
			ballots[k].MissingLoss = loss
		}
		v.Gaps = unmeasuredGaps(m, given)
	}
	v.Down = v.Outcome != api.OK && m.IsDown()
	v.wasUnreached = isUnreached(v.Outcome, err)
}

func unmeasuredGaps(m *team.Member, rows []ml.Row) (gaps []string) {
	for k, row := range rows {
		name := m.Importance.UnmeasuredGap(row)
		if name == "" {
			continue
		}
		if gaps == nil {
			gaps = make([]string, len(rows))
		}
		gaps[k] = name
	}
	return gaps
}

// missingLosses returns how much worse m's model is on each row for lack of features, or nil if on none.
func missingLosses(m *team.Member, rows []ml.Row, weighAlone bool) []float64 {
	if !weighAlone {
		return m.Importance.MissingLosses(rows)
	}
	losses := make([]float64, len(rows))
	for k := range rows {
		_, losses[k] = m.Importance.MissingColumns(rows[k : k+1])
	}
	return losses
}

// prepare chooses who answers for v's member, and reports whether to ask. If not, v says why.
func (r *Round) prepare(v *Voter, given []ml.Row) bool {
	m, whyNot := r.answerer(v.Member)
	var found Lookup
	if _, isStored := m.Model.(team.LentPredictions); isStored && !r.excludes(m) { // the call grows the stack
		m, found = r.fallBackToLiveModel(m, given)
	}
	switch {
	case whyNot != "":
		*v = Voter{Member: m, Outcome: api.NotAsked, Reason: "because " + whyNot}
	case found.NotLent > 0 && found.NotLent == len(given):
		*v = r.WithoutLentPredictions(m, found)
	case !m.CanVote():
		*v = Voter{Member: m, Lookup: found}
		v.Outcome, v.Reason = m.Absence()
	default:
		*v = Voter{Member: m, Outcome: api.OK, Lookup: found}
		return true
	}
	return false
}
