package validation

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// checkTable finds out whether this node's table is the faulty one. By that table, the honest teammates would seem to
// swap their classes or to use another unit. Labelled rows decide between such a teammate and this node's model, and
// replace a table that they refute. Without them, the table is disputed if most of the team sides with the teammate.
func (r *Result) checkTable() {
	if r.View.Self.IsTrusted || len(r.View.Voters) == 1 {
		return
	}
	set := r.validationSet(vote.JoinEnsemble, r.withStandIns(r.trainingRows()), 1, r.equalFactors())
	for accused := 1; accused < len(r.View.Voters); accused++ {
		if r.doubtAbout(accused, set, r.table).Text == "" {
			continue
		}
		excess := r.excessLoss(accused)
		hasMajority := r.hasMajority(set, accused)
		if excess.isAboveZero() || excess.mean > 0 && hasMajority {
			r.tableDoubt = team.TableRefuted
			r.table = nil
			r.Centroids = nil
			return
		}
		if excess.rows == 0 && hasMajority {
			r.tableDoubt = team.TableDisputed
		}
	}
}

// excessLoss compares this node's model with a teammate's, on the rows like its own that its user has labelled.
func (r *Result) excessLoss(teammate int) sample {
	isUnfair := func(row Row) bool { return !row.IsFairTo(0) || math.IsNaN(row.Number) }
	rows := slices.DeleteFunc(slices.Concat(r.Labelled, r.Test), isUnfair)
	isRanked := func(o vote.Origin) bool { return o.Allows(vote.Rank) }
	return lossesOf(rows, 0, isRanked).minus(lossesOf(rows, teammate, isRanked)).sample()
}

// hasMajority reports whether most members side with a teammate against this node, and have at least half of the
// models.
func (r *Result) hasMajority(set weight.ValidationSet, teammate int) bool {
	side := make([]bool, len(r.View.Voters))
	for j := range side {
		side[j] = sidesWith(set, j, teammate)
	}
	ofModels, ofMembers := r.seats().Share(side)
	return ofMembers > 0.5+vote.Epsilon && ofModels > 0.5-vote.Epsilon
}

// sidesWith reports whether a voter's predictions are closer to those of a teammate than to those of this node.
func sidesWith(set weight.ValidationSet, voter, teammate int) bool {
	lead := 0.0
	for _, row := range set {
		votes := []vote.Ballot{row.Votes[voter], row.Votes[0], row.Votes[teammate]}
		if !slices.ContainsFunc(votes, func(b vote.Ballot) bool { return b.Abstain != "" }) {
			lead += distance(votes[0], votes[1]) - distance(votes[0], votes[2])
		}
	}
	return lead > 0
}

func distance(a, b vote.Ballot) float64 {
	return math.Abs(a.Number-b.Number) + floats.Distance(a.Probabilities, b.Probabilities, 1)
}
