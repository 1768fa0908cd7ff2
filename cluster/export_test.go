package cluster

import (
	"context"
	"encoding/json"
	"slices"
	"sync/atomic"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
	"caucus/cluster/membership"
)

// Kill stops a node as if its process was killed: without a goodbye.
func (c *Cluster) Kill() error { return c.stop() }

// Gossip sends a packet to the memberlist of all members.
func (c *Cluster) Gossip(packet []byte) {
	for id := range c.sessions.Peers() {
		c.sessions.Tell(id, gossip.Topic, packet)
	}
}

// tamper changes the membership against its rules, as a dishonest node would.
func (c *Cluster) tamper(change func(*membership.State)) {
	c.Roster.mu.Lock()
	defer c.Roster.mu.Unlock()
	change(&c.state)
}

// claimingRemoval removes a member with a token that commits to this node.
func (c *Cluster) claimingRemoval(removed Member) membership.Remove {
	signer := c.Keeper.signer()
	signer.Next = identity.NewTokenOf(c.id)
	return membership.Remove{Signer: signer, ID: removed.ID, Name: removed.Name, Online: c.online()}
}

// ClaimByRemoval removes a member with a token that commits to this node, and names this node as the administrator.
func (c *Cluster) ClaimByRemoval(ctx context.Context, removed Member) {
	removal := c.claimingRemoval(removed)
	c.Keeper.update(removal)
	message := newToken{removal.Next.String(), new(c.Membership().Records().Chain.Head())}
	c.Remover.askMembers(ctx, topicToken, encode(message))
	c.tamper(func(s *membership.State) { s.Admin = membership.AdminRecord{Pin: membership.Pin{ID: c.id}} })
	tellAll(c.sessions, topicAdmin, encode(c.Membership().PinMessage()))
}

// SignedRemoval returns the message of a removal, without making it.
func (c *Cluster) SignedRemoval(removed Member) map[string]any {
	removal := c.claimingRemoval(removed)
	after, _ := c.Membership().Apply(removal)
	return map[string]any{"token": removal.Next.String(), "rotation": after.Records().Chain.Head()}
}

// SendRemoval sends a message of SignedRemoval to all members.
func (c *Cluster) SendRemoval(removal map[string]any) {
	tellAll(c.sessions, topicToken, encode(removal))
}

// ListAsRemoved puts a member into the list of removed ones that this node gives to others.
func (c *Cluster) ListAsRemoved(id identity.ID) {
	c.tamper(func(s *membership.State) { s.Removed = append(slices.Clone(s.Removed), id) })
}

// RemoveTelling removes a member, but tells only one of the others.
func (c *Cluster) RemoveTelling(removed, told Member) {
	message, _ := c.Keeper.commitRemoval(membership.Remove{ID: removed.ID, Name: removed.Name})
	_, _ = c.sessions.Ask(c.tasks.ctx, told.ID, topicToken, encode(message))
}

// PrepareLies returns a function that makes this node claim to have met some members. Call it before Start.
func (c *Cluster) PrepareLies() func(met map[identity.ID]string) {
	var lie atomic.Pointer[membership.Rights]
	c.sessions.Handle(topicRights, func(ctx context.Context, from identity.ID, seal []byte) ([]byte, error) {
		if r := lie.Load(); r != nil {
			return json.Marshal(r)
		}
		return c.Remover.serveRights(ctx, from, seal)
	})
	return func(met map[identity.ID]string) { lie.Store(&membership.Rights{Entitled: met}) }
}

// Identify acts as if a member had just made a handshake with this node's protocol.
func (c *Cluster) Identify(id identity.ID) { handshakes{c.Roster, c.Keeper}.Identified(id, nil) }

// Drop closes the session with a member.
func (c *Cluster) Drop(id identity.ID) { c.sessions.Drop(id) }
