package validation

import (
	"slices"

	"caucus/node/api"
	"caucus/node/scoring/audit"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// folds is the number of parts for cross-validating the ensemble prediction. A row is in fold Row.Index % folds.
const folds = 5

// foldFactors returns, for each fold, the voters' weight factors as fitted on the other folds. A teacher's node fits
// them on its hidden test alone, so that its scores agree with the leaderboard that students see, which has only those
// votes.
func (r *Result) foldFactors() (factors [folds][]weight.Factors) {
	for fold := range folds {
		from := *r
		if r.Test != nil && r.View.Role == api.Teacher {
			from.Evidence = Evidence{View: r.View, Test: r.Test, FileResults: r.FileResults, HasCells: r.HasCells}
			from.table = nil
			from.copyOf = from.findCopies()
		}
		for _, rows := range []*[]Row{&from.table, &from.Centroids, &from.Labelled, &from.PeerLabelled, &from.Test} {
			*rows = slices.DeleteFunc(slices.Clone(*rows), func(row Row) bool { return row.Index%folds == fold })
		}
		learned := from.learnWeights(slices.Concat(from.labelled(), from.table))
		learned.Muted = r.Learned.Muted
		if r.auditsEachFold() {
			learned.Muted, _ = from.mute(from.audit())
		}
		factors[fold] = r.factors(learned)
	}
	return factors
}

// auditsEachFold reports whether a fold's members are muted by an audit of the other folds. That is costly, and needless if
// nobody is beaten on all rows. With a sample, the self weight was fitted without the muted members, and a fold may miss one.
func (r *Result) auditsEachFold() bool {
	isBeaten := func(v audit.Verdict) bool { return v.IsBeaten }
	return sampleOf(r.table) == nil && (r.Test != nil || slices.ContainsFunc(r.verdicts, isBeaten))
}

// OutOfFold returns the ensemble prediction for each row of a test, or an abstention if nobody has voted. This node's vote gets no
// extra weight (--for anyone). The weights for a row are fitted on the other folds, so they don't depend on its right
// answer, or on that of a row with the same Index. The votes are not reviewed for leakage.
func OutOfFold(v *team.View, test []Row) []vote.Ballot {
	r := &Result{Evidence: Evidence{View: v, Test: test}, credibility: make([]Credibility, len(v.Voters))}
	r.copyOf = r.findCopies()
	factors, combiner := r.foldFactors(), r.newCombiner(api.Auto, api.ForAnyone)
	answers := slices.Repeat([]vote.Ballot{NoVote}, len(test))
	for i, row := range test {
		if joint := combiner.Combine(r.votes(vote.Rank, row, api.Auto, factors[row.Index%folds])); joint.Label >= 0 {
			answers[i] = vote.Ballot{Label: joint.Label, Number: joint.Number}
		}
	}
	return answers
}
