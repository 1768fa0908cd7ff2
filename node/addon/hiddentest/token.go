package hiddentest

// A teamID identifies a team by the hash and serial number of its token. Removing a member issues a token with a higher
// number.
type teamID struct {
	Digest string `json:"digest"`
	Number uint64 `json:"number"`
}

func (k *keeper) teamNow() teamID {
	token, number := k.team.Folder.Token()
	return teamID{token.Digest([]byte("board")), number}
}

// followToken carries the board's results over to the new token that a team gets when a member is removed. The team counts
// as the same if this node did the removal (hasRemoved), or still knows a member with a result under the old token.
func (k *keeper) followToken(hasRemoved bool) {
	now := k.teamNow()
	if now != k.teams[0] {
		k.teams = [2]teamID{now, k.teams[0]}
	}
	isSame, hasChanged := map[teamID]bool{k.teams[1]: hasRemoved}, false
	for id, r := range k.results {
		isSame[r.Team] = isSame[r.Team] || r.Team != now && k.team.Cluster.Knows(id)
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
