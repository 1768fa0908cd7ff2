package consensus

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// away names the teammates that would vote, but are gone and were not invited. Who said goodbye before yesterday is
// left out. So is who has the name of a member: that is its node of an earlier day. justGone counts those who were
// here today or yesterday.
func (r *Round) away() (names []string, justGone int) {
	if r.options.Here { // they would not be asked
		return nil, 0
	}
	yesterday := time.Now().AddDate(0, 0, -1).Format(time.DateOnly) // a node that has started again knows only the day
	for _, m := range r.Away {
		isListed := slices.ContainsFunc(r.Members, func(other *team.Member) bool { return other.ID == m.ID || other.Name == m.Name })
		isRecent := m.Since.Format(time.DateOnly) >= yesterday
		if !m.SharesTask() || isListed || slices.Contains(names, m.Name) || m.Left && !isRecent {
			continue
		}
		names = append(names, m.Name)
		if isRecent {
			justGone++
		}
	}
	return names, justGone
}

// offline names all teammates whose votes are missing because they are not here.
func (r *Round) offline() []string {
	names, _ := r.away()
	for _, v := range r.voters {
		if v.outcome == api.Offline {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)
	return names
}

// awayNote names those whom the votes of a reply don't show.
func (r *Round) awayNote() []string {
	switch names, _ := r.away(); len(names) {
	case 0:
		return nil
	case 1:
		return []string{names[0] + " is offline, so its vote is missing"}
	default:
		return []string{withAnd(names) + " are offline, so their votes are missing"}
	}
}

// rareNote is missedRareCases for all who have voted.
func (r *Round) rareNote(answer string) []string {
	var members []*team.Member
	for _, v := range r.voters {
		if v.outcome == api.OK {
			members = append(members, v.Member)
		}
	}
	return missedRareCases(members, answer)
}

// missedRareCases names a few models that found less than half of the held-out rows with a rare label. If that label
// is the answer, nothing was missed. It reads only the cards that others are told.
func missedRareCases(members []*team.Member, answer string) []string {
	const most = 3
	var parts []string
	for _, m := range members {
		if m.Facts == nil || m.Facts.Rare == nil || len(parts) == most {
			continue
		}
		if rare := m.Facts.Rare; 2*rare.Found < rare.Rows && ml.LabelKey(rare.Label) != ml.LabelKey(answer) {
			parts = append(parts, fmt.Sprintf("%s finds %d of %d (%.40q)", m.Name, rare.Found, rare.Rows, rare.Label))
		}
	}
	if parts == nil {
		return nil
	}
	return []string{"even a clear answer can miss a rare case: " + strings.Join(parts, ", ")}
}
