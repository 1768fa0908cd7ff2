package consensus

import (
	"slices"
	"time"

	"caucus/node/api"
	"caucus/node/team"
)

// excludes reports whether m is left out of the round, since its weight is 0. An evaluation still scores such a member.
func (r *Round) excludes(m *team.Member) bool { return m.IsExcluded() && !r.Options.OutOfFold }

// Expected returns the number of voters whose vote the prediction should have.
func (r *Round) Expected() (n int) {
	for _, v := range r.Voters {
		if !r.excludes(v.Member) {
			n++
		}
	}
	return n
}

// Counted returns how many members voted, on at least one row.
func (r *Round) Counted() int { return countOutcomes(r.Voters, api.OK) }

func countOutcomes(voters []Voter, outcomes ...string) (n int) {
	for _, v := range voters {
		if slices.Contains(outcomes, v.Outcome) {
			n++
		}
	}
	return n
}

// NamesOf returns the names of the voters that match.
func (r *Round) NamesOf(matches func(*Voter) bool) (names []string) {
	for i := range r.Voters {
		if matches(&r.Voters[i]) {
			names = append(names, r.Voters[i].Name)
		}
	}
	return names
}

// Status returns the api.Status constant of a round in which so many members should vote: Expected or Asked.
func (r *Round) Status(invited int, isTie bool) string {
	switch {
	case r.Counted() == 0:
		return api.StatusUnsure
	case invited == 1:
		return api.StatusSingle
	case r.isMinorityOf(invited):
		return api.StatusMinority
	case isTie:
		return api.StatusTie
	case countOutcomes(r.Voters, api.OK, api.Abstain) < invited:
		return api.StatusPartial
	}
	return api.StatusOK
}

// Asked returns the number of voters, without those that were left out on purpose.
func (r *Round) Asked() int {
	if r.Options.Here { // they would not be asked if they were online
		return len(r.Voters) - countOutcomes(r.Voters, api.NotAsked, api.Offline)
	}
	return len(r.Voters) - countOutcomes(r.Voters, api.NotAsked)
}

// isMinorityOf reports whether at most half of the given number of members answered. It is false if the round stopped
// waiting because the remaining votes could not change the prediction.
func (r *Round) isMinorityOf(members int) bool {
	answered := countOutcomes(r.Voters, api.OK, api.Abstain)
	return 2*answered <= members && !slices.ContainsFunc(r.Voters, func(v Voter) bool { return v.NotNeeded })
}

// Offline returns the sorted names of all teammates that did not vote because they are offline.
func (r *Round) Offline() []string {
	names := r.NamesOf(func(v *Voter) bool { return v.Outcome == api.Offline || v.NotLent > 0 && !v.Online })
	names = append(names, r.Away.Names...)
	slices.Sort(names)
	return names
}

// Away is the offline teammates that would have voted, and are not in View.Members.
type Away struct {
	Names    []string
	JustGone int // how many of them were online today or yesterday
}

// AwayFrom finds them. It skips a teammate whose name a current member has, and one that shut down on purpose before
// yesterday and lends no copy of its model.
func AwayFrom(view *team.View) (away Away) {
	if len(view.Away) == 0 {
		return away
	}
	yesterday := time.Now().AddDate(0, 0, -1).Format(time.DateOnly) // compare days: after a restart, only the date is known
	for _, m := range view.Away {
		isListed := slices.ContainsFunc(view.Members, func(other *team.Member) bool { return other.ID == m.ID || other.Name == m.Name })
		isRecent := m.Since.Format(time.DateOnly) >= yesterday
		isExpected := m.NeverMet && m.Profile == nil || m.SharesTask() && (!m.Left || isRecent || m.IsLender())
		if !isExpected || isListed || m.IsExcluded() || slices.Contains(away.Names, m.Name) {
			continue
		}
		away.Names = append(away.Names, m.Name)
		if isRecent {
			away.JustGone++
		}
	}
	return away
}
