package validation

import (
	"caucus/node/team"
	"caucus/node/vote"
)

// OriginOnTrainingRows says whether m's votes on this node's training rows are fair evidence: m may have trained on
// them, held them out, or never seen them. It judges only by the two model cards.
func OriginOnTrainingRows(m *team.Member) vote.Origin {
	switch {
	case m.HasOurFolds():
		return heldOutBy(m)
	case m.Match >= team.SameOrder && m.IsCrossValidating():
		return vote.StandIn
	case m.Match >= team.SameCentroids:
		return vote.InSample
	case m.Match == team.OtherColumns:
		return vote.OtherColumns
	case m.Digest == "" && m.Groups == nil:
		return vote.Unchecked
	}
	return vote.OtherRows
}

func heldOutBy(m *team.Member) vote.Origin {
	if m.Folds == team.FoldsReported {
		return vote.Reported
	}
	return vote.HeldOut
}

// OriginOf decides whether m was trained on a row that it voted on, by checking m's own claim against how the two training
// tables match. isOwnRow says that the row is in this node's table.
func OriginOf(m *team.Member, claimed vote.Origin, isOwnRow bool) vote.Origin {
	switch {
	case isOwnRow && m.SplitsPersons:
		return vote.InSample
	case claimed == vote.HeldOut && (!isOwnRow || m.HasOurFolds()):
		return heldOutBy(m)
	case claimed == vote.HeldOut:
		return vote.SharedRow
	case !isOwnRow || claimed != vote.NewRow && m.Match == team.OtherTable:
		return claimed
	case m.Match >= team.SameCentroids:
		return vote.InSample
	}
	return OriginOnTrainingRows(m)
}

// NeedsCentroids returns the voters whose votes on this node's training rows are unavailable or unusable. They must
// predict the mean of each row's cluster instead, or their effect on this node's predictions would be unknown. Voters
// that fail their own check are left out: lowerLeaks mutes them.
//
// The sample replaces the centroids only if it does so for all, since votes on the two cannot be combined.
func (e *Evidence) NeedsCentroids() map[*team.Member]bool {
	needs, credibility := map[*team.Member]bool{}, e.review(nil)
	sample, isCovered := sampleOf(e.Table), true
	for j, m := range e.View.Voters {
		if j == 0 || !m.CanVote() || failsOwnCheck(m) {
			continue
		}
		origin := credibility[j].origin(OriginOnTrainingRows(m))
		if !origin.Allows(vote.JoinEnsemble) || origin == vote.OtherRows && !m.HasLentModel() {
			needs[m] = true
			isCovered = isCovered && coversSample(sample, j, credibility[j])
		}
	}
	if isCovered {
		return nil
	}
	return needs
}
