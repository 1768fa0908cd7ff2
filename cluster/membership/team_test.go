package membership_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/ledger"
	"caucus/cluster/membership"
)

var now = time.Date(2026, 12, 1, 10, 0, 0, 0, time.UTC)

// A node is a State with its key.
type node struct {
	membership.State
	key *identity.Key
}

// apply applies an event and those that continue it, as a running node does.
func (n *node) apply(e membership.Event) (effects membership.Effects) {
	n.State, effects = n.Apply(e)
	if effects.Token != nil {
		n.State, _ = n.Apply(*effects.Token)
	}
	for _, next := range effects.Then {
		n.apply(next)
	}
	return effects
}

func (n *node) signer() membership.Signer {
	signer := membership.Signer{Key: n.key, Next: identity.NewToken(), Now: now}
	if n.IsAdmin() {
		signer.Next = identity.NewTokenOf(n.Self)
	}
	return signer
}

// A team has nodes by name.
type team map[string]*node

func (t team) add(name string, token identity.Token) *node {
	key := identity.Generate()
	t[name] = &node{membership.State{Self: key.ID(), Name: name, Token: token}, key}
	return t[name]
}

// newTeam returns ana, bo, cy and di, who have all met. With hasAdmin, ana is their administrator.
func newTeam(hasAdmin bool) team {
	t := team{}
	ana := t.add("ana", identity.NewToken())
	if hasAdmin {
		ana.apply(membership.Founded{})
		ana.apply(membership.TokenSet{Token: identity.NewTokenOf(ana.Self)})
	}
	for _, name := range []string{"bo", "cy", "di"} {
		t.add(name, ana.Token)
	}
	for a := range t {
		for b := range t {
			if a < b {
				meet(a, b)(t)
			}
		}
	}
	for name := range t {
		showPin("ana", name)(t)
	}
	return t
}

func (t team) set(names string) membership.Set {
	set := membership.Set{}
	for name := range strings.FieldsSeq(names) {
		set[t[name].Self] = true
	}
	return set
}

// names returns the sorted names of the nodes that pass a test.
func (t team) names(test func(identity.ID) bool) string {
	names := slices.Sorted(maps.Keys(t))
	return strings.Join(slices.DeleteFunc(names, func(name string) bool { return !test(t[name].Self) }), " ")
}

// describe says what a node believes, in the words of the table of rules. It leaves out what is empty.
func (t team) describe(name string) string {
	n := t[name]
	status := n.RemovalStatus()
	rights := n.Rights(nil)
	parts := []string{fmt.Sprint("token ", n.Number)}
	add := func(label, value string) {
		if value != "" {
			parts = append(parts, label+" "+value)
		}
	}
	switch {
	case status.IsLockedOut:
		return "locked out by " + status.Remover
	case status.IsBehind:
		add("behind", status.Remover)
	}
	add("admin", n.Administrator().Name)
	add("entitled", t.names(rights.Entitled.Has))
	add("out", t.names(func(id identity.ID) bool { return slices.Contains(rights.LockedOut, id) }))
	add("refuses", t.names(func(id identity.ID) bool { return !n.MayConnect(id) && id != n.Self }))
	add("apart", t.names(n.IsApart))
	if status.Conflict.IsSplit {
		add("split from", status.Conflict.ByName)
	} else {
		add("undone", status.Conflict.ByName)
	}
	return strings.Join(parts, "; ")
}

// A step applies one or two events.
type step func(team)

// meet starts a session between two nodes with the same token.
func meet(a, b string) step {
	return func(t team) {
		t[a].apply(membership.SessionStarted{Peer: t[b].Self, Name: b, Token: t[b].Token})
		t[b].apply(membership.SessionStarted{Peer: t[a].Self, Name: a, Token: t[a].Token})
	}
}

func showPin(from, to string) step {
	return func(t team) {
		if message := t[from].PinMessage(); message != nil {
			t[to].apply(membership.PinShown{From: t[from].Self, Pin: message.Pin})
		}
	}
}

func (t team) removal(by, name, online string) membership.Remove {
	return membership.Remove{Signer: t[by].signer(), ID: t[name].Self, Name: name, Online: t.set(online)}
}

func remove(by, name, online string) step {
	return func(t team) { t[by].apply(t.removal(by, name, online)) }
}

func removeKeepingOffline(by, name string) step {
	return func(t team) {
		e := t.removal(by, name, "")
		e.KeepOffline = true
		t[by].apply(e)
	}
}

// offer is one direction of a handshake between nodes with different tokens.
func offer(from, to string) step {
	return func(t team) {
		t[to].apply(membership.Offered{Signer: t[to].signer(), From: t[from].Self, Offer: t[from].OfferFor(t[to].Self)})
	}
}

// offerWithoutToken shows only the rotations, as the records of a peer that is behind do.
func offerWithoutToken(from, to string) step {
	return func(t team) {
		theirs := membership.Offer{Chain: t[from].Records().Chain}
		t[to].apply(membership.Offered{Signer: t[to].signer(), From: t[from].Self, Offer: theirs})
	}
}

// join lets a node in by an inviter's link. A new name is a new node.
func join(name, inviter string) step {
	return func(t team) {
		if t[name] == nil {
			t.add(name, identity.NewToken())
		}
		n, peer := t[name], t[inviter]
		joined := membership.Joined{Peer: peer.Self, Number: peer.Number, Before: n.List(), OldToken: n.Token}
		n.apply(membership.TokenSet{Token: peer.Token, Number: peer.Number})
		n.apply(membership.Adopted{})
		meet(name, inviter)(t)
		joined.Theirs = peer.List()
		n.apply(joined)
		n.apply(membership.SessionsKept{Peers: []identity.ID{peer.Self}})
		showPin(inviter, name)(t)
		n.apply(membership.ChainShown{Chain: peer.Records().Chain})
		n.apply(membership.RemovalsListed{Theirs: joined.Theirs, Now: now})
	}
}

// depart tells a node that by has retired a member, or has left if it is that member.
func depart(by, member, told string) step {
	return func(t team) {
		record := t[by].SignDeparture(t[by].key, t[member].Self)
		t[told].apply(membership.Departed{Records: []ledger.Departure{record}, Key: t[told].key})
	}
}

func resign(name string) step {
	return func(t team) { t[name].apply(membership.Resigned{Key: t[name].key}) }
}

func announceRemoval(by, name string) step {
	return func(t team) { t[name].apply(membership.RemovalAnnounced{By: t[by].Self, Now: now}) }
}

// introduce tells a node of an absent member that has the token of holder. A new name is a new node.
func introduce(to, name, holder string, isSigned bool) step {
	return func(t team) {
		if t[name] == nil {
			t.add(name, t[holder].Token)
		}
		t[to].apply(membership.Introduced{ID: t[name].Self, Name: name, Since: t[holder].Tag(), IsSigned: isSigned})
	}
}

// foundOther starts a node in a team of its own.
func foundOther(name string) step {
	return func(t team) { t.add(name, identity.NewToken()) }
}
