package validation

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// checkTable finds out whether this node's table is the faulty one. By that table, the honest teammates would seem to swap
// their classes or to use another unit. So the table is disputed if most of the team sides with such a teammate. Labelled
// rows then decide: they end the dispute, or replace the table.
func (r *Result) checkTable() {
	accused := r.opponent()
	if accused < 0 {
		return
	}
	isRanked := func(o vote.Origin) bool { return o.Allows(vote.Rank) }
	labelled := r.labelled()
	excess := lossesOf(labelled, 0, isRanked).minus(lossesOf(labelled, accused, isRanked)).sample()
	r.isDisputed = excess.rows == 0 || excess.mean > 0
	if excess.mean > 0 {
		r.table = nil
		r.Means = nil
	}
}

// opponent returns a teammate whose targets seem to mean something else than those of this node's table, and with whom most
// of the team agrees. It returns -1 if there is none, or if the user trusts this node.
func (r *Result) opponent() int {
	seats := r.seats()
	if r.View.Self.IsTrusted || floats.Sum(seats) <= 2 {
		return -1
	}
	set := r.validationSet(vote.Answer, r.withStandIns(r.trainingRows()), 1, r.equalTrust())
	for accused := 1; accused < len(seats); accused++ {
		if r.doubtAbout(accused, set, r.table).Text == "" {
			continue
		}
		side := 0.0
		for j, seat := range seats {
			if sidesWith(set, j, accused) {
				side += seat
			}
		}
		if side > floats.Sum(seats)/2+vote.Epsilon {
			return accused
		}
	}
	return -1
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
