package cluster

import (
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// A teammate can tell this node about a member that is offline. This node adds that member only if it belonged to this team
// and was not removed since. The proof is a TeamTag, a hash of the token that the team had while the member was in it. Each
// removal replaces the token, so a node keeps the tags of the team's earlier tokens too.

// A TeamTag identifies one token of a team, without revealing it.
type TeamTag string

func tagOf(token identity.Token) TeamTag { return TeamTag(token.Digest([]byte("team"))) }

// TeamTag returns the tag of the team's current token.
func (c *Cluster) TeamTag() TeamTag {
	token, _ := c.config.Folder.Token()
	return tagOf(token)
}

// teamTags returns the tags of the team's tokens, the current one last. The caller must hold c.mu.
func (c *Cluster) teamTags() []TeamTag {
	current := c.TeamTag()
	end := 1 + slices.Index(c.tags, current) // cut after the current tag: changeToken appends the next one early
	if end == 0 {                            // the saved tags are those of an earlier team
		return []TeamTag{current}
	}
	return slices.Clone(c.tags[max(0, end-session.MaxSessions):end])
}

// hasHad reports whether token is the team's current one, or an earlier one. The caller must hold c.mu.
func (c *Cluster) hasHad(token identity.Token) bool {
	return slices.Contains(c.teamTags(), tagOf(token))
}

// hasSeal is hasHad for the seal of a token. The caller must hold c.mu.
func (c *Cluster) hasSeal(seal string) bool {
	return slices.ContainsFunc(c.teamTags(), func(tag TeamTag) bool { return tag.seal() == seal })
}

// Admits reports whether node id still belongs to this team. since is the tag of the token that the team had when id was a
// member. A removed node is admitted only if since is the current tag: knowing that token means that it was invited again.
func (c *Cluster) Admits(id identity.ID, since TeamTag) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.admits(id, since)
}

func (c *Cluster) admits(id identity.ID, since TeamTag) bool {
	if slices.Contains(c.removed, id) {
		return since == c.TeamTag() && !c.removalStatus().IsBehind
	}
	return slices.Contains(c.teamTags(), since)
}

// Introduce adds an absent member that a teammate has named, unless it was removed. The member is then listed by Away, and
// can be removed by its name. That gives it no right to the next token; see Cluster.rights.
func (c *Cluster) Introduce(id identity.ID, name string, since TeamTag) {
	c.introduce(id, name, since, false)
}

// Readmit is like Introduce, but also adds a removed member that was invited again. The caller must have checked that the
// member itself signed since, the tag of its token. Readmit reports whether the member belongs to the team.
func (c *Cluster) Readmit(id identity.ID, name string, since TeamTag) bool {
	return c.introduce(id, name, since, true)
}

func (c *Cluster) introduce(id identity.ID, name string, since TeamTag, isSigned bool) bool {
	_, err := identity.ParseID(string(id))
	c.mu.Lock()
	isAdmitted := err == nil && id != c.self && c.admits(id, since) && (isSigned || !slices.Contains(c.removed, id))
	isKnown := c.known[id] != nil && !c.known[id].lastSeen.IsZero()
	if !isAdmitted || isKnown || len(c.known) >= session.MaxSessions {
		c.mu.Unlock()
		return isAdmitted && isKnown
	}
	defer c.unlockAndSave()
	c.removed = slices.DeleteFunc(c.removed, func(other identity.ID) bool { return other == id })
	k := c.entry(id)
	k.Name, k.lastSeen, k.Left, k.NeverMet = printable(name), time.Now(), true, true
	return true
}

// Forget drops an absent member without changing the team's token.
func (c *Cluster) Forget(id identity.ID) {
	if c.sessions.IsConnected(id) {
		return
	}
	c.mu.Lock()
	defer c.unlockAndSave()
	delete(c.known, id)
}
