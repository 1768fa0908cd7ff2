package validation

import (
	"slices"

	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// folds is the number of parts for cross-validating the ensemble prediction. A row is in fold Row.Index % folds.
const folds = 5

// foldFactors returns, for each fold, the voters' weight factors as fitted on the other folds. A teacher's node learns
// them from its hidden test alone. The leaderboard has only the votes on that test, and the leaderboard must agree with it.
func (r *Result) foldFactors() (factors [folds][]weight.Factors) {
	from := *r
	if r.Test != nil && r.View.Role == api.Teacher {
		from.table, from.Labelled, from.Taught = nil, nil, nil
	}
	for fold := range folds {
		inFold := func(row Row) bool { return row.Index%folds == fold }
		factors[fold] = r.factors(from.trustFrom(slices.DeleteFunc(slices.Concat(from.labelled(), from.table), inFold)))
	}
	return factors
}

// OutOfFold returns the ensemble prediction for each row of a test, or an abstention if nobody has voted. This node's vote gets no
// extra weight (--for anyone). The weights for a row are fitted on the other folds, so they don't depend on its right
// answer, or on that of a row with the same Index. The votes are not reviewed for leakage.
func OutOfFold(v *team.View, test []Row) []vote.Ballot {
	r := &Result{Evidence: Evidence{View: v, Test: test}, standings: make([]Standing, len(v.Voters))}
	factors, combiner := r.foldFactors(), r.newCombiner(api.Auto, api.ForAnyone)
	answers := slices.Repeat([]vote.Ballot{NoVote}, len(test))
	for i, row := range test {
		if joint := combiner.Count(r.votes(vote.Rank, row, api.Auto, factors[row.Index%folds])); joint.Label >= 0 {
			answers[i] = vote.Ballot{Label: joint.Label, Number: joint.Number}
		}
	}
	return answers
}
