package cluster

import (
	"maps"
	"slices"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/membership"
	"caucus/cluster/session"
)

// A Keeper changes the membership: it applies an event, and carries out the effects on the disk and the sessions.
type Keeper struct {
	config   Config
	sessions *session.Manager
	roster   *Roster
	store    *store
	lenders  func() membership.Lenders
	redial   func() // makes all dials due

	// tokenMu is held while the token changes, which takes several events. Whoever tells a peer about the token holds
	// it too, and so never sees half a change.
	tokenMu sync.Mutex
}

func newKeeper(config Config, roster *Roster, texts map[string]string, redial func()) *Keeper {
	isPinned := func(identity.ID) bool { return false }
	return &Keeper{
		config:  config,
		roster:  roster,
		store:   &store{folder: config.Folder, log: config.Log, roster: roster, isPinned: isPinned, texts: texts},
		lenders: func() membership.Lenders { return nil },
		redial:  redial,
	}
}

// KeepContacts sets a predicate for members that are never forgotten, however long they are offline. Call it before
// Start.
func (k *Keeper) KeepContacts(isPinned func(identity.ID) bool) { k.store.isPinned = isPinned }

// SetLenders sets the source of the tags that lenders have signed in their newest manifests. Call it before Start.
func (k *Keeper) SetLenders(lenders func() membership.Lenders) { k.lenders = lenders }

// update applies an event, and carries out its effects in their order. If the event changes the token, the caller must
// hold k.tokenMu. The result's Err is also set if saving a new token fails, which takes effect nonetheless.
func (k *Keeper) update(e membership.Event) membership.Effects {
	effects := k.roster.apply(e)
	if effects.Save {
		k.store.saveOrWarn() // before the observers hear of it; see Roster.IsKnownMember
	}
	if effects.Token != nil {
		effects.Err = k.roster.setToken(k.config.Folder, *effects.Token)
	}
	k.endSessions(effects)
	if effects.Save || effects.Notify {
		k.roster.Changed()
	}
	if effects.SpreadPinOf != "" {
		for peer := range k.sessions.Peers() {
			if peer != effects.SpreadPinOf {
				k.tellPin(peer)
			}
		}
	}
	if effects.SpreadHistory {
		k.announceHistory()
	}
	for _, next := range effects.Then {
		k.update(next)
	}
	return effects
}

// updateBetweenChanges is update for an event that must not fall into a token change.
func (k *Keeper) updateBetweenChanges(e membership.Event) membership.Effects {
	k.tokenMu.Lock()
	defer k.tokenMu.Unlock()
	return k.update(e)
}

// settled returns the membership once no token change is under way.
func (k *Keeper) settled() membership.State {
	k.tokenMu.Lock()
	defer k.tokenMu.Unlock()
	return k.roster.Membership()
}

func (k *Keeper) endSessions(effects membership.Effects) {
	if list := effects.KeepListed; list != nil {
		isListed := list.Lists(k.config.Folder.Key().ID())
		for id := range k.sessions.Peers() {
			if !isListed || !list.Lists(id) {
				k.sessions.Drop(id)
			}
		}
	}
	for _, id := range effects.Drop {
		k.sessions.Drop(id)
	}
	for _, id := range effects.DropSoon {
		if k.sessions.IsConnected(id) {
			k.dropAfterReply(id)
		}
	}
}

func (k *Keeper) dropAfterReply(id identity.ID) {
	time.AfterFunc(k.config.Pace/5, func() { k.sessions.Drop(id) })
}

// reconnect ends the sessions with some peers, so that the next handshake lets them catch up.
func (k *Keeper) reconnect(peers map[identity.ID]identity.ID) {
	for id := range peers {
		k.sessions.Drop(id)
	}
	time.AfterFunc(k.config.Pace/25, k.redial) // once the sessions have ended
}

// tellPin sends a peer this node's pin, if it has one.
func (k *Keeper) tellPin(peer identity.ID) {
	if message := k.roster.Membership().PinMessage(); message != nil {
		k.sessions.Tell(peer, topicAdmin, encode(message))
	}
}

// tellDigest sends some peers the digest of this node's records, if it has any.
func (k *Keeper) tellDigest(peers ...identity.ID) {
	digest := k.roster.Membership().Digest()
	if digest == "" {
		return
	}
	for _, peer := range peers {
		k.sessions.Tell(peer, topicDigest, []byte(digest))
	}
}

func (k *Keeper) announceHistory() { k.tellDigest(slices.Collect(maps.Keys(k.sessions.Peers()))...) }

// takeDepartures reports whether any of the records was news.
func (k *Keeper) takeDepartures(records ...ledger.Departure) bool {
	return k.update(membership.Departed{Records: records, Connected: k.roster.connected(), Key: k.config.Folder.Key()}).Save
}

// IsResignationLost reports whether this node is an administrator whose members would not hear that it leaves.
func (k *Keeper) IsResignationLost() bool {
	team := k.roster.Membership()
	return len(k.roster.connected()) == 0 && team.IsAdmin() && len(team.Members) > 0
}

// Introduce adds an absent member that a teammate has named, and reports whether it belongs to the team. The member is
// then listed by Roster.Away.
func (k *Keeper) Introduce(e membership.Introduced) bool {
	isMember, isNew := k.roster.introduce(e)
	if isNew {
		k.store.saveOrWarn()
		k.roster.Changed()
	}
	return isMember
}

// Forget drops an absent member without changing the team's token.
func (k *Keeper) Forget(id identity.ID) {
	if !k.sessions.IsConnected(id) {
		k.update(membership.Forgotten{ID: id})
	}
}

// expel forgets a member that has left permanently, and ends its session.
func (k *Keeper) expel(id identity.ID) {
	k.update(membership.Forgotten{ID: id})
	k.sessions.Drop(id)
}

// rights returns who has a right to the current token.
func (k *Keeper) rights() membership.Rights { return k.roster.Membership().Rights(k.lenders()) }

// IsOnThisSide reports whether a key is this node's, or has a right to its token.
func (k *Keeper) IsOnThisSide(id identity.ID) bool {
	return id == k.config.Folder.Key().ID() || k.rights().Entitled.Has(id)
}

// MembersApart returns the names of the members that have a right to this node's token, but are on another side.
func (k *Keeper) MembersApart() []string { return k.roster.Membership().MembersApart(k.lenders()) }

// RemovedBy returns the name of the member that has removed this node since it got its token, or "".
func (k *Keeper) RemovedBy() string { return k.roster.Membership().RemovedBy(k.sessions.IsConnected) }
