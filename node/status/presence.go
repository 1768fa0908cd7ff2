package status

import (
	"fmt"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/internal/phrase"
	"caucus/node/team"
)

// A presence has the names of the teammates, without those that have another protocol.
type presence struct {
	online []string
	// missing have recently dropped out without announcing it. If nobody is online, it also has those that dropped out
	// days ago.
	missing []string
}

func presenceIn(t *team.Team) (p presence) {
	for _, m := range t.CurrentView().Members[1:] {
		isAbsentLender := m.Since.IsZero()
		if isAbsentLender || m.IsArriving() || m.Incompatible != nil {
			continue
		}
		if m.Online {
			p.online = append(p.online, m.Name)
		} else {
			p.missing = append(p.missing, m.Name)
		}
	}
	if !p.isAlone() {
		return p
	}
	for _, m := range t.Cluster.Away() {
		if !m.Left && m.Incompatible == nil && !slices.Contains(p.missing, m.Name) {
			p.missing = append(p.missing, m.Name)
		}
	}
	return p
}

func (p presence) isAlone() bool { return len(p.online) == 0 }

// numPresent counts this node, too.
func (p presence) numPresent() int { return 1 + len(p.online) }

// summary says how many members are online, and names the others.
func (p presence) summary(incompatible []cluster.Member) string {
	online := p.numPresent()
	all := online + len(p.missing) + len(incompatible)
	switch {
	case all == 1:
		return "Online: only this node."
	case all == online:
		return fmt.Sprintf("Online: %d members.", online)
	}
	text := fmt.Sprintf("%d of %d members are online.", online, all)
	lead := " Offline: "
	if online == 1 {
		text = fmt.Sprintf("1 of %d members is online.", all)
		lead = " Waiting for "
	}
	if len(p.missing) > 0 {
		text += lead + phrase.First(p.missing, 3) + "."
	}
	if len(incompatible) > 0 {
		var names []string
		for _, m := range incompatible {
			names = append(names, m.Name)
		}
		text += " Incompatible version: " + phrase.First(names, 3) + "."
	}
	return text
}

// stillAdopting returns the names of the members that have joined without classes within JoinTimeout, and when that
// time ends for all of them.
func stillAdopting(v *team.View) (names []string, until time.Time) {
	for _, m := range v.Members[1:] {
		end := m.Since.Add(JoinTimeout)
		lacksClasses := m.Profile == nil || !m.HasTarget()
		if m.Online && lacksClasses && time.Now().Before(end) {
			names = append(names, m.Name)
			if end.After(until) {
				until = end
			}
		}
	}
	return names, until
}
