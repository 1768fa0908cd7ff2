package privacy

import (
	"errors"
	"slices"
	"sync/atomic"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/node/api"
)

// An Audience has the teams for which the owner has turned on each kind of sharing. The node must be in all that a field
// lists, so an empty one allows any team.
type Audience struct {
	Lend, SendRows, HandOut []membership.Tag
}

var errOtherTeam = errors.New("its owner has shared that with another team")

// A Consent keeps what a node shares within its Audience, although the node may change teams at any time.
type Consent struct {
	cluster  *cluster.Cluster
	audience atomic.Pointer[Audience]
}

// NewConsent returns the Consent of c's node.
func NewConsent(c *cluster.Cluster, a Audience) *Consent {
	consent := &Consent{cluster: c}
	consent.SetAudience(a)
	return consent
}

// SetAudience replaces the audience, as when a join has ended.
func (c *Consent) SetAudience(a Audience) { c.audience.Store(&a) }

// Gate returns a gate that blocks what was meant for another team, and passes all else on to next.
func (c *Consent) Gate(next cluster.Gate) cluster.Gate {
	return func(m cluster.Message) ([]byte, error) {
		var teams []membership.Tag
		switch a := c.audience.Load(); m.What {
		case api.SentCopies, api.SentSealed:
			teams = a.Lend
		case api.SentSample, api.SentGains:
			teams = a.SendRows
		case api.SentTables, api.SentTestRows:
			teams = a.HandOut
		}
		if !c.isAmong(teams, m.To) {
			return nil, errOtherTeam
		}
		return next(m)
	}
}

// MayHandOut reports whether those who have the current token may download the table.
func (c *Consent) MayHandOut() bool { return c.isAmong(c.audience.Load().HandOut, "") }

// HasLeftAudience reports whether the node is certainly no longer in some team of its audience.
func (c *Consent) HasLeftAudience() bool {
	a := c.audience.Load()
	return slices.ContainsFunc(slices.Concat(a.Lend, a.SendRows, a.HandOut), c.cluster.Joiner.HasLeft)
}

// isAmong reports whether the node is in all the teams, and so is a peer if it has a session.
func (c *Consent) isAmong(teams []membership.Tag, peer identity.ID) bool {
	return !slices.ContainsFunc(teams, func(tag membership.Tag) bool { return !c.cluster.IsTeammate(peer, tag) })
}
