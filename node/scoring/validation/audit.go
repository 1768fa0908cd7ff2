package validation

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/scoring/audit"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// trainingRows returns the votes on this node's table: on its centroids if a teammate could be asked only about those.
func (r *Result) trainingRows() []Row {
	if len(r.Centroids) > 0 {
		return r.Centroids
	}
	return mostVoted(r.table)
}

// audit returns each voter's verdict on the labelled rows and, unless the team disputes it, on this node's table.
// A sound model can fail on centroids, so one that has predicted the real rows passes if it does well there.
func (r *Result) audit() []audit.Verdict {
	verdicts := r.auditOn(r.trainingRows())
	sample := sampleOf(r.table)
	hasRealRows := sample != nil || slices.ContainsFunc(r.View.Voters, (*team.Member).HasLentModel)
	if len(r.Centroids) == 0 || !hasRealRows {
		return verdicts
	}
	for j, onRows := range r.auditOn(mostVoted(r.table)) {
		passes := onRows.Rows > 0 && !onRows.IsBeaten && !onRows.IsFarBelow(verdicts[j].Rival)
		if passes && (r.View.Voters[j].HasLentModel() || coversSample(sample, j, r.credibility[j])) {
			verdicts[j] = onRows
		}
	}
	return verdicts
}

func (r *Result) auditOn(training []Row) []audit.Verdict {
	e := audit.Evidence{Seats: r.seats()}
	for _, row := range r.labelled() {
		e.Audited = append(e.Audited, r.onlyVotes(row, r.isAuditable))
		e.Witnesses = append(e.Witnesses, r.onlyVotes(row, r.isWitness))
	}
	if r.tableDoubt != "" {
		return audit.Run(e)
	}
	// The table cannot testify against its own model. Nor need it against the out-of-fold votes of a teammate, whose
	// learned weight is fitted on them.
	isAuditable := func(row Row, j int) bool {
		return j > 0 && r.isAuditable(row, j) && !r.isUsable(vote.LowerWeight, row, j)
	}
	for _, row := range training {
		e.Audited = append(e.Audited, r.onlyVotes(row, isAuditable))
		e.Witnesses = append(e.Witnesses, r.onlyVotes(r.withTableMates(row), r.isWitness))
	}
	return audit.Run(e)
}

func (r *Result) isWitness(row Row, voter int) bool { return r.isUsable(vote.JoinEnsemble, row, voter) }

func (r *Result) isAuditable(row Row, voter int) bool {
	return r.isUsable(vote.JoinEnsemble|vote.UpperBound, row, voter)
}

// onlyVotes returns the row without the votes that keep rejects.
func (r *Result) onlyVotes(row Row, keep func(Row, int) bool) weight.Row {
	kept := row.Row
	kept.Votes = slices.Clone(row.Votes)
	for j := range kept.Votes {
		if !keep(row, j) {
			kept.Votes[j] = NoVote
		}
	}
	return kept
}

// withTableMates gives this node's vote on a centroid to the teammates that cross-validate on the same table, since
// they are not asked about centroids. Their votes on the real rows would be unfair to those who are.
func (r *Result) withTableMates(row Row) Row {
	if row.Votes[0].Origin != vote.Centroid {
		return row
	}
	row.Votes = slices.Clone(row.Votes)
	for j, m := range r.View.Voters {
		if row.Votes[j].Abstain != "" && m.CanVote() && r.credibility[j].origin(OriginOnTrainingRows(m)).Allows(vote.LowerWeight) {
			row.Votes[j] = row.Votes[0]
		}
	}
	return row
}

// mute returns the members that an audit mutes, and the verdicts to remember. A trusted member is never muted.
func (r *Result) mute(audited []audit.Verdict) (muted team.IDs, verdicts map[identity.ID]team.Verdict) {
	v := r.View
	verdicts = map[identity.ID]team.Verdict{}
	for _, m := range v.Known() {
		var now audit.Verdict
		if j := slices.Index(v.Voters, m); j >= 0 {
			now = audited[j]
		}
		earlier, hasFailed := v.Learned.Verdicts[m.ID]
		switch {
		case now.IsBeaten && now.HasQuorum:
			verdicts[m.ID] = r.newVerdict(m, now)
		case hasFailed && r.stands(m, earlier, now):
			verdicts[m.ID] = earlier
		default:
			continue
		}
		if !m.IsTrusted {
			muted = append(muted, m.ID)
		}
	}
	return muted, verdicts
}

// newVerdict records that m has failed this audit. If that confirms an earlier verdict, it rests on the voters of both.
func (r *Result) newVerdict(m *team.Member, now audit.Verdict) team.Verdict {
	verdict := team.Verdict{Model: m.ModelHash(), Rival: team.Skill(now.Rival)}
	earlier, hasFailed := r.View.Learned.Verdicts[m.ID]
	for _, other := range r.View.Known() {
		if other.CanVote() || hasFailed && earlier.RestsOn(other.ID) {
			verdict.Present = append(verdict.Present, other.ID)
		}
	}
	slices.Sort(verdict.Present)
	return verdict
}

// stands reports whether an earlier verdict against m outlasts an audit that has not confirmed it. It does while part of
// its evidence is missing, or a faulty member would regain its weight whenever an honest one closes a laptop.
func (r *Result) stands(m *team.Member, earlier team.Verdict, now audit.Verdict) bool {
	if !m.CanVote() || m.OtherTask != "" {
		return true
	}
	present, absent := r.attendance(earlier)
	lacksVotes := r.Failed || r.View.Self.IsCrossValidating()
	switch {
	case absent == 0 && !lacksVotes:
		return false
	case now.Rows == 0: // the verdict says nothing about another model
		return earlier.Model == 0 || earlier.Model == m.ModelHash()
	case now.IsBeaten:
		return true
	}
	othersAreMajority := 2*(present-1) > present+absent
	return (lacksVotes || !othersAreMajority) && now.IsFarBelow(audit.Skill(earlier.Rival))
}

// attendance counts the members with this node's task that can vote now, and those that cannot although the verdict
// rests on them. Other absent members do not count: they would preserve a verdict of the first few who reconnect after
// a restart, which the rest has since overruled.
func (r *Result) attendance(verdict team.Verdict) (present, absent int) {
	for _, m := range r.View.Known() {
		switch {
		case m.OtherTask != "":
		case m.CanVote():
			present++
		case verdict.RestsOn(m.ID):
			absent++
		}
	}
	return present, absent
}

// auditFigures returns the evidence against each muted member. Only the node's owner may see it, since exact losses can
// reveal the targets of a hidden test.
func (r *Result) auditFigures() (notes note.List) {
	for j, m := range r.View.Voters {
		verdict := r.verdicts[j]
		if !r.Learned.FailsAudit(m) || verdict.Rows == 0 {
			continue
		}
		onCentroids := j > 0 && len(r.Centroids) > 0
		isStandIn := onCentroids && verdict.Best == 0 && !ml.IsBuiltIn(r.View.Self.Model)
		notes = append(notes, note.AuditFigures.With(
			"member", m.Name, "rows", verdict.Rows, "number", r.View.Self.Number != nil, "loss", verdict.Loss,
			"best", r.View.Voters[verdict.Best].Name, "best_loss", verdict.BestLoss, "baseline", verdict.Baseline,
			"centroids", onCentroids, "stand_in", isStandIn))
	}
	return notes
}

// lowerByUpperBounds lowers the learned weight of each voter that does worse than the reference on rows that it may
// have trained on. Leakage can only flatter, so such errors are real. Only leak-free votes of the reference count, and
// each voter is compared with it alone, so a model that has memorised the rows costs nobody any weight.
func (r *Result) lowerByUpperBounds(learned []float64, rows []Row, reference int) {
	for j := range learned {
		var pairs weight.ValidationSet
		for _, row := range rows {
			if !r.isUsable(vote.UpperBound, row, j) || !row.IsFairTo(j) || !r.isUsable(vote.RaiseWeight, row, reference) {
				continue
			}
			pair := row.Row
			pair.Votes = []vote.Ballot{row.Votes[reference], row.Votes[j]}
			pair.Votes[0].Weight = 1
			pair.Votes[1].Weight = 1
			pairs = append(pairs, pair)
		}
		if pairs != nil {
			fitted := pairs.FitWeights(2)
			learned[j] = min(learned[j], learned[reference]*fitted[1]/fitted[0])
		}
	}
}

// addToBound counts a voter's vote on a row that it may have trained on. bound is nil before the first one.
func addToBound(bound *api.UpperBound, row Row, voter int) *api.UpperBound {
	if bound == nil {
		bound = &api.UpperBound{}
	}
	b := row.Votes[voter]
	bound.Counted++
	if b.Probabilities == nil {
		bound.Error += (row.lossOf(b) - bound.Error) / float64(bound.Counted)
	} else if b.Label == row.Label {
		bound.Correct++
	}
	return bound
}
