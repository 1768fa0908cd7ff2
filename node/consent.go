package node

import (
	"context"
	"errors"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/team"
)

// An Audience has the teams for which the owner has turned on each kind of sharing. The node must be in all that a field
// lists, so an empty one allows any team.
type Audience struct {
	Lend, SendRows, HandOut []cluster.TeamTag
}

var errOtherTeam = errors.New("its owner has shared that with another team")

// SetAudience replaces Config.Audience, as when a join has ended.
func (n *Node) SetAudience(a Audience) { n.audience.Store(&a) }

// forAudience returns a gate that also blocks what was meant for another team.
func (n *Node) forAudience(gate cluster.Gate) cluster.Gate {
	return func(m cluster.Message) ([]byte, error) {
		var teams []cluster.TeamTag
		switch a := n.audience.Load(); m.What {
		case api.SentCopies, api.SentSealed:
			teams = a.Lend
		case api.SentSample, api.SentGains:
			teams = a.SendRows
		case api.SentTables, api.SentTestRows:
			teams = a.HandOut
		}
		if !n.isAmong(teams, m.To) {
			return nil, errOtherTeam
		}
		return gate(m)
	}
}

// isAmong reports whether this node is in all the teams, and so is a peer if it has a session.
func (n *Node) isAmong(teams []cluster.TeamTag, peer identity.ID) bool {
	return !slices.ContainsFunc(teams, func(tag cluster.TeamTag) bool { return !n.cluster.IsTeammate(peer, tag) })
}

// mayHandOut reports whether those who have the current token may download the table.
func (n *Node) mayHandOut() bool { return n.isAmong(n.audience.Load().HandOut, "") }

// Team returns the tag of the node's team. It is unknown while a link may still lead to another one.
func (n *Node) Team() (tag cluster.TeamTag, isKnown bool) {
	isKnown = !n.IsJoining() || n.finder.IsRejoining(n.links)
	return n.cluster.TeamTag(), isKnown
}

// HasLeft reports whether the node is certainly no longer in a team.
func (n *Node) HasLeft(team cluster.TeamTag) bool { return n.cluster.HasLeft(team) }

// watchAudience calls onChange whenever the node's team has become known, or it has left a team of its audience.
func (n *Node) watchAudience(onChange func(context.Context)) {
	type standing struct{ isKnown, hasLeft bool }
	current := func() (s standing) {
		a := n.audience.Load()
		_, s.isKnown = n.Team()
		s.hasLeft = slices.ContainsFunc(slices.Concat(a.Lend, a.SendRows, a.HandOut), n.HasLeft)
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
