package consensus

import (
	"slices"

	"caucus/node/team"
)

// Trained counts the asked rows that are, or may be, in some voter's training data.
func (r *Round) Trained() int { return trainedBy(r.Rows.Len(), r.Voters...) }

// Overlap is like Trained, but counts only the voters for which isOverlap, which may be nil, rules out coincidence.
func (r *Round) Overlap(isOverlap func(m *team.Member, trained, rows int) bool) int {
	isChance := func(v Voter) bool {
		return isOverlap == nil || !isOverlap(v.Member, trainedBy(r.Rows.Len(), v), r.Rows.Len())
	}
	return trainedBy(r.Rows.Len(), slices.DeleteFunc(slices.Clone(r.Voters), isChance)...)
}

func trainedBy(asked int, voters ...Voter) (rows int) {
	for row := range asked {
		for i := range voters {
			if v := &voters[i]; v.Voted(row) && v.Ballots[row].Origin.MayBeTrainingRow() {
				rows++
				break
			}
		}
	}
	return rows
}
