package hiddentest

// A teamID stands for a token. The removal of a member gives a team a token with a higher number.
type teamID struct {
	Digest string `json:"digest"`
	Number uint64 `json:"number"`
}

func (k *keeper) teamNow() teamID {
	token, number := k.team.Folder.Token()
	return teamID{token.Digest([]byte("board")), number}
}

// followTeam keeps the marks on the board when the team gets a new token, since a member was removed. It is the same team
// if the keeper has removed them, or still knows one who has a mark.
func (k *keeper) followTeam(hasRemoved bool) {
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
