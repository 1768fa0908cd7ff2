package cluster

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// Topics of the cluster's own messages.
const (
	topicBye          = "cluster/bye"
	topicToken        = "cluster/token"        // carries a newToken
	topicTeam         = "cluster/team"         // asks for a membership.List
	topicMetadata     = "cluster/news"         // announces new metadata sooner than gossip does
	topicAdmin        = "cluster/admin"        // carries a membership.PinMessage
	topicRemoved      = "cluster/removed"      // tells a member that the sender removes it
	topicRetire       = "cluster/retire"       // carries the ID of an offline member to forget
	topicRotated      = "cluster/rotated"      // carries the seal of the sender's new token
	topicDigest       = "cluster/digest"       // carries the result of membership.State.Digest
	topicHistory      = "cluster/history"      // asks for membership.Records
	topicDeparture    = "cluster/departure"    // carries a ledger.Departure
	topicRights       = "cluster/rights"       // asks for the membership.Rights to the token with this seal
	topicIncompatible = "cluster/incompatible" // carries an incompatibility
)

// The body of a topicBye message is empty, or one of these.
const (
	leavePermanently = "for good" // the node leaves the team
	leaveToRestart   = "restart"  // it starts again at once, with other settings
)

func noAnswer(take func(from identity.ID, body []byte)) session.Handler {
	return func(_ context.Context, from identity.ID, body []byte) ([]byte, error) {
		take(from, body)
		return nil, nil
	}
}

// encode returns one of the cluster's own messages as JSON, which cannot fail for their types.
func encode(message any) []byte {
	text, _ := json.Marshal(message)
	return text
}

// askJSON sends a request to a peer, and decodes a reply of at most maxBytes. It reports whether that worked.
func askJSON[T any](
	ctx context.Context, sessions *session.Manager, peer identity.ID, topic string, body []byte, maxBytes int,
) (_ T, ok bool) {
	var reply, zero T
	text, err := sessions.Ask(ctx, peer, topic, body)
	if err != nil || len(text) > maxBytes || json.Unmarshal(text, &reply) != nil {
		return zero, false
	}
	return reply, true
}

// tellAll sends a message to all connected peers, and waits up to a second until they have it.
func tellAll(sessions *session.Manager, topic string, body []byte) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	var asking sync.WaitGroup
	for id := range sessions.Peers() {
		asking.Go(func() { sessions.Ask(ctx, id, topic, body) })
	}
	asking.Wait()
}
