package scoring

import (
	"context"
	"errors"
	"slices"

	"caucus/cluster/identity"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/scoring/collect"
	"caucus/node/scoring/sample"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
)

// Sending says whether teammates may see the features of a sample of the training rows.
type Sending struct {
	IsOn     bool                            // --send-rows
	Withheld []string                        // the features that stay blank, such as ids
	Wait     func(done <-chan struct{}) bool // reports whether the setting was saved, once that is known

	IsOutdated func() bool // reports whether the table's file has changed since it was read; may be nil
}

var errOutdated = errors.New("the table's file has changed or moved since the node read it. Restart the node")

// canSend reports whether --send-rows has an effect. Only out-of-fold votes show how this node's model does on its rows.
func (e *Evaluator) canSend(v *team.View) bool {
	hasOwnVotes := v.Self.HasFolds() || v.Self.IsCrossValidating()
	return hasOwnVotes && !e.Here && !v.Self.IsImageModel() && v.Role != api.Student
}

// remedy returns what the user can do about teammates that are scored only on centroids, or nil if that is done.
func (e *Evaluator) remedy(v *team.View) *advice.Advice {
	switch {
	case !e.canSend(v):
		return &advice.AskToLend
	case !e.Sending.IsOn, e.sampleErr != nil:
		return new(advice.SendRows.On(v.Address))
	}
	return nil
}

// sampleFor returns the table rows to send to the teammates in v, or nil if nobody needs them. They count against the
// user's budget only from then on.
func (e *Evaluator) sampleFor(ctx context.Context, v *team.View) []int {
	isNeeded := slices.ContainsFunc(v.Voters, func(m *team.Member) bool { return validation.NeedsSample(v, m) })
	maySend := e.Sending.IsOn && e.canSend(v) && v.Self.HasFolds()
	if !isNeeded || !maySend || !e.Sending.Wait(ctx.Done()) {
		return nil
	}
	e.admitRecipients(v)
	if e.sample == nil && e.recipients != nil {
		budget := sample.Budget{Folder: e.team.Folder, Target: e.Table.Target}
		if e.sample, e.sampleErr = budget.Take(sample.KeysOf(e.Table)); e.sampleErr != nil {
			e.team.Log.Warn("no rows are sent", "error", e.sampleErr)
		}
	}
	return e.sample
}

// admitRecipients adds the members that need the sample, unless rows may have been deleted from the file meanwhile.
func (e *Evaluator) admitRecipients(v *team.View) {
	var added []identity.ID
	for _, m := range v.Voters {
		if validation.NeedsSample(v, m) && !slices.Contains(e.recipients, m.ID) {
			added = append(added, m.ID)
		}
	}
	switch {
	case added == nil:
	case e.Sending.IsOutdated == nil || !e.Sending.IsOutdated():
		e.recipients = append(e.recipients, added...)
	case e.sampleErr != errOutdated:
		e.sampleErr = errOutdated
		e.team.Log.Warn("further members get no rows", "error", e.sampleErr)
	}
}

// askSample sends the sample to the teammates that need it, and adds their votes to those on the table rows inTable,
// which include the sample. It returns the rows on which they have voted.
func (e *Evaluator) askSample(
	ctx context.Context, v *team.View, sample, inTable []int, votes [][]vote.Ballot,
) (isSampled map[int]bool, _ error) {
	if sample == nil {
		return nil, nil
	}
	votesOn := map[int][]vote.Ballot{}
	for k, row := range inTable {
		votesOn[row] = votes[k]
	}
	lacksOwnVote := func(row int) bool { return votesOn[row][0].Abstain != "" }
	unvoted := slices.DeleteFunc(slices.Clone(sample), func(row int) bool { return !lacksOwnVote(row) })
	if err := e.holdOut(ctx, v, unvoted, votesOn); err != nil {
		return nil, err
	}
	sample = slices.DeleteFunc(slices.Clone(sample), lacksOwnVote)

	isSampled = map[int]bool{}
	for k, ballots := range e.votes.Ask(team.WithContentKind(ctx, api.SentSample), v, e.sampleQuery(v, sample)) {
		for j, b := range ballots {
			if b.Abstain != validation.NoVote.Abstain {
				votesOn[sample[k]][j] = b
				isSampled[sample[k]] = true
			}
		}
	}
	return isSampled, nil
}

// holdOut gives a built-in model its out-of-fold votes on further rows. In a large table it has them only for the rows
// with the lowest hashes, and a sample of those would reveal their targets.
func (e *Evaluator) holdOut(ctx context.Context, v *team.View, rows []int, votesOn map[int][]vote.Ballot) (err error) {
	if len(rows) == 0 || !train.IsFittedOn(v.Self.Model, e.Table) {
		return nil
	}
	if e.heldOutSample == nil {
		if e.heldOutSample, err = train.HoldOut(ctx, e.Table, v.Self.Model, rows); err != nil {
			return err
		}
	}
	for _, row := range rows {
		if votesOn[row][0], err = e.ownBallot(v, e.heldOutSample[row]); err != nil {
			return err
		}
		votesOn[row][0].Origin = vote.HeldOut
	}
	return nil
}

// sampleQuery returns the query for some table rows, without the withheld features.
func (e *Evaluator) sampleQuery(v *team.View, rows []int) collect.Query {
	all := e.tableRows(v, rows)
	var kept []int
	for j, name := range ml.Names(slices.Concat(e.Table.Columns, e.Table.Constant)) {
		if !slices.Contains(e.Sending.Withheld, name) {
			kept = append(kept, j)
		}
	}
	q := collect.Query{Name: "sample", IsPrivate: true}
	q.Names = input.NewNames(table.Pick(all.List, kept))
	for _, row := range all.Values {
		values := ml.Row(table.Pick(row, kept))
		q.Values = append(q.Values, values)
		q.Keys = append(q.Keys, collect.Hash(values))
	}
	recipients := e.recipients // the query may outlast this evaluation
	q.VoteSources = func(m *team.Member) []*team.Member {
		if !validation.NeedsSample(v, m) || !slices.Contains(recipients, m.ID) {
			return nil
		}
		return []*team.Member{m.VotingWith(nil)}
	}
	return q
}
