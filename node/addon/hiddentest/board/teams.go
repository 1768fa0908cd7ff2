package board

// A teamID identifies a team by the hash and serial number of its token. Removing a member issues a token with a higher
// number.
type teamID struct {
	Digest string `json:"digest"`
	Number uint64 `json:"number"`
}

func (k *Scorekeeper) teamNow() teamID {
	token, number := k.team.Folder.Token()
	return teamID{token.Digest([]byte("board")), number}
}

// followToken moves results to the team's new teamID after a member's removal has changed the token, so that members still
// see them. Joining another team changes the token too, and then the results must not move. So they move only if this node
// did the removal (hasRemoved), or still knows a member that was scored under the old token.
func (k *Scorekeeper) followToken(hasRemoved bool) {
	now := k.teamNow()
	if now != k.teams[0] {
		k.teams = [2]teamID{now, k.teams[0]}
	}
	if !k.isActive() {
		return
	}
	isSame, hasChanged := map[teamID]bool{k.teams[1]: hasRemoved}, false
	for id, r := range k.results {
		isSame[r.Team] = isSame[r.Team] || r.Team != now && k.team.Cluster.IsKnownMember(id)
	}
	for id, r := range k.results {
		if r.Team != now && (id == k.team.Folder.Key().ID() || isSame[r.Team] && r.Team.Number < now.Number) {
			r.Team, hasChanged = now, true
			k.results[id] = r
		}
	}
	if hasChanged {
		k.save()
	}
}
