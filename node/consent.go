package node

import (
	"context"

	"caucus/cluster/membership"
	"caucus/node/privacy"
	"caucus/node/team"
)

// Consent returns what keeps the node's rows and model within Config.Audience.
func (n *Node) Consent() *privacy.Consent { return n.consent }

// Team returns the tag of the node's team. It is unknown while a link may still lead to another one.
func (n *Node) Team() (tag membership.Tag, isKnown bool) {
	isKnown = !n.IsJoining() || n.finder.IsRejoining(n.status.Join.Links)
	return n.cluster.Membership().Tag(), isKnown
}

// HasLeft reports whether the node is certainly no longer in a team.
func (n *Node) HasLeft(team membership.Tag) bool { return n.cluster.Joiner.HasLeft(team) }

// watchAudience calls onChange whenever the node's team has become known, or it has left a team of its audience.
func (n *Node) watchAudience(onChange func(context.Context)) {
	type standing struct{ isKnown, hasLeft bool }
	current := func() (s standing) {
		_, s.isKnown = n.Team()
		s.hasLeft = n.consent.HasLeftAudience()
		return s
	}
	last := current()
	n.team.Watch(func(ctx context.Context, _ *team.View) {
		if now := current(); now != last {
			last = now
			onChange(ctx)
		}
	})
}
