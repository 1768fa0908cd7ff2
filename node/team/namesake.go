package team

import (
	"slices"

	"caucus/internal/advice"
)

// findNamesakes returns the offline members whose lent copy votes beside a newer member of the same name. That happens when
// somebody loses the state directory and joins again. A name does not prove a person, so such a copy keeps its vote.
func findNamesakes(members []*Member) (older []*Member) {
	for _, m := range members {
		if m.Online || m.LentInUse == nil || m.LentInUse.Mailed || m.OtherTask != "" {
			continue
		}
		isNewer := func(other *Member) bool {
			return other.Name == m.Name && other.ID != m.ID && (other.Online || other.LentAt.After(m.LentAt))
		}
		if slices.ContainsFunc(members, isNewer) {
			older = append(older, m)
		}
	}
	return older
}

// NamesakeNote says what to do about a member with HasNamesake. address is View.Address.
func (m *Member) NamesakeNote(address string) string {
	remove := advice.Advice{Text: "If both are one person, run: caucus remove " + m.ID.Short()}
	return "its lent model votes, and a newer member has the same name. " + remove.On(address).Text
}
