package validation

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/team"
	"caucus/node/team/compare"
	"caucus/node/vote"
)

// The sample is the part of Evidence.Table that teammates with other tables have predicted (--send-rows). It takes the
// place of the centroids. It is not among the labelled rows, which count as evidence against this node's own table.

// NeedsSample reports whether m can be scored on this node's rows only if it gets them, and may get them.
func NeedsSample(v *team.View, m *team.Member) bool {
	if !m.CanVote() || m.ID == v.Self.ID || m.Lends || m.HasLentModel() {
		return false
	}
	if m.Asks != "" {
		return false
	}
	if m.MaxRows > 0 { // as of a language model, whose requests cost money
		return false
	}
	origin := OriginOnTrainingRows(m)
	return origin == vote.OtherRows || origin == vote.Unchecked
}

// sampleOf returns the sampled ones of some table rows.
func sampleOf(table []Row) (sample []Row) {
	for _, row := range table {
		if row.IsSampled {
			sample = append(sample, row)
		}
	}
	return sample
}

// mostVoted returns the table rows that have the most voters: the sample if there is one, and otherwise all.
func mostVoted(table []Row) []Row {
	if sample := sampleOf(table); sample != nil {
		return sample
	}
	return table
}

// coversSample reports whether a voter has answered most of the sample, without having been trained on it.
func coversSample(sample []Row, voter int, credibility Credibility) bool {
	fair := 0
	for _, row := range sample {
		b := row.Votes[voter]
		if b.Abstain != NoVote.Abstain && credibility.origin(b.Origin).Allows(vote.JoinEnsemble) {
			fair++
		}
	}
	return 2*fair > len(sample)
}

// onlyOnCentroids names the teammates that keep this node from measuring the ensemble on real rows, with the remedy.
// ok is false if there are none, or if the remedy would give no verdict.
func (r *Result) onlyOnCentroids() (_ note.Note, ok bool) {
	v, sample := r.View, sampleOf(r.Table)
	var unscored []*team.Member
	var names []string
	for j, m := range v.Voters {
		hasOtherTable := m.CanVote() && m.Match < team.SameCentroids
		if hasOtherTable && !m.Lends && !m.HasLentModel() && !coversSample(sample, j, r.credibility[j]) {
			unscored = append(unscored, m)
			names = append(names, m.Name)
		}
	}
	found := note.OnCentroids.With("members", names, "sent", r.SendsRows && r.Remedy == nil)
	if names == nil || r.Remedy == nil {
		return found, names != nil
	}
	getsNoRows := func(m *team.Member) bool { return !NeedsSample(v, m) }
	hasKnownTable := func(m *team.Member) bool { return OriginOnTrainingRows(m) == vote.OtherRows }
	wouldWork := !slices.ContainsFunc(unscored, getsNoRows) && slices.ContainsFunc(unscored, hasKnownTable)
	return found.WithFix(*r.Remedy), wouldWork
}

// measureWithBounds fits the self weight on the sample if some teammates may know those rows. Leakage can only flatter, so
// it fits with and without their votes, and takes the higher one. ok is false if a teammate has not predicted the sample,
// or none has done so fairly.
func (r *Result) measureWithBounds(doubts map[identity.ID]compare.Mismatch) (_ team.OwnValidation, ok bool) {
	sample := sampleOf(r.table)
	if sample == nil {
		return team.OwnValidation{}, false
	}
	without := *r
	without.Centroids = nil
	with := without
	with.credibility = slices.Clone(r.credibility)
	with.table = slices.Clone(r.table)
	for j, m := range r.View.Voters {
		if !r.needsCentroids(j, sample) || r.isStopped(m, doubts) {
			continue
		}
		if !NeedsSample(r.View, m) || !r.anyUsable(vote.UpperBound, sample, j) {
			return team.OwnValidation{}, false
		}
		with.takeAtFaceValue(j)
	}
	own := without.measureOwnRows(without.ownRows(), doubts)
	if flattered := with.measureOwnRows(with.ownRows(), doubts); flattered.SelfWeight > own.SelfWeight {
		return flattered, own.State == api.Measured
	}
	return own, own.State == api.Measured
}

// takeAtFaceValue makes a voter's votes on the table count as if it had never seen those rows. r.table and r.credibility
// must be copies.
func (r *Result) takeAtFaceValue(voter int) {
	r.credibility[voter] = ""
	for k, row := range r.table {
		r.table[k].Votes = slices.Clone(row.Votes)
		r.table[k].Votes[voter].Origin = vote.OtherRows
	}
}
