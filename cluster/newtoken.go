package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/session"
)

// newToken is the message that a node sends to the others when it removes a member.
type newToken struct {
	Token   string      `json:"token"`
	Number  uint64      `json:"number"`
	Removed identity.ID `json:"removed"`
	Signed  []byte      `json:"signed,omitempty"` // see statement; since 0.9.0, and earlier releases forward it

	Rotation *ledger.Rotation `json:"rotation,omitempty"` // since 0.10.0
}

// onNewToken accepts and forwards the new team token that a member sends after removing somebody.
func (c *Cluster) onNewToken(ctx context.Context, from identity.ID, message []byte) ([]byte, error) {
	var m newToken
	if err := json.Unmarshal(message, &m); err != nil {
		return nil, err
	}
	token, err := identity.ParseToken(m.Token)
	if err != nil {
		return nil, err
	}
	c.tokenMu.Lock()
	defer c.tokenMu.Unlock()
	before, _ := c.config.Folder.Token()
	peers := c.sessions.Peers()
	if m.Rotation != nil {
		err = c.takeRotation(from, m)
	} else {
		err = c.takeUnlistedRemoval(ctx, from, m, token)
	}
	switch now, _ := c.config.Folder.Token(); now {
	case before:
	case token: // forward it: the sender may go offline before it has told everyone
		for id := range peers {
			switch {
			case id == from, id == m.Removed:
			case m.Rotation != nil && c.sessions.CatchesUp(id): // a list for each pair would grow with the cube of the team
				c.sessions.Tell(id, topicRotated, []byte(tagOf(token).seal()))
			case m.Rotation == nil, m.Rotation.Lists(id):
				c.sessions.Tell(id, topicToken, message)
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

// takeUnlistedRemoval obeys a release before 0.10.0, by its rules. Tokens are numbered in sequence, so an old message
// changes nothing. If two removals happen at once, the bytewise smaller token wins everywhere.
func (c *Cluster) takeUnlistedRemoval(ctx context.Context, from identity.ID, m newToken, token identity.Token) error {
	removal := c.removalOf(m, token)
	if removal.By == "" && !session.IsOneWay(ctx) { // only the remover asks for a confirmation
		removal.By = from
		removal.ByName = c.NameOrID(from)
	}
	own, number := c.config.Folder.Token()
	c.mu.Lock()
	isStale := c.hasHad(token) || c.removalStatus().IsBehind
	isByRemoved := slices.Contains(c.removed, removal.By) && removal.Replaces != tagOf(own).seal()
	c.mu.Unlock()
	switch {
	case m.Number == number && token == own: // a duplicate, which may name the remover at last
		c.nameRemover(removal)
		return nil
	case !c.obeys(removal):
		c.refuse(from, removal)
		return NotAdminError{c.Admin().Name}
	case isStale, isByRemoved:
		return errors.New("another removal has come first")
	case removal.Replaces == tagOf(own).seal(): // a token file or an inviter may have left this node with a wrong number
	case m.Number == number+1, m.Number == number && bytes.Compare(token[:], own[:]) < 0:
	default:
		return fmt.Errorf("the new token has the number %d, but the one here has %d", m.Number, number)
	}
	return c.changeToken(tokenChange{token: token, number: m.Number, removals: []storedRemoval{removal}})
}
