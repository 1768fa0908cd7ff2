package judge

import (
	"caucus/node/team"
	"caucus/node/vote"
)

// OnTable returns the origin that the votes of a member have on rows of the own table, as far as the cards tell.
func OnTable(m *team.Member) vote.Origin {
	switch {
	case AskByPlace(m):
		return heldOutBy(m)
	case m.Match >= team.SameOrder && m.IsFitting():
		return vote.StandIn
	case m.Match >= team.SameGroups:
		return vote.Learnt
	case m.Match == team.OtherColumns:
		return vote.OtherColumns
	case m.Digest == "" && m.Groups == nil:
		return vote.Unchecked
	}
	return vote.OtherRows
}

// AskByPlace reports whether a member has held-out votes for the rows of the own table. It may be this node.
func AskByPlace(m *team.Member) bool { return m.Match >= team.SameOrder && m.HasFolds() }

func heldOutBy(m *team.Member) vote.Origin {
	if m.Folds == team.FoldsReported {
		return vote.Reported
	}
	return vote.HeldOut
}

// OriginOf returns the origin of a vote. told is the one that its member has given it.
func OriginOf(m *team.Member, told vote.Origin, isOwnRow bool) vote.Origin {
	switch {
	case told == vote.HeldOut && (!isOwnRow || AskByPlace(m)):
		return heldOutBy(m)
	case told == vote.HeldOut:
		return vote.SharedRow
	case !isOwnRow || told != vote.NewRow && m.Match == team.OtherTable:
		return told
	case m.Match >= team.SameGroups:
		return vote.Learnt
	}
	return OnTable(m)
}

// NeedsMeans returns the voters that must be asked about the means of the own groups, because they have no vote on the
// rows themselves that may be used. Without that, nobody would know what they do to the own answers. A voter
// with a leak does nothing to them.
func (e *Evidence) NeedsMeans() map[*team.Member]bool {
	needs, standings := map[*team.Member]bool{}, e.review(nil)
	for j, m := range e.View.Voters {
		if j == 0 || !m.CanVote() || hasLeak(m) {
			continue
		}
		origin := standings[j].origin(OnTable(m))
		if !origin.May(vote.Answer) || origin == vote.OtherRows && m.Lent == nil {
			needs[m] = true
		}
	}
	return needs
}
