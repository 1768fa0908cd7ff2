package cluster

import (
	"errors"
	"fmt"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/membership"
	"caucus/cluster/session"
	"caucus/cluster/state"
)

// This file has the ways in which a Keeper changes the token.

// signer returns what an event needs to replace the token. The caller must hold k.tokenMu.
func (k *Keeper) signer() membership.Signer {
	next := identity.NewToken()
	if team := k.roster.Membership(); team.IsAdmin() {
		next = identity.NewTokenOf(team.Self)
	}
	return membership.Signer{Key: k.config.Folder.Key(), Next: next, Lenders: k.lenders(), Now: time.Now()}
}

// takeOffer acts on a peer's rotations. If that changes the token, all sessions end, so that those peers catch up too.
func (k *Keeper) takeOffer(from identity.ID, theirs membership.Offer) ledger.Verdict {
	k.tokenMu.Lock()
	defer k.tokenMu.Unlock()
	peers := k.sessions.Peers()
	effects := k.update(membership.Offered{Signer: k.signer(), From: from, Offer: theirs})
	if effects.Err != nil {
		k.config.Log.Debug("taking a member's removals failed", "id", from, "error", effects.Err)
	}
	if effects.Token != nil {
		k.reconnect(peers)
	}
	return effects.Verdict
}

// takeRotation acts on a removal that a member has just made.
func (k *Keeper) takeRotation(from identity.ID, rotation ledger.Rotation, token identity.Token) error {
	k.tokenMu.Lock()
	defer k.tokenMu.Unlock()
	peers := k.sessions.Peers()
	offer := membership.Offer{Chain: ledger.Chain{rotation}, Token: token.String()}
	effects := k.update(membership.Offered{Signer: k.signer(), From: from, Offer: offer})
	switch {
	case effects.Verdict == ledger.Unrelated: // the next handshake brings the whole chain
		k.dropAfterReply(from)
		return errors.New("the removal replaces a token that this node does not know")
	case effects.Verdict == ledger.Split:
		return errors.New("the remover has been removed")
	case effects.Token == nil:
	case effects.Token.Token == token:
		// The sender may go offline before it has told everyone. Pass on only the seal, since a list for each pair would
		// grow with the cube of the team.
		for id := range peers {
			if id != from && rotation.Lists(id) {
				k.sessions.Tell(id, topicRotated, []byte(membership.TagOf(token).Seal()))
			}
		}
	default: // this node has merged two removals
		k.reconnect(peers)
	}
	return effects.Err
}

// commitRemoval replaces this node's token, and returns the message for the others. It does so even if saving fails.
func (k *Keeper) commitRemoval(removal membership.Remove) (*newToken, error) {
	k.tokenMu.Lock()
	defer k.tokenMu.Unlock()
	removal.Signer = k.signer()
	removal.Online = k.roster.online()
	effects := k.update(removal)
	if effects.Token == nil {
		return nil, effects.Err
	}
	return &newToken{Token: removal.Next.String(), Rotation: effects.KeepListed}, effects.Err
}

// adoptToken switches to a token that is not from a removal, and disconnects from all peers but the given one.
func (k *Keeper) adoptToken(keep identity.ID, token membership.TokenSet) error {
	k.tokenMu.Lock()
	defer k.tokenMu.Unlock()
	err := k.roster.setToken(k.config.Folder, token)
	k.update(membership.Adopted{})
	for other := range k.sessions.Peers() {
		if other != keep {
			k.sessions.Drop(other)
		}
	}
	return err
}

// ErrAdminStays refuses an administrator's link to another team. Her old team would never hear that she has gone.
var ErrAdminStays = fmt.Errorf("%w: this node administers its team", session.ErrToken)

// ErrNotFounder refuses Config.Admin.
var ErrNotFounder = errors.New("only the founder of a new team can be its administrator")

// CheckFounder returns ErrNotFounder unless the node with this folder can start with Config.Admin. joins says that it
// has a join link or a token file.
func CheckFounder(folder *state.Folder, joins bool) error {
	if readSaved(folder).state.IsAdmin() {
		return nil
	}
	if joins || HasMembers(folder) {
		return ErrNotFounder
	}
	return nil
}

// resume decides which token a starting node has. Call it before the first session.
func (k *Keeper) resume() error {
	k.update(membership.Started{Now: time.Now()}) // a failed write is retried
	if k.config.ForgetsTeam {
		k.update(membership.Left{})
		if err := k.roster.setToken(k.config.Folder, membership.TokenSet{Token: identity.NewToken()}); err != nil {
			return err
		}
	}
	if k.config.Admin && !k.roster.Membership().IsAdmin() {
		if err := k.found(); err != nil {
			return err
		}
	}
	if tokenFile := k.config.Sources.TokenFile; tokenFile != nil {
		return k.update(membership.TokenFileRead{Token: *tokenFile()}).Err
	}
	return nil
}

// found starts a new team with this node as its administrator.
func (k *Keeper) found() error {
	folder := k.config.Folder
	joins := len(k.config.Links) > 0 || k.config.Sources.TokenFile != nil
	if err := CheckFounder(folder, joins); err != nil {
		return err
	}
	k.update(membership.Founded{})
	if err := k.store.save(); err != nil {
		return err
	}
	return k.roster.setToken(folder, membership.TokenSet{Token: identity.NewTokenOf(folder.Key().ID())})
}

// leave makes both sides forget each other, and gives this node a new token.
func (k *Keeper) leave() error {
	key := k.config.Folder.Key()
	if k.roster.Membership().IsAdmin() { // those that are connected tell the others
		k.update(membership.Resigned{Key: key})
		tellAll(k.sessions, topicAdmin, encode(k.roster.Membership().PinMessage()))
	}
	departure := k.roster.Membership().SignDeparture(key, key.ID())
	// Forget first, or a crash after the token change leaves the node waiting for a team that refuses it.
	k.update(membership.Left{})

	token := membership.TokenSet{Token: identity.NewToken()}
	k.tokenMu.Lock()
	_ = k.roster.setToken(k.config.Folder, token) // now, or a dial in progress could rejoin; adoptToken reports an error
	k.tokenMu.Unlock()
	tellAll(k.sessions, topicDeparture, encode(departure))
	tellAll(k.sessions, topicBye, []byte(leavePermanently))
	err := k.adoptToken("", token)
	k.update(membership.Left{}) // again, since a member may have connected meanwhile
	return err
}
