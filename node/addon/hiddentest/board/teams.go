package board

import "caucus/cluster/state"

// A teamID identifies a team by the hash and serial number of its token. Removing a member issues a token with a higher
// number.
type teamID struct {
	Digest string `json:"digest"`
	Number uint64 `json:"number"`
}

func teamIDOf(folder *state.Folder) teamID {
	token, number := folder.Token()
	return teamID{token.Digest([]byte("board")), number}
}

// teamIDs has the identity of this node's team, and the one that it had before its token last changed.
type teamIDs struct{ current, previous teamID }

// isOfTeam reports whether r was scored while this node was in a team.
func (r result) isOfTeam(id teamID) bool { return r.Team == id && !r.IsEarlier }

// followToken moves results to the team's new teamID after a member's removal has changed the token, so that members still
// see them. Joining another team changes the token too, and then the results must not move. So they move only if this node
// did the removal (hasRemoved), or still knows a member that was scored under the old token. The caller holds k.mu.
func (k *Scorekeeper) followToken(hasRemoved bool) {
	now := teamIDOf(k.team.Folder)
	if now != k.teams.current {
		k.teams = teamIDs{current: now, previous: k.teams.current}
	}
	if !k.isActive() {
		return
	}
	isSameTeam := map[teamID]bool{k.teams.previous: hasRemoved}
	for id, r := range k.results {
		if r.Team != now && k.team.Cluster.IsKnownMember(id) {
			isSameTeam[r.Team] = true
		}
	}
	self := k.team.Folder.Key().ID()
	hasChanged := false
	for id, r := range k.results {
		hasOlderToken := isSameTeam[r.Team] && r.Team.Number < now.Number
		if r.Team != now && (id == self || hasOlderToken) {
			r.Team = now
			k.results[id] = r
			hasChanged = true
		}
	}
	if hasChanged {
		k.save()
	}
}
