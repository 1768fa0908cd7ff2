package consensus

import (
	"slices"

	"caucus/node/team"
)

// Trained counts the asked rows that are, or may be, in some voter's training data.
func (r *Round) Trained() int { return r.trainedBy(r.voters...) }

// Overlap is like Trained, but counts only the voters for which isOverlap, which may be nil, rules out coincidence.
func (r *Round) Overlap(isOverlap func(m *team.Member, trained, rows int) bool) int {
	isChance := func(v voter) bool { return isOverlap == nil || !isOverlap(v.Member, r.trainedBy(v), r.Rows.Len()) }
	return r.trainedBy(slices.DeleteFunc(slices.Clone(r.voters), isChance)...)
}

func (r *Round) trainedBy(voters ...voter) (rows int) {
	for row := range r.Rows.Len() {
		for i := range voters {
			if v := &voters[i]; v.voted(row) && v.ballots[row].Origin.MayBeTrainingRow() {
				rows++
				break
			}
		}
	}
	return rows
}
