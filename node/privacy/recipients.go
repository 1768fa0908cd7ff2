package privacy

import (
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/node/team"
)

// NoRecipients is said in place of Recipients if there are none, or if a request predicts locally.
const NoRecipients = "Your input stays on this node."

// Recipients says who may get an input row from this node, unless it predicts locally. It returns "" if nobody does.
// Offline members count, since they may be back in time, unless the team has removed this node.
// A guest is not told the hosts of model servers.
func Recipients(v *team.View, isOwner, isRemoved bool) string {
	var members, servers []string
	for _, m := range slices.Concat(v.Voters, v.Away) {
		if m.OtherTask != "" || isRemoved && !m.Online {
			continue
		}
		if m != v.Self && !isOnlyAFile(v, m) && !slices.Contains(members, m.Name) {
			members = append(members, m.Name)
		}
		if m.Profile != nil && m.Asks != "" && !slices.Contains(servers, m.Asks) {
			servers = append(servers, m.Asks)
		}
	}
	if len(servers) > 0 && !isOwner {
		servers = []string{"a model server"}
	}
	switch {
	case len(members) == 0 && len(servers) == 0:
		return ""
	case len(members) == 0:
		return fmt.Sprintf("This node sends your input to %s.", phrase.Few(servers))
	case len(servers) == 0:
		return fmt.Sprintf("This node sends your input to %s.", phrase.Few(members))
	}
	return fmt.Sprintf("This node sends your input to %s. It also reaches %s.", phrase.Few(members), phrase.Few(servers))
}

// isOnlyAFile reports whether a member votes from a pack or a model file, and has no node that could get a row.
func isOnlyAFile(v *team.View, m *team.Member) bool {
	return v.Learned.IsPacked || m.IsMailed() && m.URL == ""
}
