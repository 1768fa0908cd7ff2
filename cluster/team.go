package cluster

import (
	"slices"

	"caucus/cluster/identity"
)

// This file tells whether the node is still in the team that once had a tag. A removal replaces the token, and the team
// stays the same.

// IsTeam reports whether tag is that of the current or an earlier token of this node's team.
func (c *Cluster) IsTeam(tag TeamTag) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.teamTags(), tag)
}

// IsTeammate is IsTeam, and also checks the session with a peer: that with an inviter begins before this node takes
// its token.
func (c *Cluster) IsTeammate(peer identity.ID, tag TeamTag) bool {
	token, _, isConnected := c.sessions.Token(peer)
	return c.IsTeam(tag) && (!isConnected || c.IsTeam(TagOf(token)))
}

// HasLeft reports whether the node is certainly no longer in the team of a tag. A new token looks like another team's
// until a teammate has listed the earlier ones.
func (c *Cluster) HasLeft(tag TeamTag) bool {
	c.awaitSwitch()
	return !c.Joining().IsPending && c.knowsTags() && !c.IsTeam(tag)
}

// knowsTags is false while the token of a token file may be from a removal; see learnTokenNumber.
func (c *Cluster) knowsTags() bool {
	own, number := c.config.Folder.Token()
	if c.config.Sources.TokenFile == nil || number > 0 {
		return true
	}
	if c.finder().TokenFile == nil { // the node has left the file's team, and is in it again at its next start
		return false
	}
	for peer := range c.sessions.Peers() {
		if token, theirs, _ := c.sessions.Token(peer); token == own && theirs == 0 {
			return true
		}
	}
	return false
}

// TagOf returns the tag of a token.
func TagOf(token identity.Token) TeamTag { return tagOf(token) }
