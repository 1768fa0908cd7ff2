package cluster

import (
	"context"
	"encoding/json"
	"sync/atomic"

	"caucus/cluster/gossip"
	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// Dial opens a WebSocket to a node.
var Dial = dial

// Kill stops a node as if its process was killed: without a goodbye.
func (c *Cluster) Kill() error { return c.stop() }

// Gossip sends a packet to the memberlist of all members.
func (c *Cluster) Gossip(packet []byte) {
	for id := range c.sessions.Peers() {
		c.sessions.Tell(id, gossip.Topic, packet)
	}
}

// ClaimByRemoval removes a member with a token that commits to this node, and names this node as the administrator.
func (c *Cluster) ClaimByRemoval(ctx context.Context, removed Member) {
	token := identity.NewTokenOf(c.self)
	change := c.rotate(token, c.removalTerms(removed))
	c.changeToken(change)
	message, _ := json.Marshal(newToken{token.String(), new(change.chain.Head())})
	c.askMembers(ctx, topicToken, message)
	c.mu.Lock()
	c.admin = adminState{pin: pin{ID: c.self}}
	c.mu.Unlock()
	c.askAll(topicAdmin, c.pinMessage())
}

func (c *Cluster) removalTerms(removed Member) ledger.Terms {
	_, number := c.config.Folder.Token()
	return ledger.Terms{
		Number:    number + 1,
		Stays:     c.staying(removed.ID, keptOffline{}, nil),
		Removed:   []identity.ID{removed.ID},
		Statement: c.signRemoval(removed, number+1).Signed,
	}
}

// SignedRemoval returns the message of a removal, without making it.
func (c *Cluster) SignedRemoval(removed Member) map[string]any {
	token := identity.NewTokenOf(c.self)
	return map[string]any{"token": token.String(), "rotation": c.rotate(token, c.removalTerms(removed)).chain.Head()}
}

// SendRemoval sends a message of SignedRemoval to all members.
func (c *Cluster) SendRemoval(removal map[string]any) {
	message, _ := json.Marshal(removal)
	c.askAll(topicToken, message)
}

// ListAsRemoved puts a member into the list of removed ones that this node gives to others.
func (c *Cluster) ListAsRemoved(id identity.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removed = append(c.removed, id)
}

// RemoveTelling removes a member, but tells only one of the others.
func (c *Cluster) RemoveTelling(removed, told Member) {
	message, _ := c.commitRemoval(removed, keptOffline{})
	_, _ = c.sessions.Ask(c.ctx, told.ID, topicToken, message)
}

// PrepareLies returns a function that makes this node claim to have met some members. Call it before Start.
func (c *Cluster) PrepareLies() func(met map[identity.ID]string) {
	var lie atomic.Pointer[rights]
	c.sessions.Handle(topicRights, func(ctx context.Context, from identity.ID, seal []byte) ([]byte, error) {
		if r := lie.Load(); r != nil {
			return json.Marshal(r)
		}
		return c.serveRights(ctx, from, seal)
	})
	return func(met map[identity.ID]string) { lie.Store(&rights{Entitled: met}) }
}

// Identify acts as if a member had just made a handshake with this node's protocol.
func (c *Cluster) Identify(id identity.ID) { membership{c}.Identified(id, nil) }

// Drop closes the session with a member.
func (c *Cluster) Drop(id identity.ID) { c.sessions.Drop(id) }
