package cluster

import (
	"encoding/json"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/membership"
	"caucus/cluster/session"
)

// handshakes implements session.Membership: it decides who may have a session, and lets peers with different tokens
// catch up.
type handshakes struct {
	roster *Roster
	keeper *Keeper
}

func (h handshakes) IsLockedOut() bool { return h.roster.Membership().RemovalStatus().IsLockedOut }

func (h handshakes) Admits(peer identity.ID) bool { return h.roster.Membership().MayConnect(peer) }

func (h handshakes) Offer(peer identity.ID) []byte { return encode(h.keeper.settled().OfferFor(peer)) }

func (h handshakes) Receive(peer identity.ID, tokenNumber uint64, text []byte) bool {
	var theirs membership.Offer
	if json.Unmarshal(text, &theirs) != nil {
		return false
	}
	if h.keeper.takeOffer(peer, theirs) == ledger.Unrelated {
		h.keeper.update(membership.OtherTokenShown{Peer: peer, Number: tokenNumber})
	}
	return h.roster.Membership().AgreesWith(peer, theirs)
}

func (h handshakes) Identified(peer identity.ID, incompatible *session.VersionError) {
	if h.roster.noteHandshake(peer, incompatible) {
		h.roster.Changed()
	}
}

func (h handshakes) CannotRelay(from, to identity.ID) {
	if news, ok := h.roster.incompatibilityOf(to); ok {
		h.roster.sessions.Tell(from, topicIncompatible, encode(news))
	}
}
