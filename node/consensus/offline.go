package consensus

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// away names the offline teammates that would have voted, and are not in r.Members. justGone counts those of them that were
// online today or yesterday. It skips a teammate whose name a current member has, and one that shut down on purpose before
// yesterday and lends no copy of its model.
func (r *Round) away() (names []string, justGone int) {
	if len(r.Away) == 0 || r.options.Here { // a local-only round would not ask them anyway
		return nil, 0
	}
	yesterday := time.Now().AddDate(0, 0, -1).Format(time.DateOnly) // compare days: after a restart, only the date is known
	for _, m := range r.Away {
		isListed := slices.ContainsFunc(r.Members, func(other *team.Member) bool { return other.ID == m.ID || other.Name == m.Name })
		isRecent := m.Since.Format(time.DateOnly) >= yesterday
		isExpected := m.NeverMet && m.Profile == nil || m.SharesTask() && (!m.Left || isRecent || m.IsLender())
		if !isExpected || isListed || m.IsExcluded() || slices.Contains(names, m.Name) {
			continue
		}
		names = append(names, m.Name)
		if isRecent {
			justGone++
		}
	}
	return names, justGone
}

// offline returns the sorted names of all teammates that did not vote because they are offline.
func (r *Round) offline() []string {
	names, _ := r.away()
	for _, v := range r.voters {
		if v.outcome == api.Offline || v.notLent > 0 && !v.Online {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)
	return names
}

// joinNote warns if the node has failed to join its team. The note omits the team's address, because clients without the
// password see it too.
func (r *Round) joinNote() []string {
	if !r.options.NotJoined {
		return nil
	}
	effect := "it predicts alone"
	if slices.ContainsFunc(r.Voters[1:], (*team.Member).CanVote) { // its previous teammates, or their copies, may still vote
		effect = "votes of that team may be missing"
	}
	return []string{"this node has NOT joined the team of its join link, so " + effect + `. "caucus members" says why`}
}

// awayNote returns a note on the offline teammates that the reply's list of votes does not include.
func (r *Round) awayNote() []string {
	switch names, _ := r.away(); len(names) {
	case 0:
		return nil
	case 1:
		return []string{names[0] + " is offline, so its vote is missing"}
	default:
		return []string{phrase.Few(names) + " are offline, so their votes are missing"}
	}
}

// rareNote warns if members that voted in this round often miss a rare label.
func (r *Round) rareNote(answer string) []string {
	if r.thresholds != nil { // the cards have the recall without them
		return nil
	}
	var members []*team.Member
	for _, v := range r.voters {
		if v.outcome == api.OK {
			members = append(members, v.Member)
		}
	}
	notes := missedRareCases(members, answer)
	switch hasTable := r.Self.Digest != "" && !r.Learned.IsPacked; {
	case notes == nil || !r.options.IsOwner:
	case hasTable:
		notes[0] += " (--threshold balanced finds more)"
	default:
		notes[0] += " (--threshold, with a low probability for that class, finds more)"
	}
	return notes
}

// missedRareCases returns a warning that names up to three models whose held-out recall for a rare label is below 50%. It
// skips a label that the team has just predicted (answer). It reveals only what the shared model cards say.
func missedRareCases(members []*team.Member, answer string) []string {
	const limit = 3
	var parts []string
	for _, m := range members {
		if m.Facts == nil || m.Facts.Rare == nil || len(parts) == limit {
			continue
		}
		if rare := m.Facts.Rare; 2*rare.Found < rare.Rows && ml.LabelKey(rare.Label) != ml.LabelKey(answer) {
			parts = append(parts, fmt.Sprintf("%s recalls %d of %d (%.40q)", m.Name, rare.Found, rare.Rows, rare.Label))
		}
	}
	if parts == nil {
		return nil
	}
	return []string{"even a confident prediction can miss a rare class: " + strings.Join(parts, ", ")}
}
