package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
)

// newToken is the message that a node sends to the others when it removes a member.
type newToken struct {
	Token    string           `json:"token"`
	Rotation *ledger.Rotation `json:"rotation"`
}

// onNewToken accepts the new team token that a member sends after removing somebody.
func (c *Cluster) onNewToken(_ context.Context, from identity.ID, message []byte) ([]byte, error) {
	var m newToken
	if err := json.Unmarshal(message, &m); err != nil {
		return nil, err
	}
	token, err := identity.ParseToken(m.Token)
	if err != nil {
		return nil, err
	}
	if m.Rotation == nil {
		return nil, errors.New("a new token lacks its signed rotation")
	}
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	before, _ := c.config.Folder.Token()
	peers := c.sessions.Peers()
	err = c.takeRotation(from, m)
	switch now, _ := c.config.Folder.Token(); now {
	case before:
	case token:
		// The sender may go offline before it has told everyone. Pass on only the seal, since a list for each pair would
		// grow with the cube of the team.
		for id := range peers {
			if id != from && m.Rotation.Lists(id) {
				c.sessions.Tell(id, topicRotated, []byte(tagOf(token).seal()))
			}
		}
	default: // this node has merged two removals
		c.reconnect(peers)
	}
	return nil, err
}

// onRotated waits briefly for the token that a peer has got. Without it, their session ends, so that they catch up.
func (c *Cluster) onRotated(from identity.ID, seal []byte) {
	c.pause(c.config.Pace)
	c.mu.Lock()
	hasToken := c.hasSeal(string(seal))
	c.mu.Unlock()
	if !hasToken {
		c.sessions.Drop(from)
	}
}

func (c *Cluster) takeRotation(from identity.ID, m newToken) error {
	verdict, err := c.applyOffer(from, offer{Chain: ledger.Chain{*m.Rotation}, Token: m.Token})
	switch verdict {
	case ledger.Unrelated: // the next handshake brings the whole chain
		time.AfterFunc(c.config.Pace/5, func() { c.sessions.Drop(from) })
		return errors.New("the removal replaces a token that this node does not know")
	case ledger.Split:
		return errors.New("the remover has been removed")
	}
	return err
}
