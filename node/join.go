package node

import (
	"context"
	"slices"

	"caucus/cluster/identity"
	"caucus/node/port"
	"caucus/node/status"
	"caucus/node/team"
)

// meet waits for the teammates' model cards, and copies any label and column names that this node's model lacks.
// A returning member waits only briefly, since its teammates still count a frozen one as online.
func (n *Node) meet(ctx context.Context, isRejoining bool) {
	timeout := status.JoinTimeout
	if isRejoining {
		timeout = port.RejoinTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if !n.cluster.IsAlone() {
		n.team.Refresh()
		n.team.AwaitCards(ctx)
		n.addOns.adoptNames(ctx, n.team.CurrentView())
	}
}

// CheckLinks returns nil if one of the links in c.Join would let this node in, without joining. Call it before a change
// of settings, so that a bad link changes nothing. c.Folder must be open.
func (n *Node) CheckLinks(ctx context.Context, c Config) error {
	isOwn := func(link identity.Link) bool { return link.Token != nil && n.cluster.Joiner.IsInTeamOf(link) }
	if slices.ContainsFunc(c.Join, isOwn) {
		return nil
	}
	f := c.finder(n.URL())
	return status.CheckError(f, n.cluster.Joiner.Check(ctx, f, c.Join))
}

// JoinLink returns the link with which another node joins this team.
func (n *Node) JoinLink() string { return n.cluster.Link().String() }

// Joined returns a channel that receives the result of the first attempt to join.
func (n *Node) Joined() <-chan error { return n.joined }

// IsJoining reports whether the node still tries its join links.
func (n *Node) IsJoining() bool { return n.cluster.Joiner.State().IsPending }

// IsAlone reports whether no teammate is connected.
func (n *Node) IsAlone() bool { return n.cluster.IsAlone() }

// WhileJoining returns a context that also ends when IsJoining becomes false.
func (n *Node) WhileJoining(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		n.team.Await(ctx, func(*team.View) bool { return !n.IsJoining() })
	}()
	return ctx, cancel
}
